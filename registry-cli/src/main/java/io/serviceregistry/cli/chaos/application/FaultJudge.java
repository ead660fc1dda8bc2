package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.cli.chaos.probe.ProbeCall;
import io.serviceregistry.cli.chaos.probe.ProbeSummary;
import io.serviceregistry.cli.compose.ContainerFault;
import io.serviceregistry.cli.output.HumanDuration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides whether the application survived one fault, and derives one remedy from the order of events. It is a pure function of the
 * evidence.
 */
final class FaultJudge {
    /** How long a caller may take to learn that an instance has left discovery. The client libraries drain for as long. */
    private static final long PROPAGATION_MILLIS = 2_000;

    /** How long a dead instance may stay in discovery and fail calls. This is four times the default TTL. */
    private static final long MAX_DETECTION_MILLIS = 60_000;

    /** Allows for rounding when the duration of a call is compared with the probe's timeout. */
    private static final long ROUNDING_MILLIS = 2;

    private final FaultEvidence evidence;
    private final ChaosThresholds thresholds;
    private final ProbeSummary summary;

    private FaultJudge(FaultEvidence evidence, ChaosThresholds thresholds) {
        this.evidence = evidence;
        this.thresholds = thresholds;
        this.summary = evidence.probe().summary();
    }

    /** Returns the reasons why the application failed, all with the same remedy. The list is empty if it passed. */
    static List<FaultOutcome.Finding> judge(FaultEvidence evidence, ChaosThresholds thresholds) {
        FaultJudge judge = new FaultJudge(evidence, thresholds);
        ChaosRemedy remedy = judge.remedy();
        return judge.problems().stream()
                .map(problem -> new FaultOutcome.Finding(problem, remedy))
                .toList();
    }

    private List<String> problems() {
        List<String> problems = new ArrayList<>();
        evidence.exits().forEach(exit -> problems.add(exit.description()));
        String when = " at the end of --max-recovery " + HumanDuration.format(thresholds.recovery());
        evidence.shortfalls().forEach(shortfall -> problems.add(shortfall + when));
        if (!evidence.callsRecovered()) {
            problems.add("calls still failed" + when);
        }
        problems.addAll(thresholds.exceededBy(summary, evidence.isCrash()));
        if (thresholds.failed().isExceededBy(summary.failed(), summary.calls())
                && !(evidence.isCrash() && thresholds.countsOnly())) {
            describe(this::hung, "hung for the whole --probe-timeout").ifPresent(problems::add);
            describe(this::startedWhileAbsent, "failed after the instance had left discovery")
                    .ifPresent(problems::add);
            describe(
                            this::outlastedDetection,
                            "failed more than a minute after the crash, with the instance still in discovery")
                    .ifPresent(problems::add);
        }
        return problems;
    }

    private Optional<String> describe(Predicate<ProbeCall> condition, String what) {
        long count = evidence.probe().calls().stream()
                .filter(ProbeCall::failed)
                .filter(condition)
                .count();
        return count == 0 ? Optional.empty() : Optional.of(count + (count == 1 ? " call " : " calls ") + what);
    }

    /** Prefers causes to their effects: an exit explains a missing instance, and either explains failed calls. */
    private ChaosRemedy remedy() {
        boolean registryFault = !evidence.kind().hitsApplication() || evidence.kind() == ContainerFault.APP_ISOLATE;
        if (!evidence.exits().isEmpty()) {
            return evidence.exits().stream().anyMatch(exit -> registryFault ? exit.registers() : exit.hit())
                    ? ChaosRemedy.KEEP_RUNNING
                    : ChaosRemedy.HANDLE_ERRORS;
        }
        if (!evidence.shortfalls().isEmpty()) {
            return ChaosRemedy.REGISTER_AGAIN;
        }
        if (evidence.wholeService()) {
            return ChaosRemedy.ADD_REPLICAS;
        }
        return registryFault ? remedyForRegistryFault() : remedyForLostInstance();
    }

    private ChaosRemedy remedyForRegistryFault() {
        // An instance's death during an outage is the cause only if no call had suffered before it.
        if (evidence.isCrash() && !anySuffered(call -> call.endMillis() < evidence.hitMillis())) {
            return anySuffered(this::hung) ? ChaosRemedy.SET_TIMEOUT : ChaosRemedy.EJECT;
        }
        return switch (evidence.kind()) {
            case QUORUM, OUTAGE, CUT, APP_ISOLATE -> ChaosRemedy.CACHE_INSTANCES;
            default -> ChaosRemedy.LIST_ALL_NODES;
        };
    }

    private ChaosRemedy remedyForLostInstance() {
        boolean duringFault = anySuffered(call -> call.startMillis() < evidence.revertMillis());
        if (evidence.isCrash() && anySuffered(call -> hung(call) && call.startMillis() < evidence.revertMillis())) {
            return ChaosRemedy.SET_TIMEOUT;
        }
        if (duringFault && !evidence.callsRecovered()) {
            return ChaosRemedy.RESET_AFTER_FAILURE;
        }
        if (anySuffered(this::startedWhileAbsent)) {
            return ChaosRemedy.FOLLOW_DISCOVERY;
        }
        // Calls worked without the instance, and failed again once it had restarted.
        if (evidence.kind() != ContainerFault.APP_PAUSE
                && (!duringFault || (evidence.isCrash() && evidence.leftMillis() != null))
                && anySuffered(call -> call.startMillis() >= evidence.revertMillis())) {
            return ChaosRemedy.REGISTER_WHEN_READY;
        }
        if (!evidence.isCrash()) {
            return ChaosRemedy.DRAIN;
        }
        return anySuffered(this::outlastedDetection) ? ChaosRemedy.SHORTEN_LEASE : ChaosRemedy.EJECT;
    }

    /** Tests the failed calls or, if there are none, the slow ones. */
    private boolean anySuffered(Predicate<ProbeCall> condition) {
        return evidence.probe().calls().stream()
                .filter(call -> summary.failed() > 0 ? call.failed() : call.slow())
                .anyMatch(condition);
    }

    private boolean hung(ProbeCall call) {
        return call.durationMillis() + ROUNDING_MILLIS >= evidence.probeTimeoutMillis();
    }

    private boolean startedWhileAbsent(ProbeCall call) {
        Long left = evidence.leftMillis();
        return left != null
                && call.startMillis() >= left + PROPAGATION_MILLIS
                && call.startMillis() < evidence.revertMillis();
    }

    /** Does not apply to a death during an outage, because no lease expires then. */
    private boolean outlastedDetection(ProbeCall call) {
        return evidence.isCrash()
                && evidence.kind().hitsApplication()
                && call.startMillis() > evidence.hitMillis() + MAX_DETECTION_MILLIS
                && call.startMillis() < Objects.requireNonNullElse(evidence.leftMillis(), evidence.revertMillis());
    }
}
