import org.apache.mesos.v1.Protos.*;
import org.apache.mesos.v1.scheduler.*;
import org.apache.mesos.v1.scheduler.Protos.*;

/** Runs the same scheduler on V0Mesos and V1Mesos. The argument is the master. */
public class Subscriptions extends Recorder {
  final FrameworkInfo.Builder framework =
      FrameworkInfo.newBuilder().setUser("root").setName("v1").setPrincipal("me").setFailoverTimeout(600);
  Mesos mesos;

  public static void main(String[] arguments) throws Exception {
    var credential = Credential.newBuilder().setPrincipal("me").setSecret("secret").build();
    Subscriptions old = new Subscriptions(), http = new Subscriptions();
    old.run(new V0Mesos(old.as(Scheduler.class), old.framework.build(), arguments[0], credential));
    http.run(new V1Mesos(http.as(Scheduler.class), arguments[0], credential));
  }

  Event event(Event.Type type) throws Exception {
    while (true) {
      Event event = next("received", 1);
      if (event.getType() == type) return event;
    }
  }

  Call.Builder of(Call.Type type) {
    var call = Call.newBuilder().setType(type);
    return framework.hasId() ? call.setFrameworkId(framework.getId()) : call;
  }

  void subscribe() throws Exception {
    equal(mesos, this.<Mesos>next("connected", 0));
    mesos.send(of(Call.Type.SUBSCRIBE).setSubscribe(Call.Subscribe.newBuilder().setFrameworkInfo(framework)).build());
    framework.setId(event(Event.Type.SUBSCRIBED).getSubscribed().getFrameworkId());
    equal(Event.Type.HEARTBEAT, this.<Event>next("received", 1).getType());
  }

  void run(Mesos connection) throws Exception {
    mesos = connection;
    subscribe();
    if (mesos instanceof V1Mesos) {
      mesos.reconnect();
      next("disconnected", 0);
      subscribe();
    }
    Offer offer = event(Event.Type.OFFERS).getOffers().getOffers(0);
    var task = TaskInfo.newBuilder().setName("task").setTaskId(TaskID.newBuilder().setValue("task"))
        .setAgentId(offer.getAgentId()).addAllResources(offer.getResourcesList())
        .setCommand(CommandInfo.newBuilder().setValue("test -f ${MESOS_NATIVE_JAVA_LIBRARY:?}"));
    var launch = Offer.Operation.newBuilder().setType(Offer.Operation.Type.LAUNCH)
        .setLaunch(Offer.Operation.Launch.newBuilder().addTaskInfos(task));
    var accept = Call.Accept.newBuilder().addOfferIds(offer.getId()).addOperations(launch);
    mesos.send(of(Call.Type.ACCEPT).setAccept(accept).build());
    for (var state : new TaskState[] {TaskState.TASK_STARTING, TaskState.TASK_RUNNING, TaskState.TASK_FINISHED}) {
      TaskStatus status = event(Event.Type.UPDATE).getUpdate().getStatus();
      equal(state, status.getState());
      var acknowledge = Call.Acknowledge.newBuilder().setAgentId(status.getAgentId()).setTaskId(status.getTaskId());
      mesos.send(of(Call.Type.ACKNOWLEDGE).setAcknowledge(acknowledge.setUuid(status.getUuid())).build());
    }
    mesos.send(of(Call.Type.TEARDOWN).build());
    call(mesos, "finalize");
  }
}
