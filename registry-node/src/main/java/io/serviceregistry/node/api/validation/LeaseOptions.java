package io.serviceregistry.node.api.validation;

import io.serviceregistry.node.core.catalog.InstanceSpec;
import org.jspecify.annotations.Nullable;

/**
 * The lease TTL and removal delay of a registration, before validation.
 *
 * @param ttlMillis null for the default; ignored if {@code noTtl} is set
 * @param noTtl true if the lease never expires and needs no renewals
 * @param removeAfterMillis the delay from expiry to removal, or null for the default; ignored if {@code neverRemove} is set
 * @param neverRemove true if an expired instance is never removed
 */
public record LeaseOptions(
        @Nullable Long ttlMillis, boolean noTtl, @Nullable Long removeAfterMillis, boolean neverRemove) {
    public static final LeaseOptions DEFAULT = new LeaseOptions(null, false, null, false);

    static final long DEFAULT_TTL_MILLIS = 15_000;
    public static final long MIN_TTL_MILLIS = 1_000;
    public static final long MAX_TTL_MILLIS = 86_400_000;
    static final long DEFAULT_REMOVE_AFTER_MILLIS = 60_000;
    static final long MAX_REMOVE_AFTER_MILLIS = 604_800_000;

    /** Returns the validated TTL, or {@code NO_TTL} if the lease never expires. */
    long checkedTtlMillis(String path) {
        if (noTtl) {
            return InstanceSpec.NO_TTL;
        }
        return ttlMillis == null
                ? DEFAULT_TTL_MILLIS
                : FieldValidator.number(path + ".ttl_millis", ttlMillis, MIN_TTL_MILLIS, MAX_TTL_MILLIS);
    }

    /** Returns the validated delay from lease expiry to removal of the instance, or {@code NEVER_REMOVE}. */
    long checkedRemoveAfterMillis(String path) {
        if (neverRemove) {
            return InstanceSpec.NEVER_REMOVE;
        }
        return removeAfterMillis == null
                ? DEFAULT_REMOVE_AFTER_MILLIS
                : FieldValidator.number(path + ".remove_after_millis", removeAfterMillis, 0, MAX_REMOVE_AFTER_MILLIS);
    }
}
