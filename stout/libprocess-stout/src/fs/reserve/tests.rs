use std::io::Write;
use std::os::unix::fs::MetadataExt;

use tempfile::TempDir;

use super::*;

fn filled() -> (TempDir, Reserve) {
    let directory = tempfile::tempdir().unwrap();
    let reserve = Reserve::open(directory.path(), &directory.path().join("reserve"));
    reserve.refill().unwrap();
    (directory, reserve)
}

fn full<T>() -> io::Result<T> {
    Err(ErrorKind::StorageFull.into())
}

#[test]
fn reserve_covers_its_directory_while_it_is_open() {
    let (directory, outer) = filled();
    let inside = directory.path().join("inner");
    let inner = Reserve::open(&inside, &inside.join("reserve"));
    assert_eq!(Reserve::of(&inside.join("file")).unwrap().covered(), inside);
    drop(inner);
    assert_eq!(Reserve::of(&inside.join("file")).unwrap().covered(), directory.path());
    drop(outer);
    assert!(Reserve::of(&inside).is_none());
}

#[test]
fn file_that_cannot_grow_moves_into_a_spare_which_is_then_replaced() {
    let (directory, reserve) = filled();
    let (path, complete) = (directory.path().join("file"), reserve.list());
    fs::write(&path, [1; 4096]).unwrap();
    let before = path.metadata().unwrap();
    let append = || match path.metadata()?.ino() == before.ino() {
        true => full(),
        false => File::options().append(true).open(&path)?.write_all(&[2]),
    };
    extend(&path, 1, append).unwrap();
    assert_eq!(fs::read(&path).unwrap(), [&[1; 4096][..], &[2]].concat());
    assert_eq!(path.metadata().unwrap().mode(), before.mode());
    assert_eq!(reserve.list().len(), complete.len() - 1);
    assert!(reserve.is_in_use());

    reserve.refill().unwrap();
    assert_eq!(reserve.list(), complete);
    assert!(!reserve.is_in_use());
}

#[test]
fn hopeless_operation_costs_few_spares() {
    let (directory, reserve) = filled();
    let (path, complete) = (directory.path().join("file"), reserve.list().len());
    retry(&path, 1 << 30, full::<()>).unwrap_err();
    retry(&path, 0, || Err::<(), _>(ErrorKind::ReadOnlyFilesystem.into())).unwrap_err();
    assert_eq!(reserve.list().len(), complete);
    retry(&path, 0, full::<()>).unwrap_err();
    assert!((1..=RELEASES_MAX).contains(&(complete - reserve.list().len())));
}

#[test]
fn spares_outlast_the_process_and_are_empty_when_taken() {
    let (directory, reserve) = filled();
    fs::write(reserve.path(reserve.list()[0]), "left by a crash").unwrap();
    drop(reserve);
    let reserve = Reserve::open(directory.path(), &directory.path().join("reserve"));
    let file = reserve.take_file(&directory.path().join("file"), 1).unwrap();
    assert_eq!(file.metadata().unwrap().len(), 0);
    assert!(reserve.take_directory(&directory.path().join("new")));
    assert!(directory.path().join("new").is_dir());
}

#[test]
fn only_the_latest_growing_file_of_a_directory_has_room_after_its_end() {
    let (directory, reserve) = filled();
    let [first, second, other] = ["1", "2", "other/1"].map(|name| directory.path().join(name));
    fs::create_dir(other.parent().unwrap()).unwrap();
    for path in [&first, &second, &other] {
        fs::write(path, "x").unwrap();
        reserve.keep_room_after(path);
        assert_eq!(fs::read(path).unwrap(), b"x");
    }
    let allocated = |path: &Path| space::allocated(&path.metadata().unwrap());
    assert!(allocated(&first) < 128 << 10);
    assert!(allocated(&second) >= 128 << 10);
}
