package io.serviceregistry.node.core.catalog;

/**
 * The reason why an instance changed. {@code LAPSED} means that its lease expired, {@code EXPIRED} that the registry removed it, and
 * {@code HELD} that self-preservation started or ended. The numbers match the public schema and are stored in snapshots.
 */
public enum ChangeReason {
    REGISTERED(1),
    REPLACED(2),
    UPDATED(3),
    LAPSED(4),
    RECOVERED(5),
    DEREGISTERED(6),
    EXPIRED(7),
    OVERRIDDEN(8),
    HELD(9);

    private final int number;

    ChangeReason(int number) {
        this.number = number;
    }

    /** Returns the reason's number in the protobuf schemas. */
    public int number() {
        return number;
    }
}
