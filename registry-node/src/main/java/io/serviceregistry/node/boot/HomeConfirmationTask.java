package io.serviceregistry.node.boot;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.federation.ConfirmHomes;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.write.LeaderTask;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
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
    private final Clock clock;
    private final Queue<Command> responses = new ConcurrentLinkedQueue<>();
    private long nextRoundNanos;

    HomeConfirmationTask(MirrorWiring links, Clock clock) {
        this.links = links;
        this.clock = clock;
    }

    @Override
    public void beginTerm(long term, Supplier<CatalogView> current) {
        responses.clear();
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
                    .forEach(name -> view.federation().find(name).ifPresent(this::query));
        }
        Command response = responses.poll();
        return response == null ? List.of() : List.of(response);
    }

    private void query(RemoteCluster remote) {
        var unused = links.readAdopted(
                        remote,
                        adopted -> responses.add(new ConfirmHomes(
                                remote.name(),
                                adopted.stream()
                                        .limit(FederationImage.MAX_ADOPTED)
                                        .toList())))
                .thenAccept(result -> result.ifPresent(failure -> LOG.warn(
                        "Locks stay suspended after the restore, because {} cannot be queried: {}", remote, failure)));
    }
}
