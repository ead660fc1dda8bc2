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

/** Answers questions about services. A service is followed from the first question on, however many ask. Confined to the API's thread. */
final class LiveViews {
    /** So that there is always one for which no connection waits. The one that was asked for longest ago gives way. */
    private static final int MAX_VIEWS = AgentApi.MAX_CONNECTIONS;

    private final RegistryClient client;
    private final ScheduledExecutorService thread;
    private final Map<ViewQuery, Followed> views = new LinkedHashMap<>(16, 0.75f, true);

    LiveViews(RegistryClient client, ScheduledExecutorService thread) {
        this.client = client;
        this.thread = thread;
    }

    /** Answers once something is known whose revision is not {@code after}, or when the wait is over. May be cancelled. */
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
        /** With the revision that each has seen. */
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

        /** Any other revision is news: that of a restored registry is lower. */
        boolean hasNews(String after) {
            ServiceSnapshot known = view.current();
            // A new view has its instances a moment before it says that it is connected.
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
                return Answer.error(503, "UNAVAILABLE", "the registry has not told the agent of this service yet");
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

        /** Encodes each snapshot once, one instance at a time. */
        @SuppressWarnings(
                "ReferenceEquality") // a snapshot is immutable, and comparing its instances costs as much as encoding
        // them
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
