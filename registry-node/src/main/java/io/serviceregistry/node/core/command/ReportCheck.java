package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.Fingerprint;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.Probe;
import org.jspecify.annotations.Nullable;

/**
 * Changes the result of one check that exists. Without a caller it is what the cluster found, and needs no right.
 *
 * @param leaseId the lease that must hold the instance; {@link UpdateInstance#ANY} accepts every one
 * @param probe the probe that was run, which the check must still have; null accepts every check
 */
public record ReportCheck(
        InstanceKey key,
        long leaseId,
        String name,
        CheckStatus status,
        String output,
        @Nullable Probe probe) implements Command {
    @Override
    public int requiredLevel() {
        return FeatureLevel.PROBES;
    }

    @Override
    public Need need() {
        return Need.of(Verb.REGISTER, key.service());
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
        return visitor.reportCheck(this);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(18).add(key).add(leaseId).add(name).add(status.number()).add(output);
        if (probe != null) {
            fingerprint.add(probe);
        }
    }
}
