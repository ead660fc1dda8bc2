package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.api.operation.AuthorizedCatalogReader;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.view.NamespaceClusters;
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.mirror.MirrorView;
import io.serviceregistry.node.mirror.NamespaceMirror;
import io.serviceregistry.node.watch.WatchHub;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The catalog sources of this node's mirrors. Each exists as long as its mirror, and retains changes for watches that resume. Thread-safe. */
final class MirrorSources {
    /** The properties of a mirror that determine its place in the failover order. */
    private record Rank(MirrorCatalogSource source, Optional<Boolean> stale) {}

    private final AuthorizedCatalogReader reads;
    private final WatchHub localHub;
    private final FederatedWatchIndex watches;

    private volatile List<MirrorCatalogSource> all = List.of();
    private volatile Map<String, List<MirrorCatalogSource>> byNamespace = Map.of();
    private List<Rank> ranks = List.of();

    MirrorSources(AuthorizedCatalogReader reads, WatchHub localHub, FederatedWatchIndex watches) {
        this.reads = reads;
        this.localHub = localHub;
        this.watches = watches;
    }

    List<MirrorCatalogSource> all() {
        return all;
    }

    /** Returns the sources of a namespace, in failover order. */
    List<MirrorCatalogSource> of(String namespace) {
        return byNamespace.getOrDefault(namespace, List.of());
    }

    Optional<MirrorCatalogSource> find(String remoteName, String namespace) {
        for (MirrorCatalogSource source : of(namespace)) {
            if (source.remoteName().equals(remoteName)) {
                return Optional.of(source);
            }
        }
        return Optional.empty();
    }

    NamespaceClusters clusters(String namespace) {
        return new NamespaceClusters(reads.admission().view().federation(), namespace);
    }

    /**
     * Returns the candidates for failover that have content.
     *
     * @throws RuntimeException if there is none: the error of the home's mirror, or the error that refers the caller to the home
     */
    <T> List<T> candidates(
            AdmittedRequest ticket, String namespace, T local, Function<MirrorCatalogSource, Optional<T>> content) {
        List<T> found = new ArrayList<>();
        NamespaceClusters clusters = clusters(namespace);
        for (String name : clusters.candidates(of(namespace).stream().map(MirrorCatalogSource::remoteName))) {
            (name.isEmpty() ? Optional.of(local) : find(name, namespace).flatMap(content)).ifPresent(found::add);
        }
        if (found.isEmpty()) {
            MirrorCatalogSource mirror = find(clusters.home(), namespace).orElse(null);
            if (mirror != null) {
                throw mirror.unavailable();
            }
            ticket.checkingHomes().require(reads.admission().view());
            throw clusters.notMirrored(clusters.home());
        }
        return found;
    }

    /** Returns the error for a mirror that does not exist. */
    ClusterNotMirroredException notMirrored(String remoteName, String namespace) {
        return clusters(namespace).notMirrored(remoteName);
    }

    /** Adds and removes sources to match the current mirrors, and has the watches check their choice if the failover order has changed. */
    synchronized void update(MirrorSet mirrors) {
        Map<NamespaceMirror, MirrorCatalogSource> unused = new LinkedHashMap<>();
        all.forEach(source -> unused.put(source.mirror(), source));
        List<MirrorCatalogSource> next = new ArrayList<>();
        for (NamespaceMirror mirror : mirrors.all()) {
            next.add(Objects.requireNonNullElseGet(unused.remove(mirror), () -> create(mirror)));
        }
        all = List.copyOf(next);
        byNamespace = next.stream()
                .collect(Collectors.groupingBy(source -> source.mirror().namespace()));
        unused.values().forEach(MirrorCatalogSource::notifyListeners);
        List<Rank> before = ranks;
        ranks = next.stream()
                .map(source -> new Rank(source, source.mirror().current().map(MirrorView::stale)))
                .toList();
        if (!ranks.equals(before)) {
            watches.recheckAll();
        }
    }

    private MirrorCatalogSource create(NamespaceMirror mirror) {
        MirrorHistory history = new MirrorHistory(mirror, localHub, () -> all.size(), watches);
        mirror.feed().subscribe(history, Runnable::run).reset();
        return new MirrorCatalogSource(
                mirror, history, reads, () -> notMirrored(mirror.remoteName(), mirror.namespace()));
    }
}
