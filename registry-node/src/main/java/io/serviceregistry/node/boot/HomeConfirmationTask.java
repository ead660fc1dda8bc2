package io.serviceregistry.node.boot;

import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.replication.write.LeaderTask;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Leader task that queries each remote of a restored cluster for the namespaces that it has taken over, until it responds. */
final class HomeConfirmationTask implements LeaderTask {
    private static final Logger LOG = LoggerFactory.getLogger(HomeConfirmationTask.class);

    /** Time between two rounds of queries. It is as long as the timeouts of a query, so that queries do not accumulate. */
    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();

    private final MirrorWiring links;
    private final ClusterTopology cluster;
    private final Clock clock;
    private final Map<String, LinkFailure.Kind> failures = new ConcurrentHashMap<>();
    private final Queue<Command> responses = new ConcurrentLinkedQueue<>();
    private long nextRoundNanos;

    HomeConfirmationTask(MirrorWiring links, ClusterTopology cluster, Clock clock) {
        this.cluster = cluster;
        this.links = links;
        this.clock = clock;
    }

    /** Returns why the last query of each remote by this node failed. Thread-safe. */
    Map<String, LinkFailure.Kind> failures() {
        return Map.copyOf(failures);
    }

    @Override
    public void beginTerm(long term, Supplier<CatalogView> current) {
        responses.clear();
        failures.clear();
        nextRoundNanos = clock.monotonicNanos();
    }

    @Override
    public List<Command> dueCommands(CatalogView view, long timeMillis) {
        if (view.locks().fence().unconfirmedRemotes().isEmpty()) {
            return List.of();
        }
        if (clock.monotonicNanos() - nextRoundNanos >= 0) {
            nextRoundNanos = clock.monotonicNanos() + RETRY_NANOS;
            view.locks()
                    .fence()
                    .unconfirmedRemotes()
                    .forEach(name -> view.federation().find(name).ifPresent(remote -> query(remote, view)));
        }
        Command response = responses.poll();
        return response == null ? List.of() : List.of(response);
    }

    private void query(RemoteCluster remote, CatalogView view) {
        List<String> own = cluster.members().stream()
                .map(member -> member.addresses().text(PortType.GRPC))
                .toList();
        List<RemoteCluster> remotes = view.federation().remotes();
        var unused = links.readAdopted(remote, report -> responses.add(report.toCommand(remote.name(), own, remotes)))
                .thenAccept(result -> result.ifPresent(failure -> {
                    failures.put(remote.name(), failure.kind());
                    LOG.warn("Locks and key writes stay suspended, because {} cannot be queried: {}", remote, failure);
                }));
    }
}
