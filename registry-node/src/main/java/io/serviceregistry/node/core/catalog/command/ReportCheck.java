package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import org.jspecify.annotations.Nullable;

/**
 * Sets the result of an existing health check. Without a caller, the result comes from the cluster's own probe and needs no permission.
 *
 * @param leaseId the instance's expected lease id, or {@link UpdateInstance#ANY} to accept any lease
 * @param probe the probe that was run, which the check must still have, or null to accept any check
 */
public record ReportCheck(
        InstanceKey key,
        long leaseId,
        String name,
        CheckStatus status,
        String output,
        @Nullable ProbeSpec probe) implements Command {
    @Override
    public int requiredLevel() {
        return probe == null ? FeatureLevel.PROBES : probe.requiredLevel();
    }

    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.of(AccessVerb.REGISTER, key.service());
    }

    @Override
    public boolean isInternalWithoutCaller() {
        return true;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(18).add(key).add(leaseId).add(name).add(status.number()).add(output);
        if (probe != null) {
            fingerprint.add(probe);
        }
    }
}
