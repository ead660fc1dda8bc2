package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.Check;
import io.serviceregistry.proto.log.v1.CheckStatus;
import io.serviceregistry.proto.log.v1.Endpoint;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.InstanceSpec;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.Probe;
import io.serviceregistry.proto.log.v1.ReportCheck;
import java.util.Optional;
import java.util.stream.Stream;

/** Models health checks: how they are stored, and when a critical check removes its instance. */
record HealthCheckModel(ModelState state) {
    static final int CONFINEMENT_LEVEL = 14;
    static final String HIDDEN = "(hidden)";

    private static final long TIME_TO_REPORT_MILLIS = 60_000;
    private static final long MAX_GRACE_MILLIS = 600_000;

    /** Returns true if a registration, an update or a report has a probe that is confined to some addresses. */
    static boolean hasConfinedProbe(LoggedCommand command) {
        Stream<Check> checks = Stream.concat(
                command.getRegister().getSpec().getChecksList().stream(),
                command.getUpdate().getChecks().getChecksList().stream());
        return Stream.concat(
                        checks.map(Check::getProbe),
                        Stream.of(command.getReportCheck().getProbe()))
                .anyMatch(probe -> probe.getConfinedToCount() > 0);
    }

    /** Merges the health checks of a request with the stored ones, and returns the spec to store, or empty if a probe is rejected. */
    Optional<InstanceSpec> merge(InstanceSpec previous, InstanceSpec requested, boolean byUpdate) {
        InstanceSpec.Builder merge = requested.toBuilder().clearChecks();
        for (Check check : requested.getChecksList()) {
            Check known = find(previous, check.getName()).orElse(Check.getDefaultInstance());
            Probe probe = check.getProbe();
            if (!check.hasProbe()) {
                merge.addChecks(byUpdate && known.hasProbe() ? known : withSince(check, known));
            } else if (has(retimed(known, probe), probe)
                    && address(previous, probe).equals(address(requested, probe))) {
                Check.Builder kept =
                        retimed(known, probe).toBuilder().setRemoveAfterMillis(check.getRemoveAfterMillis());
                merge.addChecks(byUpdate ? kept : kept.setProbe(confinedLike(probe, kept.getProbe())));
            } else if (address(requested, probe).isEmpty()
                    || probe.getHeadersList().stream()
                            .anyMatch(header -> header.getValue().equals(HIDDEN))) {
                return Optional.empty();
            } else {
                merge.addChecks(check.toBuilder().setSinceMillis(state.nowMillis));
            }
        }
        return Optional.of(merge.build());
    }

    /** Returns the instance spec after a health check result is reported, or empty if the instance has no matching check. */
    Optional<InstanceSpec> reported(InstanceSpec spec, ReportCheck report) {
        return find(spec, report.getName())
                .filter(check -> !report.hasProbe() || has(check, report.getProbe()))
                .map(check -> {
                    long sinceMillis =
                            check.getStatus() == report.getStatus() ? check.getSinceMillis() : state.nowMillis;
                    Check.Builder next = check.toBuilder()
                            .setStatus(report.getStatus())
                            .setOutput(report.getOutput())
                            .setSinceMillis(sinceMillis);
                    int index = spec.getChecksList().indexOf(check);
                    return spec.toBuilder().setChecks(index, next).build();
                });
    }

    /**
     * Returns true if the instance is due for removal: a health check has been critical for its removal delay, and has had time to recover.
     */
    boolean isDue(InstanceRecord instance) {
        return instance.getSpec().getChecksList().stream()
                .filter(HealthCheckModel::canRemove)
                .anyMatch(check -> {
                    long criticalMillis =
                            state.nowMillis - Math.max(check.getSinceMillis(), instance.getRegisteredAtMillis());
                    if (criticalMillis >= check.getRemoveAfterMillis() + MAX_GRACE_MILLIS + recoveryMillis(check)) {
                        return true;
                    }
                    return criticalMillis >= check.getRemoveAfterMillis()
                            && Math.min(criticalMillis, state.nowMillis - state.graceUntilMillis)
                                    >= recoveryMillis(check);
                });
    }

    private static long recoveryMillis(Check check) {
        Probe probe = check.getProbe();
        return check.hasProbe()
                ? probe.getIntervalMillis()
                        + probe.getSuccesses() * (probe.getIntervalMillis() + probe.getTimeoutMillis())
                : Math.min(check.getRemoveAfterMillis(), TIME_TO_REPORT_MILLIS);
    }

    /** Returns the stored check with the timing of a requested probe, because a result survives that change. */
    private Check retimed(Check known, Probe requested) {
        if (!known.hasProbe()) {
            return known;
        }
        return known.toBuilder()
                .setProbe(known.getProbe().toBuilder()
                        .setIntervalMillis(requested.getIntervalMillis())
                        .setTimeoutMillis(requested.getTimeoutMillis())
                        .setSuccesses(requested.getSuccesses())
                        .setFailures(requested.getFailures()))
                .build();
    }

    private Check withSince(Check check, Check known) {
        boolean unchanged =
                check.getStatus() == known.getStatus() && (known.getSinceMillis() != 0 || !canRemove(check));
        return check.toBuilder()
                .setSinceMillis(unchanged ? known.getSinceMillis() : state.nowMillis)
                .build();
    }

    private static boolean canRemove(Check check) {
        return check.getStatus() == CheckStatus.CHECK_STATUS_CRITICAL && check.getRemoveAfterMillis() != 0;
    }

    private static Optional<Check> find(InstanceSpec spec, String name) {
        return spec.getChecksList().stream()
                .filter(check -> check.getName().equals(name))
                .findFirst();
    }

    private static boolean has(Check check, Probe probe) {
        Probe.Builder shown = check.getProbe().toBuilder();
        shown.getHeadersBuilderList().forEach(header -> header.setValue(HIDDEN));
        Probe given = confinedLike(check.getProbe(), probe);
        return given.equals(check.getProbe()) || given.equals(shown.build());
    }

    private static Probe confinedLike(Probe example, Probe probe) {
        return probe.toBuilder()
                .clearConfinedTo()
                .addAllConfinedTo(example.getConfinedToList())
                .build();
    }

    private static Optional<String> address(InstanceSpec spec, Probe probe) {
        return spec.getEndpointsList().stream()
                .filter(endpoint ->
                        probe.getEndpoint().isEmpty() || probe.getEndpoint().equals(endpoint.getName()))
                .map(Endpoint::getUri)
                .findFirst();
    }
}
