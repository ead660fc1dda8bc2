package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.WatchStatusMessages;
import io.serviceregistry.cli.command.option.ClusterChoiceOptions;
import io.serviceregistry.cli.command.option.InstanceFilterOption;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.command.option.SelectorOption;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.json.WatchEventJson;
import io.serviceregistry.cli.output.text.WatchEventFormatter;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.WatchedInstances;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code watch} command, which prints the instances of services and then every change, until it is interrupted. */
@Command(
        name = "watch",
        description = {
            "Watch services for changes.",
            "Prints the current instances, then every change with its reason, until interrupted. If a"
                    + " node fails, the watch resumes on another node."
        })
public final class WatchCliCommand extends CliCommand {
    /** Interval at which the staleness of a mirror is polled. Polling sends no request. */
    private static final Duration STALENESS_INTERVAL = Duration.ofMillis(200);

    @Parameters(
            arity = "0..*",
            paramLabel = "SERVICE",
            description = "Services to watch, at most 100. Default: all services in the namespace.")
    private List<String> services = List.of();

    @ArgGroup
    private @Nullable InstanceFilterOption filter;

    @Mixin
    private SelectorOption selector = new SelectorOption();

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private ClusterChoiceOptions cluster = new ClusterChoiceOptions();

    @Option(names = "--once", description = "Print the current instances and exit.")
    private boolean once;

    @Override
    protected void execute() throws InterruptedException {
        ClusterChoice choice = cluster.value();
        if (choice.isFailover() && services.size() != 1) {
            throw new IllegalArgumentException("--failover needs exactly one SERVICE");
        }
        WatchQuery query = WatchQuery.of(services.toArray(String[]::new))
                .inNamespace(namespace.value())
                .withFilter(filter == null ? InstanceFilter.HEALTHY : filter.value())
                .withSelector(selector.value());
        PrintingListener listener = new PrintingListener(!choice.equals(ClusterChoice.DEFAULT));
        try (RegistryClient client = session.connectLongLived();
                InstanceWatch watch = client.discovery(choice).watch(query, listener)) {
            listener.watch.complete(watch);
            watch.awaitSynced(session.options().timeout());
            while (listener.federated && !once && !listener.finalState.isDone()) {
                listener.printStalenessIfChanged();
                session.clock().sleep(STALENESS_INTERVAL);
            }
            WatchState last =
                    once ? listener.printed.thenApply(done -> watch.state()).join() : listener.finalState.join();
            if (last instanceof WatchState.Rejected rejected) {
                throw rejected.cause();
            }
            if (last.refusal().isPresent()) {
                throw last.refusal().get();
            }
        }
    }

    /** Prints instances and changes to standard output, and the connection state of the watch to standard error. */
    private final class PrintingListener implements WatchListener {
        private final CompletableFuture<WatchState> finalState = new CompletableFuture<>();
        private final CompletableFuture<Void> printed = new CompletableFuture<>();
        private final WatchStatusMessages messages = new WatchStatusMessages(session.clock());
        private final CompletableFuture<InstanceWatch> watch = new CompletableFuture<>();
        private final boolean federated;
        private String selectedCluster = "";
        private String printedCluster = "";
        private boolean printedStale;

        PrintingListener(boolean federated) {
            this.federated = federated;
        }

        /** Reports a mirror that has become stale or fresh, for which a watch has no event. */
        synchronized void printStalenessIfChanged() {
            InstanceWatch open = watch.join();
            if (open.isStale() != printedStale
                    && open.currentInCluster().cluster().equals(printedCluster)) {
                printedStale = !printedStale;
                session.print(
                        WatchEventJson.mirror(printedCluster, open.age(), printedStale),
                        WatchEventFormatter.cluster(printedCluster, open.age(), printedStale));
            }
        }

        @Override
        public synchronized void clusterSelected(String cluster) {
            selectedCluster = cluster;
        }

        @Override
        public synchronized void synced(WatchedInstances previous, WatchedInstances current) {
            if (federated) {
                InstanceWatch open = watch.join();
                printedCluster = selectedCluster;
                printedStale = open.isStale();
                session.print(WatchEventJson.syncedInCluster(current, printedCluster, open.age(), printedStale), () -> {
                    session.terminal().print(WatchEventFormatter.cluster(printedCluster, open.age(), printedStale));
                    session.terminal().print(WatchEventFormatter.synced(current, session.style()));
                });
            } else if (session.isJson()) {
                session.terminal().print(TerminalEscaper.json(WatchEventJson.synced(current)));
            } else {
                session.terminal().print(WatchEventFormatter.synced(current, session.style()));
            }
            printed.complete(null);
        }

        @Override
        public void changed(InstanceChanges changes, WatchedInstances current) {
            if (session.isJson()) {
                WatchEventJson.changes(changes)
                        .forEach(line -> session.terminal().print(TerminalEscaper.json(line)));
            } else {
                session.terminal().print(WatchEventFormatter.changes(changes, session.style()));
            }
        }

        @Override
        public void stateChanged(WatchState previous, WatchState current) {
            if (current.refusal().isPresent()) {
                finalState.complete(current);
                return;
            }
            messages.line(current).ifPresent(line -> session.terminal().notice("registryctl: " + line));
            if (current.isFinal()) {
                finalState.complete(current);
            }
        }
    }
}
