package io.serviceregistry.cli.apply;

import io.serviceregistry.proto.v1.Rule;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An immutable quota, key, override, instance or grant, as a source describes it or as the cluster stores it. */
public sealed interface ManagedResource
        permits QuotaResource,
                KeyResource,
                OverrideResource,
                WeightResource,
                InstanceResource,
                ProtocolInstanceResource,
                GrantResource {

    ResourceId id();

    /** Returns the fields that are compared and displayed. Omits the ownership mark, and state such as check results. */
    Map<String, Object> fields();

    /** Returns the permissions for reading and writing this resource. */
    Rule requiredPermissions();

    /** Returns true if any set owns this resource. */
    default boolean isOwned() {
        return false;
    }

    /** Returns a value that identifies the owner among the versions of this resource. */
    default String ownerMark() {
        return "";
    }

    default boolean isOwnedBy(ApplySet set) {
        return false;
    }

    /** Returns why this resource is not configuration, such as a TTL. Such a resource is never exported, imported, changed or deleted. */
    default Optional<String> findExclusion() {
        return Optional.empty();
    }

    /** Returns why this resource cannot be written. {@code current} is the stored resource, or null if there is none. */
    default Optional<String> findObstacle(@Nullable ManagedResource current) {
        return Optional.empty();
    }

    /** Returns true if this resource has values that the cluster does not reveal, and that only a write can compare. */
    default boolean hasSecrets() {
        return false;
    }
}
