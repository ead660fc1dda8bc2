package io.serviceregistry.node.boot;

import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.section.FederationConfig;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.federation.FederationChange;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.federation.importer.AdoptionReport;
import io.serviceregistry.node.federation.importer.LinkContext;
import io.serviceregistry.node.federation.importer.MirrorFiles;
import io.serviceregistry.node.federation.importer.RemoteLinks;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.mirror.HomeMove;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.MirrorQuota;
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.Clock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the mirrors and their links follow the replicated settings of the remotes. It runs on the apply thread, so that a mirror exists as
 * soon as its remote does. The links and their threads are created only when they are first needed. Thread-safe and non-blocking.
 */
final class MirrorWiring implements ChangeSubscriber {
    /** The mirrors may use the heap size divided by this. */
    private static final int HEAP_DIVISOR = 4;

    private final NodeConfig config;
    private final String clusterId;
    private final NodeTls tls;
    private final Path directory;
    private final Supplier<CatalogView> localViews;
    private final NodeThreads threads;
    private final Clock clock;
    private final MirrorSet mirrors;

    /** True once there may be a mirror or a mirror file to delete. Confined to the deliveries of the subscription. */
    private boolean inUse;

    // Guarded by this.
    private @Nullable RemoteLinks links;
    private boolean closed;

    MirrorWiring(
            NodeConfig config,
            String clusterId,
            NodeTls tls,
            Path directory,
            Supplier<CatalogView> localViews,
            NodeThreads threads,
            Clock clock) {
        this.config = config;
        this.clusterId = clusterId;
        this.tls = tls;
        this.directory = directory;
        this.localViews = localViews;
        this.threads = threads;
        this.clock = clock;
        this.inUse = Files.exists(directory);
        this.mirrors = new MirrorSet(
                config.federation().staleAfter(),
                config.federation().maxLocalAgeMillis(),
                clock,
                remote -> links().check(remote));
    }

    MirrorSet mirrors() {
        return mirrors;
    }

    CompletableFuture<Optional<LinkFailure>> checkMove(HomeMove move) {
        return links().checkMove(move);
    }

    CompletableFuture<Optional<LinkFailure>> readAdopted(RemoteCluster remote, Consumer<AdoptionReport> onAdopted) {
        return links().readAdopted(remote, onAdopted);
    }

    @Override
    public boolean accepts(ChangeSet changes) {
        // Most change sets have only instance changes.
        return changes.events().size() > changes.changes().size()
                && !changes.events(FederationChange.class).isEmpty();
    }

    @Override
    public void onChanges(List<ChangeSet> changes, CatalogView view) {
        onReset(view);
    }

    @Override
    public void onReset(CatalogView view) {
        List<RemoteCluster> remotes = view.federation().remotes();
        mirrors.configure(remotes);
        inUse |= !mirrors.all().isEmpty();
        if (inUse) {
            links().configure(remotes, mirrors.all(), view.image().logIndex());
        }
    }

    /** Stops all imports. The future completes once the mirrors are saved. */
    synchronized CompletableFuture<Void> close() {
        closed = true;
        return links == null ? CompletableFuture.completedFuture(null) : links.close();
    }

    private synchronized RemoteLinks links() {
        if (links == null) {
            FederationConfig settings = config.federation();
            links = new RemoteLinks(
                    new LinkContext(
                            clusterId,
                            () -> localViews.get().bootstrapId(),
                            settings.staleAfter(),
                            tls,
                            threads.links(),
                            clock,
                            new SplittableRandom()),
                    new MirrorQuota(
                            settings.maxInstances(),
                            Math.min(settings.maxBytes(), Runtime.getRuntime().maxMemory() / HEAP_DIVISOR)),
                    new MirrorFiles(directory, threads.mirrorFiles(), clock));
            if (closed) {
                var unused = links.close();
            }
        }
        return links;
    }
}
