package io.serviceregistry.spring;

import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ServicesQuery;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.balance.PanicRule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * The services that the application calls, each followed by a live view from the first call on.
 *
 * <p>The first answer waits until the view is up to date, up to a timeout; all others come from memory. While the registry
 * is away they go on with what is known. When nothing is known, they fail and say so: an empty list would mean that there is nobody.
 *
 * <p>Thread-safe. Nothing blocks but {@link #names}.
 */
final class FollowedServices {

    /** An application calls a few dozen; more are names that somebody makes up, as in the path of a gateway. */
    private static final int MAX_FOLLOWED = 500;

    private final RegistryClient client;
    private final String namespace;
    private final @Nullable Path cacheDirectory;
    private final Duration firstLookupTimeout;
    private final Map<String, Followed> byName = new LinkedHashMap<>(16, 0.75f, true); // guarded by itself
    private volatile List<String> names = List.of();

    /** A view, and when it may be asked. */
    private record Followed(ServiceView view, CompletableFuture<?> begun) {}

    FollowedServices(RegistryClient client, ServiceRegistryProperties properties, Duration firstLookupTimeout) {
        this.client = client;
        this.namespace = properties.namespace();
        this.cacheDirectory = properties.discovery().cacheDirectory();
        this.firstLookupTimeout = firstLookupTimeout;
    }

    String namespace() {
        return namespace;
    }

    /** The healthy instances of a service. */
    CompletableFuture<List<ServiceInstance>> instances(String service) {
        Followed followed = follow(service);
        return followed.begun().thenApply(unused -> known(followed.view()));
    }

    /** All services. As they were when the registry last answered, if it is away. */
    List<String> names() {
        try {
            ServicesQuery query = ServicesQuery.of(namespace).withRead(ReadOptions.local());
            names = client.allServices(query).map(ServiceSummary::service).toList();
        } catch (UnavailableException e) {
            if (names.isEmpty()) {
                throw e;
            }
        }
        return names;
    }

    private Followed follow(String service) {
        synchronized (byName) {
            Followed followed = byName.computeIfAbsent(service, this::begin);
            if (byName.size() > MAX_FOLLOWED) {
                Iterator<Followed> longestUnasked = byName.values().iterator();
                longestUnasked.next().view().close();
                longestUnasked.remove();
            }
            return followed;
        }
    }

    private Followed begin(String service) {
        ServiceView view = client.view(new ViewQuery(namespace, service, "", cacheDirectory, List.of()));
        CompletableFuture<?> begun = view.synced()
                .handle((snapshot, failure) -> view) // a failure is told by each answer
                .completeOnTimeout(view, firstLookupTimeout.toMillis(), TimeUnit.MILLISECONDS);
        return new Followed(view, begun);
    }

    private static List<ServiceInstance> known(ServiceView view) {
        ServiceSnapshot snapshot = view.current();
        if (snapshot.source() == ServiceSnapshot.Source.NONE) {
            throw new IllegalStateException(
                    "The instances of " + view.query().service() + " are not known: " + why(view));
        }
        return toCall(snapshot);
    }

    /** Spring's balancers know nothing of holds: they get whom the client's own would call. */
    static List<ServiceInstance> toCall(ServiceSnapshot snapshot) {
        return PanicRule.never().select(snapshot.healthy()).instances().stream()
                .flatMap(instance -> FoundInstance.of(instance).stream())
                .toList();
    }

    private static String why(ServiceView view) {
        WatchState state = view.state();
        if (state instanceof WatchState.Rejected rejected) {
            return String.valueOf(rejected.cause().getMessage());
        }
        if (state.refusal().isPresent()) {
            return String.valueOf(state.refusal().get().getMessage());
        }
        return state instanceof WatchState.Connecting connecting && connecting.cause() != null
                ? "no answer of the registry yet: " + connecting.cause().getMessage()
                : "no answer of the registry yet";
    }
}
