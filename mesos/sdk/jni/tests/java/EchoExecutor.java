import org.apache.mesos.*;
import org.apache.mesos.Protos.*;

/** Runs tasks until they are killed, echoes messages, and exits with 7 after the message "throw". */
public class EchoExecutor extends Recorder {
  public static void main(String[] arguments) throws Exception {
    var callbacks = new Recorder();
    var driver = new MesosExecutorDriver(callbacks.as(Executor.class));
    callbacks.handlers.put("launchTask", it -> update(driver, ((TaskInfo) it[1]).getTaskId(), TaskState.TASK_RUNNING));
    callbacks.handlers.put("killTask", it -> update(driver, (TaskID) it[1], TaskState.TASK_KILLED));
    callbacks.handlers.put("shutdown", it -> driver.stop());
    callbacks.handlers.put("frameworkMessage", it -> {
      switch (new String((byte[]) it[1])) {
        case "throw" -> throw new IllegalStateException("requested");
        case "restarts" -> driver.sendFrameworkMessage(new byte[callbacks.queue("reregistered").size()]);
        default -> driver.sendFrameworkMessage((byte[]) it[1]);
      }
    });
    if (driver.run() == Status.DRIVER_STOPPED) return;
    equal(Status.DRIVER_ABORTED, driver.abort(), driver.stop());
    equal("echo", callbacks.<ExecutorInfo>next("registered", 1).getExecutorId().getValue());
    call(driver, "finalize");
    System.exit(7);
  }

  static void update(ExecutorDriver driver, TaskID task, TaskState state) {
    driver.sendStatusUpdate(TaskStatus.newBuilder().setTaskId(task).setState(state).build());
  }
}
