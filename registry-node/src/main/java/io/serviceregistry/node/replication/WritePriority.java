package io.serviceregistry.node.replication;

/** The priority classes of writes, highest first. Each has its own queue. Under overload, the lowest priorities are shed first. */
public enum WritePriority {
    /** Lease renewals. Shed last, so that overload never expires the lease of a live client. */
    RENEWAL,
    /** Deregistrations, draining and operator commands, which free capacity. */
    LEAVE,
    /** Barrier commands that linearizable reads write to the log. */
    READ,
    /** Registrations and updates of instances. */
    REGISTRATION,
    /** Writes to the key-value store. Shed first and rate-limited, so that they never delay discovery. */
    KEY_VALUE
}
