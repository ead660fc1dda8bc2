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
 * What is known of an instance's checks, carried over to what its owner says next.
 *
 * <p>Owners repeat their definitions, each with the status that it is to begin with. Taken by the word, that would put a healthy
 * instance out or a broken one in. So the result of a probe stays for as long as the probe and its address do.
 */
final class Findings {
    private Findings() {}

    /** What the state keeps of a registration; {@code former} is null for a new instance. */
    static InstanceSpec afterRegistration(@Nullable InstanceSpec former, InstanceSpec said, long nowMillis) {
        return eachCheck(
                said, check -> former == null ? check.since(nowMillis) : carried(check, former, said, nowMillis));
    }

    /** What the state keeps of an update. A client that knows no probes sends back the checks it read without them: those stay whole. */
    static InstanceSpec afterUpdate(InstanceSpec former, InstanceSpec said, long nowMillis) {
        return eachCheck(
                said,
                check -> former.findCheck(check.name())
                        .filter(known -> known.probe() != null && check.probe() == null)
                        .orElseGet(() -> carried(check, former, said, nowMillis)));
    }

    /** The spec with another result of one of its checks. */
    static InstanceSpec afterReport(InstanceSpec spec, ReportCheck report, long nowMillis) {
        return eachCheck(
                spec,
                check -> check.name().equals(report.name())
                        ? check.reported(report.status(), report.output(), nowMillis)
                        : check);
    }

    /** True when every probe has its endpoint and the values of its headers. */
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
            // Removal needs a date to count from, which a check of a lower feature level lacks.
            boolean needsDate = known.sinceMillis() == Check.UNDATED && check.threatens();
            return check.since(known.status() != check.status() || needsDate ? nowMillis : known.sinceMillis());
        }
        // Secrets stay with their address as well: who may register cannot have them sent elsewhere.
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
