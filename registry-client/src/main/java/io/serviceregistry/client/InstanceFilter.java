package io.serviceregistry.client;

/** Selects the instances of a service by their status. */
public enum InstanceFilter {
    /** Instances with status UP or WARN, and expired instances that self-preservation keeps healthy. */
    HEALTHY,
    /** Instances with a valid lease, and expired instances that self-preservation retains. */
    ALIVE,
    /** All instances, including those whose lease has expired. */
    ALL
}
