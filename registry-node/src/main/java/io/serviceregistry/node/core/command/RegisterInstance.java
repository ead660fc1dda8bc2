package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.Fingerprint;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.Origin;

/**
 * Registers an instance: grants a lease and fences the holder of the former one.
 *
 * @param condition when to refuse
 * @param previousLeaseId the caller's former lease with {@link Condition#PREVIOUS_LEASE}, else 0
 * @param expectedRevision the instance must be there with this revision; 0 asks for nothing. Ignored below
 *     {@link FeatureLevel#CONDITIONAL_REGISTRATION}
 */
public record RegisterInstance(InstanceSpec spec, Condition condition, long previousLeaseId, long expectedRevision)
        implements Command {
    /** Whatever revision the instance has. */
    public RegisterInstance(InstanceSpec spec, Condition condition, long previousLeaseId) {
        this(spec, condition, previousLeaseId, 0);
    }

    /** When to refuse. */
    public enum Condition {
        /** Never: take the instance over. */
        NONE(0),
        /** When the instance is there, lapsed or not. */
        IF_ABSENT(1),
        /** When a newer lease than the caller's former one was granted. */
        PREVIOUS_LEASE(2);

        private final int number;

        Condition(int number) {
            this.number = number;
        }

        /** A number that never changes, for fingerprints. */
        int number() {
            return number;
        }
    }

    @Override
    public int requiredLevel() {
        for (Check check : spec.checks()) {
            if (!check.isPlain()) {
                return FeatureLevel.PROBES;
            }
        }
        return spec.origin().equals(Origin.NONE) ? FeatureLevel.FIRST : FeatureLevel.PROBES;
    }

    @Override
    public Command asAppliedAt(int featureLevel) {
        return expectedRevision != 0 && featureLevel < FeatureLevel.CONDITIONAL_REGISTRATION
                ? new RegisterInstance(spec, condition, previousLeaseId)
                : this;
    }

    @Override
    public Need need() {
        return Need.of(Verb.REGISTER, spec.key().service());
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
        return visitor.register(this);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(1).add(spec).add(condition.number()).add(previousLeaseId);
        if (expectedRevision != 0) {
            fingerprint.add(expectedRevision);
        }
    }
}
