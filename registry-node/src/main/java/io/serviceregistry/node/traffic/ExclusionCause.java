package io.serviceregistry.node.traffic;

import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import java.math.BigDecimal;
import java.util.Optional;

/** A cause that keeps calls from an instance, with its description and remedy. Instances with equal causes are reported together. Immutable. */
public sealed interface ExclusionCause {

    /** The mechanisms, which {@code TrafficCauseKind} in the public schema describes. */
    enum Kind {
        LEASE,
        SELF_PRESERVATION,
        CHECK,
        REPORTED_STATUS,
        DRAIN,
        SHARE,
        WEIGHT
    }

    /** The texts of a cause, and the registry time at which it ends by itself, or {@link StatusOverride#NEVER}. */
    record Description(String summary, String remedy, String owner, String setBy, String reason, long expiresAtMillis) {
        Description(String summary, String remedy) {
            this(summary, remedy, "", "", "", StatusOverride.NEVER);
        }
    }

    Kind kind();

    /** Describes the cause. Details that differ between its instances are taken from {@code example}. */
    Description describe(InstanceSpec example);

    /** Returns the command that ends the cause for an instance, or empty if there is none. */
    Optional<String> findCommand(InstanceKey key);

    /** A lease that was not renewed in time. */
    record ExpiredLease() implements ExclusionCause {
        @Override
        public Kind kind() {
            return Kind.LEASE;
        }

        @Override
        public Description describe(InstanceSpec example) {
            return new Description(
                    "The lease has expired, because the instance did not renew it.",
                    "Restart the process, or restore its connection to the registry. If you know that it is running, you can renew the lease for one TTL.");
        }

        @Override
        public Optional<String> findCommand(InstanceKey key) {
            return Optional.of(RemedyCommand.renew(key));
        }
    }

    /** An expired instance that lookups list, but that the traffic rule excludes. */
    record Retained(long untilMillis) implements ExclusionCause {
        @Override
        public Kind kind() {
            return Kind.SELF_PRESERVATION;
        }

        @Override
        public Description describe(InstanceSpec example) {
            return new Description(
                    "The registry retains the expired instance in self-preservation, but offers it only to lookups that match no live instance.",
                    "Calls return when the lease is renewed. If the retained instances are really down, end self-preservation instead, so that they are removed.",
                    "",
                    "",
                    "",
                    untilMillis);
        }

        @Override
        public Optional<String> findCommand(InstanceKey key) {
            return Optional.of(RemedyCommand.releaseHold(key.service()));
        }
    }

    /** A critical check. If the cluster probes it, no command helps, because the next probe would replace a reported result. */
    record CriticalCheck(String name, boolean probed) implements ExclusionCause {
        @Override
        public Kind kind() {
            return Kind.CHECK;
        }

        @Override
        public Description describe(InstanceSpec example) {
            return new Description(
                    (probed ? "The cluster's probe" : "The instance or its agent") + " reports the check " + name
                            + " as critical.",
                    probed
                            ? "Repair the instance. Calls return when the probe passes."
                            : "Repair the instance. You can also report a result yourself, which the next report replaces.",
                    "",
                    "",
                    example.findCheck(name).map(HealthCheck::output).orElse(""),
                    StatusOverride.NEVER);
        }

        @Override
        public Optional<String> findCommand(InstanceKey key) {
            return probed
                    ? Optional.empty()
                    : Optional.of(RemedyCommand.update(key, "--report-check", name + "=passing"));
        }
    }

    /** An unhealthy status in the registration. */
    record OwnStatus(EffectiveStatus status) implements ExclusionCause {
        @Override
        public Kind kind() {
            return Kind.REPORTED_STATUS;
        }

        @Override
        public Description describe(InstanceSpec example) {
            return new Description(
                    "The instance reports its own status as " + status + '.',
                    "Wait until it reports UP. If you know that it is ready, you can set that status, which its next report replaces.");
        }

