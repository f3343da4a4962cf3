import static org.apache.mesos.Protos.Status.*;
import static org.apache.mesos.Protos.TaskState.*;

import java.io.File;
import java.lang.ref.WeakReference;
import java.util.*;
import org.apache.mesos.*;
import org.apache.mesos.Protos.*;

/** Scenarios for the scheduler driver. The arguments are a method's name and the master. */
public class Drivers extends Recorder {
  static final FrameworkInfo FRAMEWORK = FrameworkInfo.newBuilder().setUser("").setName("java")
      .setPrincipal("me").setCheckpoint(true).setFailoverTimeout(600).build();
  static final Credential CREDENTIAL = Credential.newBuilder().setPrincipal("me").setSecret("secret").build();
  static final Filters NO_FILTER = Filters.newBuilder().setRefuseSeconds(0).build();
  static final ExecutorID ECHO = ExecutorID.newBuilder().setValue("echo").build();

  MesosSchedulerDriver driver;
  final Set<Object> deliveredUuids = new HashSet<>();

  public static void main(String[] arguments) throws Exception {
    call(new Drivers(), arguments[0], arguments[1]);
  }

  FrameworkID start(String master, FrameworkInfo framework, boolean implicit) throws Exception {
    driver = new MesosSchedulerDriver(as(Scheduler.class), framework, master, implicit, CREDENTIAL);
    equal(DRIVER_NOT_STARTED, driver.reviveOffers(), driver.join(), driver.stop());
    equal(DRIVER_RUNNING, driver.start(), driver.start());
    return next("registered", 1);
  }

  Offer offer() throws Exception {
    return this.<List<Offer>>next("resourceOffers", 1).get(0);
  }

  TaskStatus update(TaskState expected) throws Exception {
    TaskStatus status = next("statusUpdate", 1);
    // An agent repeats an update until it receives the acknowledgement, which a master can lose when it fails.
    while (status.hasUuid() && !deliveredUuids.add(status.getUuid())) status = next("statusUpdate", 1);
    if (status.getState() != expected) throw new AssertionError(status);
    return status;
  }

  static TaskInfo task(String id, Offer offer) {
    var cpus = Resource.newBuilder().setName("cpus").setType(Value.Type.SCALAR);
    var command = CommandInfo.newBuilder().setValue("exec " + System.getenv("JAVA_COMMAND") + " EchoExecutor");
    return TaskInfo.newBuilder().setName(id).setTaskId(TaskID.newBuilder().setValue(id)).setSlaveId(offer.getSlaveId())
        .addResources(cpus.setScalar(Value.Scalar.newBuilder().setValue(0.1)))
        .setExecutor(ExecutorInfo.newBuilder().setExecutorId(ECHO).setCommand(command)).build();
  }

  TaskStatus launch(String id) throws Exception {
    Offer offer = offer();
    driver.launchTasks(List.of(offer.getId()), List.of(task(id, offer)), NO_FILTER);
    return update(TASK_RUNNING);
  }

  void tasks(String master) throws Exception {
    start(master, FRAMEWORK, false);
    equal(DRIVER_RUNNING, driver.requestResources(List.of(Request.getDefaultInstance())));
    driver.declineOffer(offer().getId(), Filters.newBuilder().setRefuseSeconds(3600).build());
    driver.suppressOffers();
    driver.reviveOffers();
    driver.launchTasks(offer().getId(), List.of(), NO_FILTER);
    TaskStatus first = launch("first \uD83D\uDE00");
    driver.killTask(first.getTaskId());
    Offer offer = offer();
    var launch = Offer.Operation.newBuilder().setType(Offer.Operation.Type.LAUNCH)
        .setLaunch(Offer.Operation.Launch.newBuilder().addTaskInfos(task("second", offer)));
    driver.acceptOffers(List.of(offer.getId()), List.of(launch.build()), NO_FILTER);
    // The update for the kill waits for the first acknowledgement.
    TaskStatus second = update(TASK_RUNNING);
    driver.acknowledgeStatusUpdate(second);
    driver.acknowledgeStatusUpdate(first);
    driver.acknowledgeStatusUpdate(update(TASK_KILLED));
    driver.reconcileTasks(List.of(second));
    equal(false, update(TASK_RUNNING).hasUuid());
    pause("restart the agent");
    driver.sendFrameworkMessage(ECHO, offer.getSlaveId(), "restarts".getBytes());
    equal(1, this.<byte[]>next("frameworkMessage", 3).length);
    driver.sendFrameworkMessage(ECHO, offer.getSlaveId(), "throw".getBytes());
    equal(7 << 8, this.<Integer>next("executorLost", 3));
    pause("remove the agent");
    next("offerRescinded", 1);
    equal(offer.getSlaveId(), this.<SlaveID>next("slaveLost", 1));
    equal(DRIVER_STOPPED, driver.stop(), driver.join(), driver.start());
  }

