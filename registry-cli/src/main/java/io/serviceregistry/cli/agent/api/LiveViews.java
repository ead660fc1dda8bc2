package io.serviceregistry.cli.agent.api;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.output.InstanceJson;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.RegistryClient;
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
final class LiveViews {
    /** Maximum number of cached views. Equals the connection limit, so a view without a waiting request can always be evicted (LRU). */
    private static final int MAX_VIEWS = AgentApi.MAX_CONNECTIONS;

    private final RegistryClient client;
    private final ScheduledExecutorService thread;
    private final Map<ViewQuery, Followed> views = new LinkedHashMap<>(16, 0.75f, true);

    LiveViews(RegistryClient client, ScheduledExecutorService thread) {
        this.client = client;
        this.thread = thread;
    }

    /** Long-polls a service: completes when the view has a revision other than {@code after}, or after {@code wait}. May be cancelled. */
    CompletableFuture<Answer> discover(ViewQuery query, String after, Duration wait) {
        Followed followed = follow(query);
        if (followed.hasNews(after)) {
            return followed.answer().now();
        }
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        Future<?> timer =
                thread.schedule(() -> answer.complete(followed.answer()), wait.toMillis(), TimeUnit.MILLISECONDS);
        followed.waiting.put(answer, after);
        var unused = answer.whenComplete((given, cancelled) -> {
            timer.cancel(false);
            followed.waiting.remove(answer);
        });
        return answer;
    }

    private Followed follow(ViewQuery query) {
        if (views.size() >= MAX_VIEWS && !views.containsKey(query)) {
            views.values().stream()
                    .filter(each -> each.waiting.isEmpty())
                    .findFirst()
                    .ifPresent(oldest -> {
                        views.remove(oldest.view.query());
                        oldest.view.close();
                    });
        }
        return views.computeIfAbsent(query, absent -> {
            Followed followed = new Followed(client.view(query));
            followed.view.addListener(followed, thread);
            return followed;
        });
    }

    private static final class Followed implements ViewListener {
        private final ServiceView view;
        private final WatchState first;
        /** The waiting long polls, each with the last revision that its client has seen. */
        private final Map<CompletableFuture<Answer>, String> waiting = new HashMap<>();

        private @Nullable ServiceSnapshot encodedSnapshot;
        private byte[] encoded = {};

        Followed(ServiceView view) {
            this.view = view;
            this.first = view.state();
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
                if (hasNews(after)) {
                    waiter.complete(answer());
                }
            });
        }

        /** Returns true if a long poll can complete. Any other revision counts, because a restored registry has a lower one. */
        boolean hasNews(String after) {
            ServiceSnapshot known = view.current();
            // A new view receives its instances shortly before it reports that it is connected.
            boolean beginning = first instanceof WatchState.Connecting && first.equals(view.state());
            return view.state().refusal().isPresent()
                    || (!beginning
                            && known.source() != ServiceSnapshot.Source.NONE
                            && !after.equals(Long.toString(known.revision())));
        }

        Answer answer() {
            Optional<AccessRefusedException> refusal = view.state().refusal();
            if (refusal.isPresent()) {
                return Answer.error(
                        403, refusal.get().reason().name(), refusal.get().getMessage());
            }
            ServiceSnapshot known = view.current();
            if (known.source() == ServiceSnapshot.Source.NONE) {
                return Answer.error(
                        503, "UNAVAILABLE", "the agent has not yet received this service from the registry");
            }
            ObjectNode json = JsonNodeFactory.instance
                    .objectNode()
                    .put("service", view.query().service())
                    .put("namespace", view.query().namespace())
                    .put("revision", known.revision())
                    .put("connected", view.isConnected())
                    .put("age_millis", view.age().map(Duration::toMillis).orElse(null));
            known.whyNoneHealthy().ifPresent(reason -> json.put("empty_reason", reason.name()));
            return new Answer(200, json, instancesOf(known));
        }

        /** Returns the healthy instances as JSON. Each snapshot is encoded only once, one instance at a time. */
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