        @Override
        public Optional<String> findCommand(InstanceKey key) {
            return Optional.of(RemedyCommand.update(key, "--status", "UP"));
        }
    }

    /** A status override. */
    record Drained(StatusOverride override) implements ExclusionCause {
        @Override
        public Kind kind() {
            return Kind.DRAIN;
        }

        @Override
        public Description describe(InstanceSpec example) {
            return new Description(
                    "The drain of " + override.scope() + " sets the status "
                            + override.status().effective() + '.',
                    override.scope().isWide() ? "End the drain for all instances that it covers." : "End the drain.",
                    override.owner(),
                    override.setBy(),
                    override.reason(),
                    override.expiresAtMillis());
        }

        @Override
        public Optional<String> findCommand(InstanceKey key) {
            return Optional.of(RemedyCommand.undrain(override.scope()));
        }
    }

    /** A share of none of the calls, or a share of all calls for other instances. */
    record WithoutShare(WeightOverride override) implements ExclusionCause {
        @Override
        public Kind kind() {
            return Kind.SHARE;
        }

        @Override
        public Description describe(InstanceSpec example) {
            return new Description(
                    setting(override)
                            + (override.hasShare(0) ? "." : ", which leaves no calls for the other instances."),
                    "Clear the share, so that the calls follow the weights again.",
                    override.owner(),
                    override.setBy(),
                    override.reason(),
                    override.expiresAtMillis());
        }

        @Override
        public Optional<String> findCommand(InstanceKey key) {
            return Optional.of(RemedyCommand.clearWeight(override.scope()));
        }
    }

    /** A weight override that lowers the instance's weight, or raises that of others. */
    record Outweighed(WeightOverride override) implements ExclusionCause {
        @Override
        public Kind kind() {
            return Kind.WEIGHT;
        }

        @Override
        public Description describe(InstanceSpec example) {
            return new Description(
                    setting(override) + ", which leaves the instance very few calls.",
                    "Clear the weight override.",
                    override.owner(),
                    override.setBy(),
                    override.reason(),
                    override.expiresAtMillis());
        }

        @Override
        public Optional<String> findCommand(InstanceKey key) {
            return Optional.of(RemedyCommand.clearWeight(override.scope()));
        }
    }

    /** A low weight in the registration. {@code other} is the declared weight of the instance that gets the most calls. */
    record OwnWeight(int weight, int other) implements ExclusionCause {
        @Override
        public Kind kind() {
            return Kind.WEIGHT;
        }

        @Override
        public Description describe(InstanceSpec example) {
            return new Description(
                    "The instance declares the weight " + weight + " and another one " + other
                            + ", so it gets very few calls.",
                    "Raise the weight in its configuration. You can also set the weight until it registers again.");
        }

        @Override
        public Optional<String> findCommand(InstanceKey key) {
            return Optional.of(RemedyCommand.update(key, "--weight", Integer.toString(other)));
        }
    }

    /** An override that the caller may not read. */
    record Undisclosed(Kind kind) implements ExclusionCause {
        @Override
        public Description describe(InstanceSpec example) {
            return new Description(
                    kind == Kind.DRAIN
                            ? "A further drain applies."
                            : kind == Kind.SHARE
                                    ? "A share leaves the instance no calls."
                                    : "A weight override leaves the instance very few calls.",
                    "To see or end it, you need the operate permission on its scope.");
        }

        @Override
        public Optional<String> findCommand(InstanceKey key) {
            return Optional.empty();
        }
    }

    private static String setting(WeightOverride override) {
        WeightOverride.Share share = override.share();
        return share == null
                ? "The weight of " + override.scope() + " is set to " + override.weight()
                : "The share of " + override.scope() + " is "
                        + BigDecimal.valueOf(share.basisPoints(), 2)
                                .stripTrailingZeros()
                                .toPlainString() + '%';
    }
}
