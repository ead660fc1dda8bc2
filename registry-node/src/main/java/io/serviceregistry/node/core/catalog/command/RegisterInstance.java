package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;

/**
 * Registers an instance: grants a new lease and fences the instance's previous lease, except with {@link Condition#KEEP_LEASE}.
 *
 * @param condition the precondition of the registration
 * @param previousLeaseId the caller's previous lease if the condition is {@link Condition#PREVIOUS_LEASE}, otherwise 0
 * @param expectedRevision the revision at which the instance must exist, or 0 to skip the check. Ignored below
 *     {@link FeatureLevel#CONDITIONAL_REGISTRATION}
 */
public record RegisterInstance(InstanceSpec spec, Condition condition, long previousLeaseId, long expectedRevision)
        implements Command {
    /** Creates a registration without an expected revision. */
    public RegisterInstance(InstanceSpec spec, Condition condition, long previousLeaseId) {
        this(spec, condition, previousLeaseId, 0);
    }

    /** The precondition of a registration. */
    public enum Condition {
        /** Registers unconditionally, replacing any existing registration of the instance. */
        NONE(0),
        /** Rejects the registration if the instance exists, even if its lease has expired. */
        IF_ABSENT(1),
        /** Rejects the registration if a newer lease has replaced the caller's previous lease. */
        PREVIOUS_LEASE(2),
        /** If the instance exists with the same zone and addresses, it keeps its lease, deadline, TTL and removal delay, as in an update. */
        KEEP_LEASE(3);

        private final int number;

        Condition(int number) {
            this.number = number;
        }

        /** Returns the stable number that represents this condition in fingerprints. */
        int number() {
            return number;
        }
    }

    @Override
    public int requiredLevel() {
        return Math.max(
                spec.requiredLevel(),
                condition == Condition.KEEP_LEASE ? FeatureLevel.KEPT_LEASES : FeatureLevel.FIRST);
    }

    @Override
    public Command asAppliedAt(int featureLevel) {
        return expectedRevision != 0 && featureLevel < FeatureLevel.CONDITIONAL_REGISTRATION
                ? new RegisterInstance(spec, condition, previousLeaseId)
                : this;
    }

    @Override
    public Command asRequested() {
        return requiredLevel() < FeatureLevel.CONFINED_PROBES
                ? this
                : new RegisterInstance(
                        spec.withChecks(HealthCheck.mapProbes(spec.checks(), ProbeSpec::unconfined)),
                        condition,
                        previousLeaseId,
                        expectedRevision);
    }

    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.of(AccessVerb.REGISTER, spec.key().service());
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(1).add(spec).add(condition.number()).add(previousLeaseId);
        if (expectedRevision != 0) {
            fingerprint.add(expectedRevision);
        }
    }
}
