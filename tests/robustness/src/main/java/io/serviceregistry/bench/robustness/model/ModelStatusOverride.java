package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.InstanceSpec;
import io.serviceregistry.proto.log.v1.ServiceKey;
import io.serviceregistry.proto.log.v1.Status;
import java.util.Set;

/**
 * A status override in the model.
 *
 * @param expiresAtMillis the registry time at which the override expires, or 0 for never
 * @param vacantMillis if not 0, the lifetime from when the scope has no instance
 */
record ModelStatusOverride(
        ModelOverrideScope scope,
        Status status,
        String reason,
        String owner,
        String setBy,
        long expiresAtMillis,
        Set<ServiceKey> exceptions,
        long vacantMillis) {
    static final ModelStatusOverride NO_SHARE = new ModelStatusOverride(
            new ModelOverrideScope(ModelOverrideScope.Kind.GROUP, "", "", ""),
            Status.STATUS_DRAINING,
            "its share of the calls is 0%",
            "",
            "",
            0,
            Set.of(),
            0);

    ModelStatusOverride withExpiry(long atMillis) {
        return new ModelStatusOverride(scope, status, reason, owner, setBy, atMillis, exceptions, vacantMillis);
    }

    boolean covers(InstanceSpec spec) {
        return scope.covers(spec)
                && exceptions.stream()
                        .noneMatch(
                                key -> key.getNamespace().equals(spec.getKey().getNamespace())
                                        && key.getService().equals(spec.getKey().getService()));
    }
}
