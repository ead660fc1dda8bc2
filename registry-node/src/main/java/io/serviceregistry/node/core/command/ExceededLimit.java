package io.serviceregistry.node.core.command;

/** Distinguishes the limits that share {@link RejectionReason#REGISTRY_FULL}, the reason that released clients do not retry at once. */
public enum ExceededLimit {
    /** The reason alone identifies the limit, if there is one. */
    IMPLIED(0),
    /** The size of all data. */
    DATA_SIZE(1),
    /** The size in the quota of a namespace. */
    NAMESPACE_SIZE(2),
    /** The number of instances in the quota of a namespace. */
    NAMESPACE_INSTANCES(3),
    /** The number of quotas. */
    QUOTAS(4);

    private final int number;

    ExceededLimit(int number) {
        this.number = number;
    }

    /** Returns the limit's number in the log schema. */
    public int number() {
        return number;
    }
}
