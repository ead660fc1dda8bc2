package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.command.ReportCheck;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.Probe;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Carries the current health check results of an instance over to its next registration or update.
 *
 * <p>Clients resend their check definitions, each with its initial status. Applying that status would mark a healthy instance as down, or a
 * broken one as up. So a probe's result is kept as long as the probe and its target address are unchanged.
 */
final class Findings {
    private Findings() {}

    /** Returns the spec to store for a registration. {@code former} is null for a new instance. */
    static InstanceSpec afterRegistration(@Nullable InstanceSpec former, InstanceSpec said, long nowMillis) {
        return eachCheck(
                said, check -> former == null ? check.since(nowMillis) : carried(check, former, said, nowMillis));
    }

    /**
     * Returns the spec to store for an update. A client without probe support sends checks back without their probes; such checks stay
     * unchanged.
     */
    static InstanceSpec afterUpdate(InstanceSpec former, InstanceSpec said, long nowMillis) {
        return eachCheck(
                said,
                check -> former.findCheck(check.name())
                        .filter(known -> known.probe() != null && check.probe() == null)
                        .orElseGet(() -> carried(check, former, said, nowMillis)));
    }

    /** Returns the spec with the reported result set on the named health check. */
    static InstanceSpec afterReport(InstanceSpec spec, ReportCheck report, long nowMillis) {
        return eachCheck(
                spec,
                check -> check.name().equals(report.name())
                        ? check.reported(report.status(), report.output(), nowMillis)
                        : check);
    }

    /** Returns true if the endpoint of every probe exists and no header value is the redaction placeholder. */
    static boolean canBeProbed(InstanceSpec spec) {
        for (Check check : spec.checks()) {
            Probe probe = check.probe();
            if (probe != null
                    && (probe.findTarget(spec.endpoints()).isEmpty()
                            || probe.headers().containsValue(Probe.HIDDEN))) {
                return false;
            }
        }
        return true;
    }

    private static Check carried(Check check, InstanceSpec former, InstanceSpec said, long nowMillis) {
        Check known = former.findCheck(check.name()).orElse(null);
        Probe probe = check.probe();
        if (known == null) {
            return check.since(nowMillis);
        }
        if (probe == null) {
            // The removal delay needs a start time, which a check stored at a lower feature level lacks.
            boolean needsDate = known.sinceMillis() == Check.UNDATED && check.threatens();
            return check.since(known.status() != check.status() || needsDate ? nowMillis : known.sinceMillis());
        }
        // Keep secret headers only if the address is unchanged, so that a registrant cannot redirect them to another
        // host.
        boolean same = known.hasProbe(probe) && address(probe, former).equals(address(probe, said));
        return same
                ? new Check(
                        known.name(),
                        known.status(),
                        known.output(),
                        known.probe(),
                        check.removeAfterMillis(),
                        known.sinceMillis())
                : check.since(nowMillis);
    }

    private static Optional<String> address(Probe probe, InstanceSpec spec) {
        return probe.findTarget(spec.endpoints()).map(Endpoint::uri);
    }

    private static InstanceSpec eachCheck(InstanceSpec spec, UnaryOperator<Check> change) {
        return spec.checks().isEmpty()
                ? spec
                : spec.withChecks(spec.checks().stream().map(change).toList());
    }
}
