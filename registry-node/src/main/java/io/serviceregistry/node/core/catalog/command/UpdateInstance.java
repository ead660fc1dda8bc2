package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Updates fields of a registered instance. Null fields, and a weight of {@link #KEEP_WEIGHT}, keep the current value.
 *
 * @param leaseId the instance's expected lease id, or {@link #ANY} to skip the check
 * @param expectedRevision the instance's expected revision, or {@link #ANY} to skip the check
 */
public record UpdateInstance(
        InstanceKey key,
        long leaseId,
        long expectedRevision,
        @Nullable DeclaredInstanceStatus status,
        @Nullable SortedMap<String, String> metadata,
        @Nullable List<HealthCheck> checks,
        int weight,
        @Nullable ProtocolSpecificData origin)
        implements Command {
    public static final long ANY = 0;
    public static final int KEEP_WEIGHT = 0;

    /** Creates an update that keeps the instance's origin. */
    public UpdateInstance(
            InstanceKey key,
            long leaseId,
            long expectedRevision,
            @Nullable DeclaredInstanceStatus status,
            @Nullable SortedMap<String, String> metadata,
            @Nullable List<HealthCheck> checks,
            int weight) {
        this(key, leaseId, expectedRevision, status, metadata, checks, weight, null);
    }

    /** Returns the given spec with this update applied. */
    public InstanceSpec appliedTo(InstanceSpec spec) {
        InstanceSpec result = spec;
        result = status == null ? result : result.withStatus(status);
        result = metadata == null ? result : result.withMetadata(metadata);
        result = checks == null ? result : result.withChecks(checks);
        result = origin == null ? result : result.toBuilder().origin(origin).build();
        return weight == KEEP_WEIGHT ? result : result.withWeight(weight);
    }

    @Override
    public int requiredLevel() {
        return Math.max(
                checks == null ? FeatureLevel.FIRST : HealthCheck.requiredLevel(checks),
                origin == null ? FeatureLevel.FIRST : FeatureLevel.PROBES);
    }

    @Override
    public Command asRequested() {
        return checks == null
                ? this
                : new UpdateInstance(
                        key,
                        leaseId,
                        expectedRevision,
                        status,
                        metadata,
                        HealthCheck.mapProbes(checks, ProbeSpec::unconfined),
                        weight,
                        origin);
    }

    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.of(AccessVerb.REGISTER, key.service());
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(3).add(key).add(leaseId).add(expectedRevision).add(weight);
        fingerprint.add(status == null ? 0 : status.number());
        // Add the presence flags first, because an empty collection differs from an absent one.
        fingerprint.add(metadata != null).add(checks != null);
        if (metadata != null) {
            fingerprint.add(metadata.size());
            metadata.forEach((name, value) -> fingerprint.add(name).add(value));
        }
        if (checks != null) {
            fingerprint.addAll(checks, checks.size());
        }
        if (origin != null) {
            fingerprint.add(origin);
        }
    }
}
