package io.serviceregistry.cli.agent.consul;

import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeStatus;
import io.serviceregistry.cli.agent.consul.config.AgentCheckDefinition;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.definition.CheckKind;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.CheckStatus;
import java.time.Duration;
import java.util.Locale;

/** A health check of the agent's Consul node with its current result. Thread-safe. */
final class LocalConsulCheck {
    /** The registry stores no more of a check's output than this. */
    private static final int MAX_OUTPUT_CHARS = 1_024;

    record Result(CheckStatus status, String output) {
        Result {
            output = output.substring(0, Math.min(output.length(), MAX_OUTPUT_CHARS));
        }

        String statusName() {
            return status.name().toLowerCase(Locale.ROOT);
        }
    }

    final AgentCheckDefinition definition;
    final ConsulCredential owner;
    final boolean fromFile;

    private final CliClock clock;
    private Result result;
    /** False until the first probe. Until then, a status that the registry already has is more accurate. */
    private boolean known;

    private long expiresNanos;
    private long criticalSinceNanos;
    private int successes;
    private int failures;
    private ConsulCredential reporter;

    LocalConsulCheck(AgentCheckDefinition definition, ConsulCredential owner, boolean fromFile, CliClock clock) {
        this.definition = definition;
        this.owner = owner;
        this.reporter = owner;
        this.fromFile = fromFile;
        this.clock = clock;
        this.result = new Result(definition.initial(), "");
        this.known = isTtl();
        this.criticalSinceNanos = clock.monotonicNanos();
        this.expiresNanos = criticalSinceNanos + ttl().toNanos();
        // As in Consul, the thresholds do not delay the first result.
        this.successes = definition.thresholds().successes();
        this.failures = definition.thresholds().failuresBeforeCritical();
    }

    /** Returns true if both checks send the same probes and judge them alike. An alias check reads with the credential of its owner. */
    boolean probesLike(LocalConsulCheck other) {
        return definition.kind().equals(other.definition.kind())
                && definition.serviceId().equals(other.definition.serviceId())
                && definition.schedule().equals(other.definition.schedule())
                && definition.thresholds().equals(other.definition.thresholds())
                && (owner.equals(other.owner) || !(definition.kind() instanceof CheckKind.ConsulAlias));
    }

    /** Continues with the result of the check that this one replaces, as Consul does when a service registers again. */
    synchronized void inherit(LocalConsulCheck previous) {
        if (previous.isKnown() && previous.definition.type().equals(definition.type())) {
            set(previous.result());
        }
    }

    /** Continues with the latest result and the counts of a check that {@linkplain #probesLike probes like} this one. */
    synchronized void continueCounting(LocalConsulCheck previous) {
        inherit(previous);
        synchronized (previous) {
            successes = previous.successes;
            failures = previous.failures;
        }
    }

    synchronized Result result() {
        if (isTtl()
                && clock.monotonicNanos() - expiresNanos >= 0
                && !(result.status() == CheckStatus.CRITICAL && result.output().startsWith("TTL expired"))) {
            String last = result.output().isEmpty() ? "" : " (last output before timeout follows): " + result.output();
            set(new Result(CheckStatus.CRITICAL, "TTL expired" + last));
        }
        return result;
    }

    synchronized boolean isKnown() {
        return known;
    }

    boolean isTtl() {
        return definition.kind() instanceof CheckKind.Ttl;
    }

    /** Records the result of a TTL check, and restarts its timer. */
    synchronized void report(Result reported, ConsulCredential caller) {
        restore(reported, ttl());
        reporter = caller;
    }

    /** Returns the last caller that was allowed to update this TTL check. */
    synchronized ConsulCredential reporter() {
        return reporter;
    }

    synchronized void restore(Result saved, Duration timeLeft) {
        set(saved);
        expiresNanos = clock.monotonicNanos() + (timeLeft.compareTo(ttl()) < 0 ? timeLeft : ttl()).toNanos();
    }

    synchronized Duration timeLeft() {
        return Duration.ofNanos(Math.max(0, expiresNanos - clock.monotonicNanos()));
    }

    /** Returns true if the check has been critical for so long that its service is to be deregistered. */
    synchronized boolean isCriticalTooLong() {
        return !definition.deregisterAfter().isZero()
                && result().status() == CheckStatus.CRITICAL
                && clock.monotonicNanos() - criticalSinceNanos
                        >= definition.deregisterAfter().toNanos();
    }

    synchronized void onProbe(ProbeResult probe) {
        AgentCheckDefinition.Thresholds thresholds = definition.thresholds();
        boolean failed = probe.health() == ProbeStatus.CRITICAL;
        successes = failed ? 0 : Math.min(successes + 1, thresholds.successes());
        failures = failed ? Math.min(failures + 1, thresholds.failuresBeforeCritical()) : 0;
        if (failed ? failures >= thresholds.failuresBeforeCritical() : successes >= thresholds.successes()) {
            set(new Result(CheckStatus.valueOf(probe.health().name()), probe.output()));
        } else if (failed
                && failures >= thresholds.failuresBeforeWarning()
                && result.status() != CheckStatus.CRITICAL) {
            set(new Result(CheckStatus.WARNING, probe.output()));
        }
    }

    private void set(Result next) {
        if (result.status() != CheckStatus.CRITICAL) {
            criticalSinceNanos = clock.monotonicNanos();
        }
        result = next;
        known = true;
    }

    private Duration ttl() {
        return definition.kind() instanceof CheckKind.Ttl reported ? reported.ttl() : Duration.ZERO;
    }
}