  void errors(String master) throws Exception {
    equal(DRIVER_ABORTED, new MesosSchedulerDriver(as(Scheduler.class), FRAMEWORK, "zk://").start());
    equal(true, queue("error").poll() != null);
    var wrong = CREDENTIAL.toBuilder().setSecret("wrong").build();
    equal(DRIVER_ABORTED, new MesosSchedulerDriver(as(Scheduler.class), FRAMEWORK, master, wrong).run());
    equal("Master refused authentication", queue("error").poll()[1]);

    var known = FRAMEWORK.toBuilder().setId(start(master, FRAMEWORK, true)).build();
    fails(NullPointerException.class, () -> driver.killTask(null));
    fails(NullPointerException.class, () -> driver.reconcileTasks(Collections.singleton(null)));
    fails(IllegalArgumentException.class, () -> driver.killTask(TaskID.getDefaultInstance()));
    var successor = new Drivers();
    successor.handlers.put("resourceOffers", it -> { throw new IllegalStateException("requested"); });
    equal(known.getId(), successor.start(master, known, true));
    equal("Framework failed over", this.<String>next("error", 1));
    equal(DRIVER_ABORTED, driver.join(), successor.driver.join(), successor.driver.stop(true));
    equal(known.getId(), start(master, known, true));
    equal(DRIVER_ABORTED, driver.abort(), driver.reviveOffers(), driver.stop());
    call(driver, "finalize");
    fails(IllegalStateException.class, driver::start);
  }

  void failover(String master) throws Exception {
    start(master, FRAMEWORK, true);
    TaskStatus running = launch("survivor");
    Offer offer = offer();
    pause("kill the masters");
    next("disconnected", 0);
    driver.launchTasks(offer.getId(), List.of(task("lost", offer)));
    equal(TaskStatus.Reason.REASON_MASTER_DISCONNECTED, update(TASK_LOST).getReason());
    pause("start the masters");
    next("reregistered", 1);
    offer();
    driver.killTask(running.getTaskId());
    update(TASK_KILLED);
  }

  void local(String master) throws Exception {
    driver = new MesosSchedulerDriver(as(Scheduler.class), FRAMEWORK, master);
    driver.start();
    launch("task");
  }

  void leaks(String master) throws Exception {
    start(master, FRAMEWORK, true);
    var unknown = TaskStatus.newBuilder().setTaskId(TaskID.newBuilder().setValue("x")).setState(TASK_RUNNING).build();
    var delivered = new ArrayList<WeakReference<Object>>();
    int threads = Thread.getAllStackTraces().size(), nativeThreads = new File("/proc/self/task").list().length;
    for (int batch = 0; batch < 100; batch++) {
      driver.reconcileTasks(Collections.nCopies(1000, unknown));
      for (int count = 0; count < 1000; count++) delivered.add(new WeakReference<>(update(TASK_LOST)));
      delivered.add(new WeakReference<>(new MesosSchedulerDriver(as(Scheduler.class), FRAMEWORK, master)));
    }
    eventually(() -> {
      System.gc();
      return delivered.stream().allMatch(it -> it.get() == null) && Thread.getAllStackTraces().size() <= threads;
    });
    // A driver's thread detaches from the JVM before it exits.
    eventually(() -> new File("/proc/self/task").list().length < nativeThreads + 10);
  }
}
