package io.serviceregistry.node.protocol.eureka;

import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.api.view.FederatedCatalog;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.PerClusterState;
import io.serviceregistry.node.protocol.eureka.model.EurekaRegion;
import io.serviceregistry.node.protocol.http.StalenessHeader;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the catalogs for a Eureka fetch: the local region, and the mirrors of the remote regions that the client lists. Thread-safe. */
final class EurekaRegions {
    /** The catalog of one cluster. {@code tracker} is null for the local one. */
    private record Cluster(
            CatalogReadSource source, @Nullable EurekaMirrorTracker tracker) {}

    /**
     * The views for one fetch.
     *
     * @param views the local region, and then the remote regions that are available
     * @param statuses the state of each mirror that the fetch needs, for a response header
     */
    record Views(List<EurekaRegionView> views, List<String> statuses) {
        HttpResponse addHeadersTo(HttpResponse response) {
            HttpResponse withAge =
                    StalenessHeader.addTo(response, views.get(0).view().from());
            return statuses.isEmpty()
                    ? withAge
                    : withAge.mapHeaders(headers ->
                            headers.withMutations(more -> more.set("x-registry-regions", String.join(", ", statuses))));
        }
    }

    private final String namespace;
    private final FederatedCatalog federation;
    private final PerClusterState<Cluster> clusters;

    EurekaRegions(EurekaContext context) {
        CatalogReadSource local = context.operations().discovery().catalog();
        this.namespace = context.namespace();
        this.federation = context.operations().federation();
        this.clusters =
                new PerClusterState<>(federation, namespace, local, new Cluster(local, null), (remote, mirror) -> {
                    EurekaMirrorTracker tracker = new EurekaMirrorTracker(context.clock());
                    var unused = mirror.subscribe(tracker, Runnable::run);
                    return new Cluster(mirror, tracker);
                });
    }

    /**
     * Reads the local region and the remote regions in a comma-separated list. Like a Eureka server, skips unknown
     * ones. A mirror that is not synchronized is skipped too, so that the client still gets the other regions.
     */
    CompletableFuture<Views> read(ApiCaller caller, String regions) {
        CompletableFuture<Views> result = readCluster(caller, "").thenApply(local -> {
            AuthorizedReadView from = local.view().from();
            return new Views(List.of(local), from.origin().isLocal() ? List.of() : List.of(status(from)));
        });
        for (String remote : regions.isEmpty() ? List.<String>of() : select(federation.remotes(namespace), regions)) {
            result = result.thenCompose(views -> addRemote(views, caller, remote));
        }
        return result;
    }

    /**
     * Returns the remotes that a comma-separated list names. The client's text never becomes the name of a region, which is part of every
     * instance and cache key. The case must match, because the Netflix client treats the instances of a region with another spelling as local.
     */
    static List<String> select(List<String> remotes, String regions) {
        List<String> requested =
                Stream.of(regions.split(",", -1)).map(String::strip).toList();
        return remotes.stream().filter(requested::contains).toList();
    }

    private CompletableFuture<Views> addRemote(Views before, ApiCaller caller, String remote) {
        return CompletableFuture.completedFuture(remote)
                .thenCompose(any -> readCluster(caller, remote))
                .thenApply(view -> new Views(
                        plus(before.views(), view),
                        plus(before.statuses(), status(view.view().from()))))
                .exceptionallyCompose(failure -> ApiErrors.cause(failure) instanceof NotServingException
                                || ApiErrors.cause(failure) instanceof ClusterNotMirroredException
                        ? CompletableFuture.completedFuture(
                                new Views(before.views(), plus(before.statuses(), remote + ";unavailable")))
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<EurekaRegionView> readCluster(ApiCaller caller, String name) {
        Cluster cluster = clusters.get(name);
        EurekaMirrorTracker tracker = cluster.tracker();
        long generation = tracker == null ? 0 : tracker.generation();
        return cluster.source()
                .namespace(caller, namespace, ReadConsistencyParameters.LOCAL)
                .thenApply(view -> tracker == null
                        ? EurekaRegionView.local(view)
                        : new EurekaRegionView(
                                new EurekaRegion(name, generation),
                                view,
                                tracker.sinceMillis(
                                        generation, view.from().state().timeMillis())));
    }

    private static String status(AuthorizedReadView from) {
        String age =
                from.isAgeUnknown() ? "unknown" : Long.toString(from.ageMillis().orElse(0));
        return from.origin().remoteName() + ";age-millis=" + age + ";stale="
                + from.origin().stale();
    }

    private static <T> List<T> plus(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }
}
