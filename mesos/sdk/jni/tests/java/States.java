import static java.util.concurrent.TimeUnit.*;

import java.util.*;
import java.util.concurrent.*;
import java.util.function.Supplier;
import org.apache.mesos.state.*;

/** Expects the variable "old" in each storage, and leaves "new". The argument is ZooKeeper's address. */
public class States extends Recorder {
  static <T> T get(Future<T> future) throws Exception {
    future.get(60, SECONDS);
    equal(false, !future.isDone(), future.cancel(true), future.isCancelled());
    T value = future.get();
    call(future, "finalize");
    return value;
  }

  /** Runs an operation through the methods that take a handle. */
  static Object byHandle(State state, String name, Object... arguments) throws Exception {
    Object handle = call(state, name, arguments);
    call(state, name + "_get_timeout", handle, 60, SECONDS);
    equal(true, call(state, name + "_is_done", handle));
    equal(false, call(state, name + "_cancel", handle), call(state, name + "_is_cancelled", handle));
    Object value = call(state, name + "_get", handle);
    call(state, name + "_finalize", handle);
    return value;
  }

  static void check(Supplier<State> open) throws Exception {
    State state = open.get();
    Variable old = get(state.fetch("old")), empty = get(state.fetch("new"));
    equal("from C++".repeat(1000), new String(old.value()));
    equal(0, empty.value().length);
    Variable first = get(state.store(empty.mutate("first".getBytes())));
    equal(null, get(state.store(empty.mutate("stale".getBytes()))));
    equal(false, get(state.expunge(empty)));
    byHandle(state, "__store", first.mutate("second".getBytes()));
    equal(true, byHandle(state, "__expunge", old));
    call(first, "finalize");
    call(state, "finalize");

    state = open.get();
    equal("second", new String(((Variable) byHandle(state, "__fetch", "new")).value()));
    for (Iterator<?> names : List.of(get(state.names()), (Iterator<?>) byHandle(state, "__names"))) {
      equal(List.of("new", false), List.of(names.next(), names.hasNext()));
    }
  }

  public static void main(String[] arguments) throws Exception {
    String servers = arguments[0];
    check(() -> new ZooKeeperState(servers, 10, SECONDS, "/state"));
    check(() -> new LevelDBState("leveldb"));
    check(() -> new LogState(servers, 10, SECONDS, "/log", 1, "log", 2));
    fails(ExecutionException.class, () -> get(new LevelDBState("corrupt").fetch("old")));

    State owner = new ZooKeeperState(servers, 10, SECONDS, "/a/b", "digest", "me:secret".getBytes());
    State other = new ZooKeeperState(servers, 10, SECONDS, "/a/b/");
    fails(ExecutionException.class, () -> get(owner.names()));
    Variable stored = get(owner.store(get(owner.fetch("x")).mutate(new byte[1_048_000])));
    fails(ExecutionException.class, () -> get(owner.store(stored.mutate(new byte[1 << 20]))));
    Variable read = get(other.fetch("x"));
    fails(ExecutionException.class, () -> get(other.store(read)));
    pause("kill ZooKeeper");
    Future<Boolean> expunged = owner.expunge(stored);
    fails(TimeoutException.class, () -> expunged.get(100, MILLISECONDS));
    pause("start ZooKeeper");
    equal(true, get(expunged));
  }
}
