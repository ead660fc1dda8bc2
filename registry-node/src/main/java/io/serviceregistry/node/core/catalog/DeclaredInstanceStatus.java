package io.serviceregistry.node.core.catalog;

/** The status that an instance reports for itself, or that a status override sets. */
public enum DeclaredInstanceStatus {
    STARTING(1, EffectiveStatus.STARTING),
    UP(2, EffectiveStatus.UP),
    DOWN(3, EffectiveStatus.DOWN),
    OUT_OF_SERVICE(4, EffectiveStatus.OUT_OF_SERVICE),
    DRAINING(5, EffectiveStatus.DRAINING);

    private final int number;
    private final EffectiveStatus effective;

    DeclaredInstanceStatus(int number, EffectiveStatus effective) {
        this.number = number;
        this.effective = effective;
    }

    /** Returns the status's number in the log format. */
    public int number() {
        return number;
    }

    /** Returns the effective status that results if no health check, status override or lease expiry makes it worse. */
    public EffectiveStatus effective() {
        return effective;
    }
}
