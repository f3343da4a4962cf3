package org.apache.mesos;

/** Replaces the jar's interface, so that the driver beside it needs only the newer methods. */
public interface SchedulerDriver {}
