package io.serviceregistry.node.federation.importer;

import io.netty.channel.EventLoopGroup;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.mirror.HomeMove;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.MirrorQuota;
import io.serviceregistry.node.mirror.NamespaceMirror;
import io.serviceregistry.node.net.listener.GrpcTransport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The links of a node to its remote clusters, with one importer for each mirror. Thread-safe and non-blocking: all work runs on the thread
 * of the links. The connections have an event loop of their own, so that no remote can delay clients or the other nodes.
 */
public final class RemoteLinks {
    private final LinkContext context;
    private final MirrorQuota quota;
    private final MirrorFiles files;

    // Confined to the thread of the links.
    private final Map<NamespaceMirror, NamespaceImporter> importers = new HashMap<>();
    private Map<String, RemoteLink> links = Map.of();
    private @Nullable EventLoopGroup loop;
    private boolean closed;

    public RemoteLinks(LinkContext context, MirrorQuota quota, MirrorFiles files) {
        this.context = context;
        this.quota = quota;
        this.files = files;
    }

    /**
     * Starts, reconfigures and stops importers so that they match the replicated settings.
     *
     * @param mirrors the mirrors of these remotes
     * @param logIndex the index of the local log at which the state has these remotes
     */
    public void configure(List<RemoteCluster> remotes, List<NamespaceMirror> mirrors, long logIndex) {
        context.execute(() -> {
            if (!closed) {
                files.retainOnly(mirrors, logIndex);
                updateLinks(remotes);
                updateImporters(mirrors);
            }
        });
    }

    /** See {@code MirrorSet.check}. */
    public CompletableFuture<Optional<LinkFailure>> check(RemoteCluster remote) {
        return run(check -> check.checkSettings(remote));
    }

    /** Like {@link #check}, but returns the reason why the old home may still accept a namespace that moves. */
    public CompletableFuture<Optional<LinkFailure>> checkMove(HomeMove move) {
        return run(check -> check.checkMove(move));
    }

    /** Passes the namespaces that a remote has taken over to {@code onAdopted}, or returns the reason why they cannot be read. */
    public CompletableFuture<Optional<LinkFailure>> readAdopted(
            RemoteCluster remote, Consumer<AdoptionReport> onAdopted) {
        return run(check -> check.readAdopted(remote, onAdopted));
    }

    /** Stops all imports. The future completes once the mirrors are saved. */
    public CompletableFuture<Void> close() {
        CompletableFuture<Void> saved = new CompletableFuture<>();
        context.execute(() -> {
            closed = true;
            updateImporters(List.of());
            files.flush(saved);
            if (loop != null) {
                // The quiet period lets the channels close their connections first.
                var unused = loop.shutdownGracefully(200, 2_000, TimeUnit.MILLISECONDS);
            }
        });
        return saved;
    }

    private CompletableFuture<Optional<LinkFailure>> run(
            Function<LinkCheck, CompletableFuture<Optional<LinkFailure>>> test) {
        CompletableFuture<Optional<LinkFailure>> result = new CompletableFuture<>();
        context.execute(() -> {
            if (!closed) {
                var unused = test.apply(new LinkCheck(context, loop())).thenAccept(result::complete);
            }
        });
        return result.completeOnTimeout(
                Optional.of(new LinkFailure(
                        LinkFailure.Kind.UNREACHABLE,
                        "the check did not finish, because this node is busy or stopping")),
                2 * RemoteConnection.READ_TIMEOUT.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private void updateLinks(List<RemoteCluster> remotes) {
        Map<String, RemoteLink> next = new HashMap<>();
        for (RemoteCluster remote : remotes) {
            if (!remote.namespaces().isEmpty()) {
                RemoteLink link = links.get(remote.name());
                next.put(
                        remote.name(),
                        link != null && link.isEquivalentTo(remote) ? link : new RemoteLink(remote, context, loop()));
            }
        }
        links = next;
    }

    private void updateImporters(List<NamespaceMirror> mirrors) {
        for (NamespaceMirror mirror : List.copyOf(importers.keySet())) {
            if (!mirrors.contains(mirror)) {
                Objects.requireNonNull(importers.remove(mirror)).stop();
            }
        }
        for (NamespaceMirror mirror : mirrors) {
            RemoteLink link = Objects.requireNonNull(links.get(mirror.remoteName()));
            NamespaceImporter importer = importers.get(mirror);
            if (importer == null) {
                importer = new NamespaceImporter(mirror, link, context, quota, files);
                importers.put(mirror, importer);
                importer.start();
            } else {
                importer.use(link);
            }
        }
    }

    private EventLoopGroup loop() {
        if (loop == null) {
            loop = GrpcTransport.loops("link-io", 1);
        }
        return loop;
    }
}
