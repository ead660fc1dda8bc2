package io.serviceregistry.cli.agent.api;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.output.json.InstanceJson;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewChange;
import io.serviceregistry.client.ViewListener;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Serves the agent's discovery requests from cached service views. The first request for a service opens one watch, which all later
 * requests share. Confined to the API's event loop.
 */
final class ServiceViewCache {
    /** Maximum number of cached views. Equals the connection limit, so a view without a waiting request can always be evicted (LRU). */
    private static final int MAX_VIEWS = AgentListener.MAX_CONNECTIONS;

    private static final Set<ErrorReason> NOT_LINKED =
            Set.of(ErrorReason.UNKNOWN_CLUSTER, ErrorReason.NAMESPACE_NOT_MIRRORED);

    private final RegistryClient client;
    private final ScheduledExecutorService eventLoop;
    private final Map<ViewKey, CachedView> views = new LinkedHashMap<>(16, 0.75f, true);

    private record ViewKey(ViewQuery query, ClusterChoice cluster) {}

    ServiceViewCache(RegistryClient client, ScheduledExecutorService eventLoop) {
        this.client = client;
        this.eventLoop = eventLoop;
    }

    /** Long-polls a service: completes when the view has a revision other than {@code after}, or after {@code wait}. May be cancelled. */
    CompletableFuture<AgentResponse> discover(ViewQuery query, ClusterChoice cluster, String after, Duration wait) {
        CachedView cached = viewOf(new ViewKey(query, cluster));
        if (cached.hasChanged(after)) {
            return cached.buildResponse().asFuture();
        }
        CompletableFuture<AgentResponse> answer = new CompletableFuture<>();
        Future<?> timer = eventLoop.schedule(
                () -> answer.complete(cached.buildResponse()), wait.toMillis(), TimeUnit.MILLISECONDS);
        cached.waiting.put(answer, after);
        var unused = answer.whenComplete((given, cancelled) -> {
            timer.cancel(false);
            cached.waiting.remove(answer);
        });
        return answer;
    }

    private CachedView viewOf(ViewKey key) {
        if (views.size() >= MAX_VIEWS && !views.containsKey(key)) {
            views.values().stream()
                    .filter(each -> each.waiting.isEmpty())
                    .findFirst()
                    .ifPresent(oldest -> {
                        views.remove(oldest.key);
                        oldest.view.close();
                    });
        }
        return views.computeIfAbsent(key, absent -> {
            CachedView cached =
                    new CachedView(key, client.discovery(key.cluster()).view(key.query()));
            cached.view.addListener(cached, eventLoop);
            return cached;
        });
    }

    private static final class CachedView implements ViewListener {
        private final ViewKey key;
        private final ServiceView view;
        private final WatchState initialState;
        /** The waiting long polls, each with the last revision that its client has seen. */
        private final Map<CompletableFuture<AgentResponse>, String> waiting = new HashMap<>();

        private @Nullable ServiceSnapshot encodedSnapshot;
        private byte[] encoded = {};

        CachedView(ViewKey key, ServiceView view) {
            this.key = key;
            this.view = view;
            this.initialState = view.state();
        }

        @Override
        public void changed(ViewChange change) {
            wake();
        }

        @Override
        public void stateChanged(WatchState previous, WatchState current) {
            wake();
        }

        private void wake() {
            Map.copyOf(waiting).forEach((waiter, after) -> {
                if (hasChanged(after)) {
                    waiter.complete(buildResponse());
                }
            });
        }

        /**
         * Returns true if a long poll can complete. Any other revision counts, because a restored registry has a lower one.
         *
         * @param after REVISION, or CLUSTER:REVISION to notice a failover between clusters that have the same revision
         */
        boolean hasChanged(String after) {
            ServiceSnapshot known = view.current();
            // A new view receives its instances shortly before it reports that it is connected.
            boolean connecting = initialState instanceof WatchState.Connecting && initialState.equals(view.state());
            return view.state().refusal().isPresent()
                    || findRejection().isPresent()
                    || (!connecting
                            && known.source() != ServiceSnapshot.Source.NONE
                            && !after.equals(Long.toString(known.revision()))
                            && !after.equals(known.cluster() + ':' + known.revision()));
        }

        AgentResponse buildResponse() {
            Optional<AccessRefusedException> refusal = view.state().refusal();
            if (refusal.isPresent()) {
                return AgentResponse.error(
                        403, refusal.get().reason().name(), refusal.get().getMessage());
            }
            Optional<RegistryException> rejection = findRejection();
            if (rejection.isPresent()) {
                return AgentResponse.error(
                        400, rejection.get().reason().name(), rejection.get().getMessage());
            }
            ServiceSnapshot known = view.current();
            if (known.source() == ServiceSnapshot.Source.NONE) {
                return AgentResponse.error(
                        503, "UNAVAILABLE", "the agent has not yet received this service from the registry");
            }
            ObjectNode json = JsonNodeFactory.instance
                    .objectNode()
                    .put("service", view.query().service())
                    .put("namespace", view.query().namespace())
                    .put("revision", known.revision())
                    .put("connected", view.isConnected())
                    .put("age_millis", view.age().map(Duration::toMillis).orElse(null));
            if (!key.cluster().equals(ClusterChoice.DEFAULT)) {
                json.put("cluster", known.cluster()).put("stale", view.isStale());
            }
            known.whyNoneHealthy().ifPresent(reason -> json.put("empty_reason", reason.name()));
            return new AgentResponse(200, json, instancesOf(known));
        }

        /** Returns the error if the view has no data because the registry rejects its query, such as for an unknown cluster. */
        private Optional<RegistryException> findRejection() {
            WatchState state = view.state();
            if (view.current().source() != ServiceSnapshot.Source.NONE) {
                return Optional.empty();
            }
            if (state instanceof WatchState.Connecting connecting) {
                return Optional.ofNullable(connecting.cause()).filter(cause -> NOT_LINKED.contains(cause.reason()));
            }
            return state instanceof WatchState.Rejected rejected ? Optional.of(rejected.cause()) : Optional.empty();
        }

        /** Returns the instances that receive traffic as JSON. Each snapshot is encoded only once, one instance at a time. */
        @SuppressWarnings("ReferenceEquality") // snapshots are immutable, and equals() costs as much as encoding
        private byte[] instancesOf(ServiceSnapshot snapshot) {
            if (snapshot != encodedSnapshot) {
                encoded = snapshot.healthy().stream()
                        .map(instance -> InstanceJson.of(instance).toString())
                        .collect(Collectors.joining(",", "[", "]"))
                        .getBytes(StandardCharsets.UTF_8);
                encodedSnapshot = snapshot;
            }
            return encoded;
        }
    }
}
