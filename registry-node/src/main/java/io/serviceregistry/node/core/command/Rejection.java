package io.serviceregistry.node.core.command;

/** Why a command was refused. The numbers are those of the public ErrorReason and of the snapshot. */
public enum Rejection {
    INSTANCE_NOT_FOUND(2),
    /** Detail: the lease that holds the instance. */
    INSTANCE_EXISTS(3),
    /** Detail: the lease that holds the instance, or 0 when it is gone since. */
    LEASE_REPLACED(4),
    LEASE_UNKNOWN(5),
    /** Detail: the instance's revision. */
    REVISION_MISMATCH(6),
    /** Detail: the limit. */
    TOO_MANY_INSTANCES(7),
    /** Detail: the limit. */
    TOO_MANY_REQUESTS_REMEMBERED(8),
    REQUEST_TOO_OLD(9),
    /** Detail: the registry time the command was good for. */
    DEADLINE_PASSED(10),
    REQUEST_ID_REUSED(18),
    /** Detail: the limit. */
    REGISTRY_FULL(20),
    OVERRIDE_NOT_FOUND(21),
    SERVICE_NOT_HELD(22),
    /** Detail: the limit. */
    TOO_MANY_OVERRIDES(30),
    /** Detail: the level that the command needs. */
    FEATURE_LEVEL_TOO_LOW(31),
    /** Detail: 1 when an earlier attempt of the request is remembered, else 0. */
    UNAUTHENTICATED(32),
    /** Detail: as of {@link #UNAUTHENTICATED}. */
    PERMISSION_DENIED(33),
    /** Of renewals, which their node then judges again. */
    PERMISSION_CHANGED(34),
    GRANT_NOT_FOUND(35),
    TOKEN_EXISTS(36),
    /** Detail: the limit. */
    TOO_MANY_GRANTS(37),
    /** Or the check has another probe than the one that was run. */
    CHECK_NOT_FOUND(38),
    /** A probe has no endpoint, or a hidden value that stands for none. */
    PROBE_REFUSED(39);

    private final int number;

    Rejection(int number) {
        this.number = number;
    }

    /** True when it is the caller who is refused, whatever his command. */
    public boolean isDenial() {
        return this == UNAUTHENTICATED || this == PERMISSION_DENIED;
    }

    /** The number in schemas. */
    public int number() {
        return number;
    }
}
