package io.serviceregistry.cli.command;

import io.serviceregistry.cli.output.Printable;
import io.serviceregistry.cli.output.WatchJson;
import io.serviceregistry.cli.output.WatchText;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.WatchedInstances;
import java.util.List;
import java.util.concurrent.Callable;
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
final class Watch implements Callable<Integer> {
    private final Session session;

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

    @Option(names = "--once", description = "Print the current instances and exit.")
    private boolean once;

    Watch(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        WatchQuery query = WatchQuery.of(services.toArray(String[]::new))
                .inNamespace(namespace.value())
                .withFilter(filter == null ? InstanceFilter.HEALTHY : filter.value())
                .withSelector(selector.value());
        Narrator narrator = new Narrator();
        try (RegistryClient client = session.connectForLong();
                InstanceWatch watch = client.watch(query, narrator)) {
            watch.awaitSynced(session.options().timeout());
            WatchState last =
                    once ? narrator.printed.thenApply(done -> watch.state()).join() : narrator.ended.join();
            if (last instanceof WatchState.Rejected rejected) {
                throw rejected.cause();
            }
            if (last.refusal().isPresent()) {
                throw last.refusal().get();
            }
        }
        return 0;
    }

    /** Prints instances and changes to standard output, and the connection state of the watch to standard error. */
    private final class Narrator implements WatchListener {
        private final CompletableFuture<WatchState> ended = new CompletableFuture<>();
        private final CompletableFuture<Void> printed = new CompletableFuture<>();
        private final WatchCondition condition = new WatchCondition(session.clock());

        @Override
        public void synced(WatchedInstances previous, WatchedInstances current) {
            if (session.isJson()) {
                session.terminal().answer(Printable.json(WatchJson.synced(current)));
            } else {
                session.terminal()
                        .answer(WatchText.synced(current, session.terminal().style()));
            }
            printed.complete(null);
        }

        @Override
        public void changed(InstanceChanges changes, WatchedInstances current) {
            if (session.isJson()) {
                WatchJson.changes(changes).forEach(line -> session.terminal().answer(Printable.json(line)));
            } else {
                session.terminal()
                        .answer(WatchText.changes(changes, session.terminal().style()));
            }
        }

        @Override
        public void stateChanged(WatchState previous, WatchState current) {
            if (current.refusal().isPresent()) {
                ended.complete(current);
                return;
            }
            condition.line(current).ifPresent(line -> session.terminal().notice("registryctl: " + line));
            if (current.isFinal()) {
                ended.complete(current);
            }
        }
    }
}
