import static java.util.concurrent.TimeUnit.*;

import java.util.*;
import java.util.concurrent.TimeoutException;
import org.apache.mesos.Log;

/** Uses the initialized logs a, b, c and single. The argument is ZooKeeper's address. */
public class Logs extends Recorder {
  static List<String> read(Log.Reader reader, Log.Position to) throws Exception {
    return reader.read(reader.beginning(), to, 60, SECONDS).stream().map(entry -> new String(entry.data)).toList();
  }

  public static void main(String[] arguments) throws Exception {
    Log a = new Log(2, "a", arguments[0], 10, SECONDS, "/log");
    Log b = new Log(2, "b", arguments[0], 10, SECONDS, "/log", null, null);
    var writer = new Log.Writer(a, 60, SECONDS, 3);
    writer.append("one".getBytes(), 60, SECONDS);
    var two = writer.append("two".getBytes(), 60, SECONDS);
    writer.append("three".getBytes(), 60, SECONDS);

    Log standby = new Log(2, "c", arguments[0], 10, SECONDS, "/log", "digest", "me:a/b@c".getBytes());
    var reader = new Log.Reader(standby);
    fails(Log.OperationFailedException.class, () -> read(reader, two));
    if (Arrays.stream(Log.Reader.class.getMethods()).anyMatch(it -> it.getName().equals("catchup"))) {
      equal(true, two.compareTo((Log.Position) call(reader, "catchup", 60, SECONDS)) <= 0);
      equal(List.of("one", "two"), read(reader, two));
    }
    var successor = new Log.Writer(standby, 60, SECONDS, 3);
    successor.truncate(two, 60, SECONDS);
    fails(Log.WriterFailedException.class, () -> writer.append(new byte[1], 60, SECONDS));
    equal(List.of("two", "three"), read(reader, reader.ending()));
    for (Object object : List.of(writer, reader, a, b)) call(object, "finalize");
    fails(TimeoutException.class, () -> successor.append(new byte[1], 100, MILLISECONDS));

    Log single = new Log(1, "single", Set.of());
    var only = new Log.Writer(single, 60, SECONDS, 1).append("only".getBytes(), 60, SECONDS);
    equal(List.of("only"), read(new Log.Reader(single), single.position(only.identity())));
    fails(IllegalArgumentException.class, () -> new Log(0, "other", Set.of()));
    fails(IllegalArgumentException.class, () -> new Log(1, "other", Set.of("not a PID")));
  }
}
