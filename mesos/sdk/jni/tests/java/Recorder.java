import java.lang.reflect.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;

/** Records the callbacks of any interface. Also holds the assertions of these programs. */
class Recorder {
  final Map<String, Consumer<Object[]>> handlers = new ConcurrentHashMap<>();
  private final Map<String, BlockingQueue<Object[]>> calls = new ConcurrentHashMap<>();

  <T> T as(Class<T> type) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
      handlers.getOrDefault(method.getName(), queue(method.getName())::add).accept(arguments);
      return null;
    }));
  }

  BlockingQueue<Object[]> queue(String name) {
    return calls.computeIfAbsent(name, key -> new LinkedBlockingQueue<>());
  }

  /** Waits for a callback and returns its argument at an index. */
  @SuppressWarnings("unchecked")
  <T> T next(String name, int index) throws Exception {
    return (T) Objects.requireNonNull(queue(name).poll(60, TimeUnit.SECONDS), "no callback " + name)[index];
  }

  static void equal(Object expected, Object... actual) {
    for (Object value : actual) {
      if (!Objects.deepEquals(expected, value)) throw new AssertionError("expected " + expected + ", found " + value);
    }
  }

  static void fails(Class<?> expected, Callable<?> action) {
    try {
      throw new AssertionError("expected " + expected + ", found " + action.call());
    } catch (Exception found) {
      if (!expected.isInstance(found)) throw new AssertionError(found);
    }
  }

  static void eventually(Callable<Boolean> condition) throws Exception {
    for (int attempt = 0; !condition.call(); attempt++) {
      if (attempt == 600) throw new TimeoutException();
      Thread.sleep(100);
    }
  }

  /** Calls a method regardless of its visibility. */
  static Object call(Object target, String name, Object... arguments) throws Exception {
    for (Class<?> type = target.getClass(); ; type = type.getSuperclass()) {
      for (Method method : type.getDeclaredMethods()) {
        if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
          method.setAccessible(true);
          return method.invoke(target, arguments);
        }
      }
    }
  }

  /** Waits until the test has done what the text asks for. */
  static void pause(String text) throws Exception {
    System.out.println("pause: " + text);
    System.in.read();
  }
}
