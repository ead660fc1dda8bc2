package io.serviceregistry.cli.agent.check;

import io.serviceregistry.checks.Finding;
import io.serviceregistry.checks.Health;
import io.serviceregistry.checks.Schedule;
import io.serviceregistry.cli.agent.definition.CheckDefinition;
import io.serviceregistry.cli.agent.definition.Definition;
import io.serviceregistry.cli.agent.definition.Question;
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
public final class InstanceChecks {
    /** The output of a health check that still has its initial status. */
    public static final String NO_RESULT = "no result yet";

    private final Checker checker;
    private Map<String, Started> checks = new LinkedHashMap<>();
    private List<Endpoint> endpoints = List.of();
    private long incarnation;

    public InstanceChecks(Checker checker) {
        this.checker = checker;
    }

    /**
     * Replaces the running health checks with those of a definition. An unchanged check keeps running. An edited check starts from its last
     * result, unless the endpoints have changed. If the instance's process has restarted, all checks restart and their initial status is
     * reported immediately.
     *
     * @param inherited results saved by the previous agent process, used as the initial results of the checks with the same names
     */
    public void define(Definition instance, List<Check> inherited, long nowNanos) {
        boolean moved = !endpoints.equals(instance.spec().endpoints());
        boolean restarted = incarnation != 0 && incarnation != instance.incarnation();
        Map<String, Started> next = new LinkedHashMap<>();
        for (CheckDefinition check : instance.checks()) {
            Started former = restarted ? null : checks.get(check.name());
            if (former != null && former.definition.equals(check)) {
                checks.remove(check.name());
                next.put(check.name(), former);
            } else {
                Optional<Check> saved = inherited.stream()
                        .filter(result -> result.name().equals(check.name())
                                && !result.output().equals(NO_RESULT))
                        .findFirst();
                Check first = former == null || moved
                        ? saved.orElse(new Check(check.name(), check.initial(), NO_RESULT))
                        : former.result(nowNanos);
                next.put(check.name(), new Started(check, first, restarted || saved.isPresent(), nowNanos));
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
     * DOWN.
     */
    public boolean awaitsFirstResult(long nowNanos) {
        return checks.values().stream().anyMatch(check -> check.awaitsFirstResult(nowNanos))
                && checks.values().stream()
                        .allMatch(check -> check.awaitsFirstResult(nowNanos)
                                || check.result(nowNanos).status() != CheckStatus.CRITICAL);
    }

    /** Records the result that a service reports for a TTL check. Returns false if the instance has no TTL check of that name. */
    public boolean report(Check report, long nowNanos) {
        Started check = checks.get(report.name());
        if (check == null || !check.isReported()) {
            return false;
        }
        check.found(new Finding(Health.valueOf(report.status().name()), report.output()));
        check.sinceNanos = nowNanos;
        return true;
    }

    /** Stops all health checks of the instance. */
    public void stop() {
        checks.values().forEach(check -> check.end.run());
    }

    private final class Started {
        private final CheckDefinition definition;
        private final Check first;
        /** Whether the initial result {@link #first} is reported without waiting for a probe. */
        private final boolean firstIsCertain;

        private final Runnable end;
        private volatile @Nullable Check latest;
        /** The time when the check started or, for a TTL check, when the service last reported, in nanoseconds. */
        private long sinceNanos;

        Started(CheckDefinition definition, Check first, boolean firstIsCertain, long nowNanos) {
            this.definition = definition;
            this.first = first;
            this.firstIsCertain = firstIsCertain;
            this.sinceNanos = nowNanos;
            this.end = checker.start(definition, first.status(), this::found);
        }

        void found(Finding finding) {
            latest = new Check(
                    definition.name(), CheckStatus.valueOf(finding.health().name()), finding.output());
        }

        boolean isReported() {
            return definition.question() instanceof Question.Reported;
        }

        boolean awaitsFirstResult(long nowNanos) {
            return latest == null
                    && !firstIsCertain
                    && first.status() == CheckStatus.CRITICAL
                    && !isReported()
                    && nowNanos - sinceNanos < timeToPass().toNanos();
        }

        /**
         * Returns the longest time that a check may need to pass: its first probe may be an interval away. A failure is reported sooner.
         */
        private Duration timeToPass() {
            Schedule schedule = definition.schedule();
            return schedule.interval().plus(schedule.timeout()).multipliedBy(schedule.successes());
        }

        Check result(long nowNanos) {
            if (definition.question() instanceof Question.Reported reported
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
