package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.common.FeatureLevel;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Carries the current health check results of an instance over to its next registration or update.
 *
 * <p>Clients resend their check definitions, each with its initial status. Applying that status would mark a healthy instance as down, or a
 * broken one as up. So a probe's result is kept as long as the probe and its target address are unchanged. From
 * {@link FeatureLevel#RETIMED_CHECKS}, the timing of the probe may differ. An update also keeps the confinement of such a probe, whereas a
 * registration replaces it.
 */
final class CheckResultMerger {
    private CheckResultMerger() {}

    /** Returns the spec to store for a registration. {@code previous} is null for a new instance. */
    static InstanceSpec afterRegistration(
            @Nullable InstanceSpec previous, InstanceSpec requested, long nowMillis, int level) {
        return eachCheck(
                requested,
                check -> previous == null
                        ? check.withSince(nowMillis)
                        : withConfinementOf(check, merge(check, previous, requested, nowMillis, level)));
    }

    /**
     * Returns the spec to store for an update. A client without probe support sends checks back without their probes; such checks stay
     * unchanged.
     */
    static InstanceSpec afterUpdate(InstanceSpec previous, InstanceSpec requested, long nowMillis, int level) {
        return eachCheck(
                requested,
                check -> previous.findCheck(check.name())
                        .filter(known -> known.probe() != null && check.probe() == null)
                        .orElseGet(() -> merge(check, previous, requested, nowMillis, level)));
    }

    /** Returns the spec with the reported result set on the named health check. */
    static InstanceSpec afterReport(InstanceSpec spec, ReportCheck report, long nowMillis) {
        return eachCheck(
                spec,
                check -> check.name().equals(report.name())
                        ? check.withResult(report.status(), report.output(), nowMillis)
                        : check);
    }

    /** Returns the spec with an empty output in each health check. */
    static InstanceSpec withoutOutputs(InstanceSpec spec) {
        return eachCheck(spec, check -> check.withResult(check.status(), "", check.sinceMillis()));
    }

    /** Returns true if the endpoint of every probe exists and no header value is the redaction placeholder. */
    static boolean canBeProbed(InstanceSpec spec) {
        for (HealthCheck check : spec.checks()) {
            ProbeSpec probe = check.probe();
            if (probe != null
                    && (probe.findTarget(spec.endpoints()).isEmpty()
                            || probe.headers().containsValue(ProbeSpec.REDACTED))) {
                return false;
            }
        }
        return true;
    }

    private static HealthCheck merge(
            HealthCheck check, InstanceSpec previous, InstanceSpec requested, long nowMillis, int level) {
        HealthCheck known = previous.findCheck(check.name()).orElse(null);
        ProbeSpec probe = check.probe();
        if (known == null) {
            return check.withSince(nowMillis);
        }
        if (probe == null) {
            // The removal delay needs a start time, which a check stored at a lower feature level lacks.
            boolean needsTimestamp = known.sinceMillis() == HealthCheck.NO_TIMESTAMP && check.isPendingRemoval();
            return check.withSince(
                    known.status() != check.status() || needsTimestamp ? nowMillis : known.sinceMillis());
        }
        ProbeSpec stored = known.probe();
        HealthCheck kept = new HealthCheck(
                known.name(),
                known.status(),
                known.output(),
                stored != null && level >= FeatureLevel.RETIMED_CHECKS ? stored.withTimingOf(probe) : stored,
                check.removeAfterMillis(),
                known.sinceMillis());
        // Keep secret headers only if the address is unchanged, so that a registrant cannot redirect them to another
        // host.
        boolean same = kept.hasProbe(probe) && address(probe, previous).equals(address(probe, requested));
        return same ? kept : check.withSince(nowMillis);
    }

    private static HealthCheck withConfinementOf(HealthCheck requested, HealthCheck merged) {
        return requested.probe() == null || merged.probe() == null
                ? merged
                : merged.withProbe(
                        merged.probe().withConfinement(requested.probe().confinedTo()));
    }

    private static Optional<String> address(ProbeSpec probe, InstanceSpec spec) {
        return probe.findTarget(spec.endpoints()).map(Endpoint::uri);
    }

    private static InstanceSpec eachCheck(InstanceSpec spec, UnaryOperator<HealthCheck> change) {
        return spec.checks().isEmpty()
                ? spec
                : spec.withChecks(spec.checks().stream().map(change).toList());
    }
}
