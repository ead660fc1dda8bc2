package io.serviceregistry.cli.agent.check;

import io.serviceregistry.checks.ProbeGroup;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeSchedule;
import io.serviceregistry.checks.ProbeStatus;
import io.serviceregistry.cli.definition.CheckDefinition;
import io.serviceregistry.cli.definition.CheckKind;
import io.serviceregistry.cli.definition.InstanceDefinition;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.Endpoint;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The health checks of one instance and their latest results. Not thread-safe, except that results arrive on the engine's threads. */
public final class InstanceHealthChecks {
    /** The output of a health check that still has its initial status. */
    public static final String NO_RESULT = "no result yet";

    private final AgentCheckRunner checker;
    private Map<String, ActiveCheck> checks = new LinkedHashMap<>();
    private List<Endpoint> endpoints = List.of();
    private long incarnation;

    public InstanceHealthChecks(AgentCheckRunner checker) {
        this.checker = checker;
    }

    /**
     * Replaces the running health checks with those of a definition. An unchanged check keeps running. An edited check starts from its last
     * result, unless the endpoints have changed. If the instance's process has restarted, all checks restart and their initial status is
     * reported immediately. A check with tags passes only after a probe of its own, unless the service reports its result.
     *
     * @param inherited results saved by the previous agent process, used as the initial results of the checks with the same names
     */
    public void define(InstanceDefinition instance, List<Check> inherited, long nowNanos) {
        boolean moved = !endpoints.equals(instance.spec().endpoints());
        boolean restarted = incarnation != 0 && incarnation != instance.incarnation();
        ProbeGroup group =
                new ProbeGroup(instance.key().namespace(), instance.key().service());
        Map<String, ActiveCheck> next = new LinkedHashMap<>();
        for (CheckDefinition check : instance.checks()) {
            ActiveCheck previous = restarted ? null : checks.get(check.name());
            if (previous != null && previous.definition.equals(check)) {
                checks.remove(check.name());
                next.put(check.name(), previous);
            } else {
                Optional<Check> saved = inherited.stream()
                        .filter(result -> result.name().equals(check.name())
                                && !result.output().equals(NO_RESULT))
                        .findFirst();
                Check first = previous == null || moved
                        ? saved.orElse(new Check(check.name(), check.initial(), NO_RESULT))
                        : previous.result(nowNanos);
                next.put(check.name(), new ActiveCheck(check, group, first, restarted, saved.isPresent(), nowNanos));
            }
        }
        incarnation = instance.incarnation();
        stop();
        checks = next;
        endpoints = instance.spec().endpoints();
    }

    /** Returns the latest result of each health check, in definition order. */
    public List<Check> results(long nowNanos) {
        return checks.values().stream().map(check -> check.result(nowNanos)).toList();
    }

    /**
     * Returns true if the instance is critical only because checks have no result yet. Reporting that would make a healthy instance briefly
     * DOWN, or cost it a tag.
     */
    public boolean awaitsFirstResult(long nowNanos) {
        return checks.values().stream().anyMatch(check -> check.awaitsFirstResult(nowNanos))
                && checks.values().stream()
                        .allMatch(check -> check.awaitsFirstResult(nowNanos)
                                || !check.definition.decidesHealth()
                                || check.result(nowNanos).status() != CheckStatus.CRITICAL);
    }

    /** Records the result that a service reports for a TTL check. Returns false if the instance has no TTL check of that name. */
    public boolean report(Check report, long nowNanos) {
        ActiveCheck check = checks.get(report.name());
        if (check == null || !check.isTtlCheck()) {
            return false;
        }
        check.onResult(new ProbeResult(ProbeStatus.valueOf(report.status().name()), report.output()));
        check.sinceNanos = nowNanos;
        return true;
    }

    /** Stops all health checks of the instance. */
    public void stop() {
        checks.values().forEach(check -> check.stopAction.run());
    }

    private final class ActiveCheck {
        private final CheckDefinition definition;
        private final Check first;
        /** Whether the initial result {@link #first} is reported without waiting for a probe. */
        private final boolean reportFirst;

        private final Runnable stopAction;
        private volatile @Nullable Check latest;
        /** The time when the check started or, for a TTL check, when the service last reported, in nanoseconds. */
        private long sinceNanos;

        ActiveCheck(
                CheckDefinition definition,
                ProbeGroup group,
                Check first,
                boolean restarted,
                boolean saved,
                long nowNanos) {
            this.definition = definition;
            // The role may have changed since that result. The previous registration keeps its tags until the probe.
            boolean unproven = first.status() == CheckStatus.PASSING && !definition.decidesHealth() && !isTtlCheck();
            this.first = unproven ? new Check(definition.name(), CheckStatus.CRITICAL, NO_RESULT) : first;
            this.reportFirst = restarted || (saved && !unproven);
            this.sinceNanos = nowNanos;
            // One success confirms a passing result, because the previous lease may not last for several intervals.
            Check start = definition.schedule().successes() > 1 ? first : this.first;
            this.stopAction = checker.start(definition, group, start.status(), this::onResult);
        }

        void onResult(ProbeResult finding) {
            latest = new Check(
                    definition.name(), CheckStatus.valueOf(finding.health().name()), finding.output());
        }

        boolean isTtlCheck() {
            return definition.kind() instanceof CheckKind.Ttl;
        }

        boolean awaitsFirstResult(long nowNanos) {
            return latest == null
                    && !reportFirst
                    && first.status() == CheckStatus.CRITICAL
                    && !isTtlCheck()
                    && nowNanos - sinceNanos < maxTimeToPass().toNanos();
        }

        /**
         * Returns the longest time that a check may need to pass: its first probe may be an interval away. A failure is reported sooner.
         */
        private Duration maxTimeToPass() {
            ProbeSchedule schedule = definition.schedule();
            return schedule.interval().plus(schedule.timeout()).multipliedBy(schedule.successes());
        }

        Check result(long nowNanos) {
            if (definition.kind() instanceof CheckKind.Ttl reported
                    && nowNanos - sinceNanos >= reported.ttl().toNanos()) {
                return new Check(
                        definition.name(),
                        CheckStatus.CRITICAL,
                        "no report for " + HumanDuration.format(reported.ttl()));
            }
            return Objects.requireNonNullElse(latest, first);
        }
    }
}
