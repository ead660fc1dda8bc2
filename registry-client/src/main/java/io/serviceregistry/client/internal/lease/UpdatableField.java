package io.serviceregistry.client.internal.lease;

/** The fields of an instance that can change under its lease. */
public enum UpdatableField {
    STATUS,
    METADATA,
    CHECKS,
    WEIGHT
}
