package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.json.WatchEventJson;
import io.serviceregistry.cli.template.Debouncer;
import io.serviceregistry.cli.template.ShellCommand;
import io.serviceregistry.client.ClusterResult;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.WatchedInstances;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Runs the command of {@code watch --exec} on the calling thread, always with the newest instances. Runs therefore never overlap, and the
 * changes during one run cause one more. Not thread-safe.
 */
final class WatchHandler {
    /** The options {@code --exec} and {@code --exec-timeout}. The latter requires the former. */
    static final class Options {
        @Option(
                names = "--exec",
                required = true,
                paramLabel = "COMMAND",
                description =
                        "Instead of printing, run this shell command at startup and after changes, with the current"
                                + " instances as JSON on its standard input. Retried every 5s if it fails.")
        private String command = "";

        @Option(
                names = "--exec-timeout",
                paramLabel = "DURATION",
                description = "Time after which the command is killed. Default: 30s.")
        private Duration timeout = Duration.ofSeconds(30);
    }

    /** The part of an instance whose change runs the command. A resync also delivers new renewal counts, which are no change. */
    private record Entry(InstanceSpec spec, long leaseId, EffectiveStatus status, boolean healthy) {}

    private record State(String cluster, boolean stale, List<Entry> instances) {}

    private final CliInvocationContext session;
    private final ShellCommand command;
    private final boolean federated;
    private final Debouncer<State> retries = new Debouncer<>(Duration.ZERO);
    private WatchedInstances seen = WatchedInstances.NONE;
    private List<Entry> entries = List.of();
    private @Nullable State handled;

    WatchHandler(CliInvocationContext session, Options options, boolean federated) {
        if (options.command.isBlank()) {
            throw new IllegalArgumentException("--exec: empty (expected: a shell command)");
        }
        this.session = session;
        this.command = new ShellCommand("exec", options.command, options.timeout, session.locale());
        this.federated = federated;
    }

    /** Runs the command once, and throws if it fails. */
    void run(InstanceWatch watch) {
        run(watch, watch.currentInCluster());
    }

    /** Runs the command if the instances have changed since its last success, or if the retry of a failure is due. */
    @SuppressWarnings("ReferenceEquality") // a watch returns the same object until it receives a message
    void runIfDue(InstanceWatch watch) {
        ClusterResult<WatchedInstances> current = watch.currentInCluster();
        if (current.value() != seen) {
            seen = current.value();
            entries = seen.instances().values().stream()
                    .map(each -> new Entry(each.spec(), each.leaseId(), each.status(), each.healthy()))
                    .toList();
        }
        State state = new State(current.cluster(), current.stale(), entries);
        if (!retries.isDue(state, session.clock().monotonicNanos()) || state.equals(handled)) {
            return;
        }
        try {
            run(watch, current);
            handled = state;
        } catch (CliException failure) {
            handled = null; // it may have acted on this state before it failed
            session.terminal().notice("registryctl: " + failure.getMessage() + "; trying again");
            retries.retry(session.clock().monotonicNanos());
        }
    }

    private void run(InstanceWatch watch, ClusterResult<WatchedInstances> current) {
        var line = federated
                ? WatchEventJson.syncedInCluster(current.value(), current.cluster(), watch.age(), current.stale())
                : WatchEventJson.synced(current.value());
        command.runWithInput(TerminalEscaper.json(line.withObjectProperty("synced")) + '\n');
    }
}
