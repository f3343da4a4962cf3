package org.apache.mesos;

import java.lang.reflect.Proxy;
import java.util.*;
import org.apache.mesos.Protos.*;

/** Replaces the jar's class, to declare the methods of Mesos 1.9 to 1.11. Takes one step per line of input. */
public class MesosSchedulerDriver implements SchedulerDriver {
  public record OfferConstraints(byte[] toByteArray) {}

  final Scheduler scheduler = (Scheduler) Proxy.newProxyInstance(
      Scheduler.class.getClassLoader(), new Class<?>[] {Scheduler.class}, (self, method, arguments) -> null);
  final Collection<String> suppressedRoles = List.of("a");
  final FrameworkInfo framework = FrameworkInfo.newBuilder().setUser("").setName("later").addRoles("a").addRoles("b")
      .addCapabilities(FrameworkInfo.Capability.newBuilder().setType(FrameworkInfo.Capability.Type.MULTI_ROLE)).build();
  String master;
  long __driver;

  native void initialize();
  native Status start();
  native Status reviveOffers(Collection<String> roles);
  native Status suppressOffers(Collection<String> roles);
  native Status updateFramework(FrameworkInfo info, Collection<String> roles);
  native Status updateFrameworkWithConstraints(FrameworkInfo info, Collection<String> roles, OfferConstraints constraints);

  /** The arguments are the master, and encoded fields of FrameworkInfo and OfferConstraints. */
  public static void main(String[] arguments) throws Exception {
    MesosNativeLibrary.load();
    var driver = new MesosSchedulerDriver();
    driver.master = arguments[0];
    driver.initialize();
    var updated = driver.framework.toBuilder().addRoles("c").mergeFrom(HexFormat.of().parseHex(arguments[1])).build();
    var constraints = new OfferConstraints(HexFormat.of().parseHex(arguments[2]));
    List<Runnable> steps = List.of(
        driver::start,
        () -> driver.suppressOffers(List.of("b")),
        () -> List.of(driver.reviveOffers(List.of()), driver.reviveOffers(List.of("a"))),
        () -> driver.updateFramework(updated, List.of("c")),
        () -> driver.updateFrameworkWithConstraints(updated, List.of("a", "c"), constraints));
    for (Runnable step : steps) {
      System.in.read();
      step.run();
    }
    System.in.read();
  }
}
