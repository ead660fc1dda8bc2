package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.WatchStatusMessages;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.ClusterDiscovery;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchState;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options {@code --wait} and {@code --drained} of {@code discover}, and the watch that waits for their condition. */
final class ServiceWait {
    /** Interval at which the local copy of the watch is checked. That sends no request. */
    private static final Duration TICK = Duration.ofMillis(50);

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description =
                    "Wait up to this long for --min-healthy matching instances. Exits with 1 if the time runs out.")
    private @Nullable Duration timeout;

    @Option(names = "--drained", description = "With --wait, wait until no matching instance gets calls instead.")
    private boolean drained;

    /** Returns true if the command waits. Throws if the options contradict each other. */
    boolean isRequested(Optional<Integer> minHealthy) {
        if (drained && (timeout == null || minHealthy.isPresent())) {
            throw new IllegalArgumentException("--drained needs --wait, and excludes --min-healthy");
        }
        if (timeout != null && minHealthy.orElse(1) < 1) {
            throw new IllegalArgumentException(
                    "--min-healthy: " + minHealthy.get() + " (expected: at least 1; to wait for none, use --drained)");
        }
        return timeout != null;
    }

    /**
     * Waits for the condition, if there is one. Returns the failure if the time runs out, so that the caller can first print the instances.
     * Throws if the registry rejects the watch, or its current state is unknown.
     */
    Optional<CliException> await(
            CliInvocationContext session, ClusterDiscovery discovery, ServiceQuery query, int minHealthy)
            throws InterruptedException {
        if (timeout == null) {
            return Optional.empty();
        }
        PollingDeadline deadline = PollingDeadline.of(session.clock(), timeout, TICK);
        try (InstanceWatch watch = discovery.watch(new WatchQuery(
                query.namespace(), List.of(query.service()), query.filter(), query.selector(), query.read()))) {
            watch.awaitSynced(Collections.max(List.of(timeout, session.options().timeout())));
            if (!drained) {
                WatchStatusMessages.noticeMissing(session, watch);
            }
            while (true) {
                WatchStatusMessages.throwIfRejected(watch.state());
                boolean current = watch.state() instanceof WatchState.Following && !watch.isStale();
                // An instance that self-preservation retains may be dead, but still gets calls.
                long count = watch.current().instances().values().stream()
                        .filter(each -> each.healthy() && (drained || !each.held()))
                        .count();
                if (current && (drained ? count == 0 : count >= minHealthy)) {
                    return Optional.empty();
                }
                if (deadline.remaining().isNegative()) {
                    String after =
                            query.namespace() + '/' + query.service() + " after " + HumanDuration.format(timeout);
                    if (!current) {
                        throw new CliException(
                                CliExitCode.UNAVAILABLE,
                                "WAIT_TIMEOUT",
                                "the state of " + after
                                        + " is unknown: the watch is disconnected, or its mirror is stale");
                    }
                    return Optional.of(new CliException(
                            CliExitCode.FAILED,
                            "WAIT_TIMEOUT",
                            "healthy instances of " + after + ": " + count + " (expected: "
                                    + (drained ? "none" : "at least " + minHealthy) + ')'));
                }
                session.clock().sleep(TICK);
            }
        }
    }
}
