package io.serviceregistry.client;

/** Selects the instances of a service by their status. */
public enum InstanceFilter {
    /** The instances that get calls: those with status UP or WARN or, if none matches, those that self-preservation retains. */
    HEALTHY,
    /** The healthy instances, and all others with a valid lease. */
    ALIVE,
    /** All instances, including those whose lease has expired. */
    ALL,
    /** Only the {@linkplain Instance#passing passing} instances: none with a warning, and none that self-preservation retains. */
    PASSING
}
