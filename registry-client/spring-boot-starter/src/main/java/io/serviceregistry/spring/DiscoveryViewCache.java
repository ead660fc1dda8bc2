package io.serviceregistry.spring;

import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ServicesQuery;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.federation.MirrorStatus;
import io.serviceregistry.client.federation.RemoteLinkStatus;
import io.serviceregistry.internal.ServiceName;
import io.serviceregistry.spring.ServiceRegistryProperties.DiscoveryProperties;
import io.serviceregistry.spring.internal.BalancedService;
import io.serviceregistry.spring.internal.CallAttempts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Caches a live view of each service that the application calls, opened on the first lookup.
 *
 * <p>The first lookup waits until the view is in sync or a timeout elapses. Later ones are served from memory, even while the registry is
 * unreachable. If a view has no data, the lookup fails, because an empty list would mean that the service has no instances.
 *
 * <p>Thread-safe. Only {@link #names} blocks.
 */
final class DiscoveryViewCache {

    /** The maximum number of views. An application calls a few dozen services; more are arbitrary names, such as from gateway paths. */
    private static final int MAX_VIEWS = 500;

    private final RegistryClient client;
    private final String namespace;
    private final @Nullable Path cacheDirectory;
    private volatile ServiceSources sources;
    private final Duration firstLookupTimeout;
    private final Map<String, DiscoveredService> byName = new LinkedHashMap<>(16, 0.75f, true); // guarded by itself
    private volatile List<String> names = List.of();

    DiscoveryViewCache(RegistryClient client, ServiceRegistryProperties properties) {
        this.client = client;
        this.namespace = properties.namespace();
        this.cacheDirectory = properties.discovery().cacheDirectory();
        this.firstLookupTimeout = properties.discovery().lookupTimeout();
        this.sources = ServiceSources.from(namespace, properties.discovery());
    }

    String namespace() {
        return namespace;
    }

    /** Returns the healthy instances of a service. The future fails if the view has no data. */
    CompletableFuture<List<ServiceInstance>> instances(String service, @Nullable CallAttempts call) {
        return serviceOf(service).instances(call);
    }

    Optional<BalancedService> findBalanced(String service) {
        synchronized (byName) {
            return Optional.ofNullable(byName.get(service)).map(DiscoveredService::balanced);
        }
    }

    /** Closes the views whose source has changed. The next lookup opens them again. */
    void refresh(DiscoveryProperties properties) {
        ServiceSources changed = ServiceSources.from(namespace, properties);
        synchronized (byName) {
            Map.copyOf(byName).forEach((name, service) -> {
                if (!changed.of(name).equals(sources.of(name))) {
                    byName.remove(name);
                    service.close();
                }
            });
            sources = changed;
        }
    }

    /**
     * Returns the names of all services in the namespace, or the last known names if the registry is unreachable. With failover, they
     * include the services of remote clusters, so that a gateway keeps its route to a service without local instances. If only some
     * clusters can be read, their names are added to the last known ones.
     */
    List<String> names() {
        List<RegistryException> failures = new ArrayList<>();
        ClusterChoice general = sources.general().cluster();
        List<String> clusters = general.isFailover() ? failoverSources(failures) : List.of(general.name());
        List<List<String>> results = clusters.stream()
                .flatMap(cluster -> tryRead(() -> namesIn(cluster), failures).stream())
                .toList();
        if (results.isEmpty()) {
            RegistryException failure = failures.get(0);
            if (names.isEmpty() || !(failure instanceof UnavailableException)) {
                throw failure;
            }
            return names;
        }
        SortedSet<String> all = new TreeSet<>(failures.isEmpty() ? List.of() : names);
        results.forEach(all::addAll);
        sources.servicesElsewhere().forEach(all::add);
        names = List.copyOf(all);
        return names;
    }

    private static Optional<List<String>> tryRead(Supplier<List<String>> read, List<RegistryException> failures) {
        try {
            return Optional.of(read.get());
        } catch (RegistryException e) {
            failures.add(e);
            return Optional.empty();
        }
    }

    private List<String> namesIn(String cluster) {
        ServicesQuery query = ServicesQuery.of(namespace).withRead(ReadOptions.local());
        return client.discovery(ClusterChoice.named(cluster))
                .allServices(query)
                .map(ServiceSummary::service)
                .toList();
    }

    /** Returns the clusters that a lookup with failover can choose. An empty name stands for the default cluster. */
    private List<String> failoverSources(List<RegistryException> failures) {
        List<RemoteLinkStatus> remotes;
        try {
            remotes = client.listRemotes().remotes();
        } catch (RegistryException e) {
            failures.add(e);
            // A second call to an unreachable registry would double the wait.
            return e instanceof UnavailableException ? List.of() : List.of("");
        }
        List<String> mirrored = remotes.stream()
                .filter(remote -> remote.mirrors().stream()
                        .anyMatch(mirror ->
                                mirror.namespace().equals(namespace) && mirror.state() != MirrorStatus.State.SYNCING))
                .map(remote -> remote.link().name())
                .toList();
        // If the namespace has a home, the default cluster is that home, which may be unreachable.
        boolean hasHome = remotes.stream()
                .anyMatch(remote -> remote.link().homeNamespaces().contains(namespace));
        return hasHome && !mirrored.isEmpty()
                ? mirrored
                : Stream.concat(Stream.of(""), mirrored.stream()).toList();
    }

    private DiscoveredService serviceOf(String name) {
        synchronized (byName) {
            DiscoveredService service = byName.computeIfAbsent(name, this::open);
            if (byName.size() > MAX_VIEWS) {
                Iterator<DiscoveredService> eldest = byName.values().iterator();
                eldest.next().close();
                eldest.remove();
            }
            return service;
        }
    }

    private DiscoveredService open(String name) {
        ServiceSources.Source source = sources.of(name);
        Function<String, ServiceView> openView = spelling -> {
            ServiceName parsed = ServiceName.parse(spelling);
            return client.discovery(source.cluster())
                    .view(new ViewQuery(
                            parsed.namespaceOr(source.namespace()),
                            parsed.service(),
                            source.selector(),
                            cacheDirectory,
                            List.of(),
                            source.passingOnly()));
        };
        return new DiscoveredService(name, openView, firstLookupTimeout);
    }
}
