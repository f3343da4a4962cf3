//! Compares extraction with GNU tar and Info-ZIP's `unzip`, on archives that other programs wrote.

use std::process::Command;

use super::*;

const PROGRAMS: &str = "tar bsdtar zip unzip bzip2 xz zstd python3";

/// Creates `plain`, which every format can hold, and `rich`, which needs extensions.
const TREES: &str = r#"
mkdir -p plain/d/e plain/empty; echo one >plain/d/f; seq 30000 >plain/d/e/big; : >plain/nothing
chmod 750 plain/d/f plain/d/e; ln -s d/f plain/link
cp -a plain rich; cd rich
long=$(printf 'n%.0s' $(seq 120)); mkdir $long; echo long >$long/$long; ln -s $long/$long far
echo name >'grüß
dich'; ln d/f hard; mkfifo fifo; truncate -s 3M hole
for block in $(seq 1 3 180); do echo $block | dd of=sparse bs=4096 seek=$block conv=notrunc 2>/dev/null; done
truncate -s 2M sparse; cd ..
find . -exec touch -h -d '2020-02-29 04:05:06' {} +; touch -d '2001-01-01 00:00:00.25' rich/d/f
"#;

const LISTING: &str = "find . -mindepth 1 -printf '%p %y %m %n %l\\n' | sort
    find . -mindepth 2 ! -type l -printf '%p %T@\\n' | sort; find . -type f -exec cksum {} + | sort";

fn shell(directory: &Path, script: &str) -> String {
    let mut command = Command::new("sh");
    command.args(["-ec", &format!("umask 022\n{script}")]).current_dir(directory).env("TZ", "UTC");
    let output = command.output().unwrap();
    assert!(output.status.success(), "{script}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn compare(name: &str, reference: &str, writers: &[&str]) {
    let check = format!("for program in {PROGRAMS}; do command -v $program; done");
    if !Command::new("sh").args(["-ec", &check]).output().unwrap().status.success() {
        return mesos_testing::skip(&format!("needs {PROGRAMS}"));
    }
    let directory = tempfile::tempdir().unwrap();
    let (root, archive) = (directory.path(), directory.path().join(name));
    shell(root, TREES);
    for writer in writers {
        shell(
            root,
            &format!("rm -rf {name} ours theirs; mkdir ours theirs; {writer}; cd theirs; {reference}"),
        );
        extract(Kind::of(&archive).unwrap(), &archive, &root.join("ours"), ArchiveLimits::default())
            .unwrap_or_else(|error| panic!("{writer}: {error}"));
        let expected = shell(&root.join("theirs"), LISTING);
        assert!(expected.contains("d/f"), "{writer}: {expected}");
        assert_eq!(shell(&root.join("ours"), LISTING), expected, "{writer}");
    }
}

#[test]
fn tar_archives_are_extracted_as_by_gnu_tar() {
    let writers = [
        "tar --format=v7 -cf a.tar plain",
        "tar --format=ustar -cf a.tar plain",
        "tar --format=oldgnu --sparse -cf a.tar rich",
        "tar --format=gnu --sparse --label=volume -cf a.tar rich",
        "tar --format=posix --label=volume -cf a.tar rich",
        "tar --format=posix --sparse-version=0.0 -cf a.tar rich",
        "tar --format=posix --sparse-version=0.1 -cf a.tar rich",
        "tar --format=posix --sparse-version=1.0 -cf a.tar rich",
        "tar --listed-incremental=snapshot -cf a.tar plain",
        "tar --format=gnu --mtime=@-100 --owner=:3000000000 -cf a.tar rich",
        "tar -P --transform='s,^,/,S' -cf a.tar rich",
        "tar --blocking-factor=1 -czf a.tar rich",
        "tar -cjf a.tar plain",
        "tar -cJf a.tar plain",
        "tar -c plain | zstd --long=27 >a.tar",
        "bsdtar -czf a.tar rich",
        "bsdtar --format=pax -cf - rich | cat >a.tar",
        "python3 -m tarfile -c a.tar rich",
    ];
    compare("a.tar", "tar --delay-directory-restore -xf ../a.tar", &writers);
}

#[test]
fn zip_archives_are_extracted_as_by_unzip() {
    let writers = [
        "zip -qry a.zip plain",
        "zip -qry -0 a.zip plain",
        "zip -qry -Z bzip2 a.zip plain",
        "zip -qry -X a.zip plain",
        "zip -qry -fz a.zip plain",
        "zip -qr - plain | cat >a.zip",
        "zip -qry b.zip plain; echo '#!/bin/sh' | cat - b.zip >a.zip; zip -qA a.zip",
        "bsdtar --format=zip -cf a.zip plain",
        "python3 -m zipfile -c a.zip plain",
        r#"python3 -c "import zipfile as z; i = z.ZipInfo(r'd\f'); i.create_system = 0; i.external_attr = 32
with z.ZipFile('a.zip', 'w') as a: a.writestr(i, 'text')""#,
    ];
    // Status 1 is a warning.
    compare("a.zip", "unzip -qo ../a.zip || [ $? = 1 ]", &writers);
}
