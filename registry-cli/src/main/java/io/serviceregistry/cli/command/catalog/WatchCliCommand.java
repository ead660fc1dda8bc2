package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.WatchStatusMessages;
import io.serviceregistry.cli.command.option.ClusterChoiceOptions;
import io.serviceregistry.cli.command.option.InstanceFilterOption;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.command.option.SelectorOption;
import io.serviceregistry.cli.output.Terminal;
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
import io.serviceregistry.internal.ServiceName;
import java.io.IOException;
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
            "Prints the current instances, then every change with its reason, until interrupted or the reader of its"
                    + " output exits. If a node fails, the watch resumes on another node."
        })
public final class WatchCliCommand extends CliCommand {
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

    @ArgGroup(exclusive = false)
    private WatchHandler.@Nullable Options exec;

    @Override
    protected void execute() throws IOException, InterruptedException {
        ClusterChoice choice = cluster.value();
        if (choice.isFailover() && services.size() != 1) {
            throw new IllegalArgumentException("--failover needs exactly one SERVICE");
        }
        WatchQuery query = WatchQuery.of(services.toArray(String[]::new))
                .inNamespace(namespace.value())
                .withFilter(filter == null ? InstanceFilter.HEALTHY : filter.value())
                .withSelector(selector.value());
        boolean federated = !choice.equals(ClusterChoice.DEFAULT);
        WatchHandler handler = exec == null ? null : new WatchHandler(session, exec, federated);
        Terminal.Reader reader = session.terminal().reader();
        StateListener listener = handler == null ? new PrintingListener(federated) : new StateListener();
        try (RegistryClient client = session.connectLongLived();
                InstanceWatch watch = client.discovery(choice).watch(query, listener)) {
            listener.watch.complete(watch);
            watch.awaitSynced(session.options().timeout());
            listener.synced.join();
            WatchStatusMessages.noticeMissing(session, watch);
            if (once && handler != null) {
                handler.run(watch);
            }
            while (!once && !listener.finalState.isDone() && reader.isPresent()) {
                if (handler != null) {
                    handler.runIfDue(watch);
                }
                listener.printStalenessIfChanged();
                session.clock().sleep(Terminal.Reader.CHECK_INTERVAL);
            }
            WatchStatusMessages.throwIfRejected(listener.finalState.getNow(watch.state()));
        }
    }

    /** Prints the connection state of the watch to standard error. */
    private class StateListener implements WatchListener {
        final CompletableFuture<WatchState> finalState = new CompletableFuture<>();
        final CompletableFuture<Void> synced = new CompletableFuture<>();
        final CompletableFuture<InstanceWatch> watch = new CompletableFuture<>();
        private final WatchStatusMessages messages = new WatchStatusMessages(session.clock());

        /** Reports a mirror that has become stale or fresh, for which a watch has no event. */
        void printStalenessIfChanged() {}

        @Override
        public void synced(WatchedInstances previous, WatchedInstances current) {
            synced.complete(null);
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

    private boolean isEverywhere() {
        return namespace.value().equals(ServiceName.ALL_NAMESPACES);
    }

    /** Also prints instances and changes to standard output. */
    private final class PrintingListener extends StateListener {
        private final boolean federated;
        private String selectedCluster = "";
        private String printedCluster = "";
        private boolean printedStale;

        PrintingListener(boolean federated) {
            this.federated = federated;
        }

        @Override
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
                    session.terminal().print(WatchEventFormatter.synced(current, session.style(), isEverywhere()));
                });
            } else if (session.isJson()) {
                session.terminal().print(TerminalEscaper.json(WatchEventJson.synced(current)));
            } else {
                session.terminal().print(WatchEventFormatter.synced(current, session.style(), isEverywhere()));
            }
            super.synced(previous, current);
        }

        @Override
        public void changed(InstanceChanges changes, WatchedInstances current) {
            if (session.isJson()) {
                WatchEventJson.changes(changes, current)
                        .forEach(line -> session.terminal().print(TerminalEscaper.json(line)));
            } else {
                session.terminal()
                        .print(WatchEventFormatter.changes(changes, current, session.style(), isEverywhere()));
            }
        }
    }
}
