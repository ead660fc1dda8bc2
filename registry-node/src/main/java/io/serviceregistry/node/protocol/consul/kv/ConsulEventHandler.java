package io.serviceregistry.node.protocol.consul.kv;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.operation.BlockingReader;
import io.serviceregistry.node.api.operation.KeyValueOperations;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kv.ByteValue;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyOperation.Type;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.model.ConsulReadOptions;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.time.Clock;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/event}. Events are keys in the reserved namespace of the Consul nodes, so they reach every registry node, and KV reads do
 * not show them. The transaction that fires an event also deletes the oldest ones. It has no condition, so concurrent events never conflict;
 * the next event deletes any excess that they leave. Thread-safe and non-blocking.
 */
record ConsulEventHandler(
        ApiOperations operations,
        ConsulCatalogCache catalogs,
        ConsulKeyWriter writer,
        ConsulKvResponses responses,
        Clock clock,
        RandomGenerator random) {
    /** The number of events that a Consul agent retains. */
    static final int MAX_EVENTS = 256;

    private static final String KEY_PREFIX = "events/";

    /** Estimated size of an event's JSON, in bytes. */
    private static final int EVENT_BYTES = 400;

    /** Maximum number of times that a blocking query waits again after events that it does not list. Each wait adds a callback to the request. */
    private static final int MAX_WAITS = 64;

    CompletableFuture<HttpResponse> fire(ConsulRequest call) {
        ConsulEvent requested = ConsulEvent.of(call, random);
        return operations
                .discovery()
                .catalog()
                .view(call.caller(), ReadConsistencyParameters.LINEARIZABLE, permission(AccessVerb.KV_WRITE))
                .thenComposeAsync(
                        from -> {
                            List<KeyValue> stored = stored(from);
                            ConsulEvent event = requested.after(
                                    stored.isEmpty()
                                            ? 0
                                            : ConsulEvent.find(stored.get(stored.size() - 1))
                                                    .map(ConsulEvent::lamportTime)
                                                    .orElse(0));
                            List<KeyOperation> writes = new ArrayList<>();
                            stored.stream()
                                    .limit(Math.min(
                                            KeyTransaction.MAX_PORTABLE_OPERATIONS - 1,
                                            Math.max(0, stored.size() + 1 - MAX_EVENTS)))
                                    .forEach(old -> writes.add(KeyOperation.of(
                                            Type.DELETE, old.key().name(), 0)));
                            writes.add(new KeyOperation(
                                    Type.PUT,
                                    KEY_PREFIX + event.id(),
                                    ByteValue.wrap(ConsulKvResponses.text(event).getBytes(StandardCharsets.UTF_8)),
                                    0,
                                    0));
                            return writer.write(call, prefix().namespace(), writes)
                                    .thenApply(revision -> ConsulKvResponses.small(requested.toJson()));
                        },
                        responses.lookups());
    }

    CompletableFuture<HttpResponse> list(ConsulRequest call) {
        ConsulReadOptions options = ConsulReadOptions.of(call);
        long deadlineNanos = clock.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(options.jitteredWaitMillis(random));
        return list(call, options, null, deadlineNanos, MAX_WAITS);
    }

    /** The index of events is a hash, so a query blocks while the index is equal to its own. */
    private CompletableFuture<HttpResponse> list(
            ConsulRequest call,
            ConsulReadOptions options,
            BlockingReader.@Nullable Wait wait,
            long deadlineNanos,
            int waits) {
        // Consul's agent lists the events from its own memory, and so needs no leader.
        ReadConsistencyParameters consistency =
                responses.hasLeader() || options.consistent() ? options.consistency() : ReadConsistencyParameters.LOCAL;
        return operations
                .keys()
                .view(call.caller(), prefix().namespace(), consistency, wait)
                .thenCompose(from -> catalogs.atLeast(from.state().revision())
                        .thenCompose(catalog -> receivedWithinBudget(call, from, catalog))
                        .thenComposeAsync(
                                events -> {
                                    long index = events.isEmpty()
                                            ? 1
                                            : events.get(events.size() - 1).index();
                                    long remainingMillis =
                                            TimeUnit.NANOSECONDS.toMillis(deadlineNanos - clock.monotonicNanos());
                                    boolean endedWithoutEvent =
                                            wait != null && !wait.isChanged().test(from.view());
                                    if (options.index() == 0
                                            || index != options.index()
                                            || remainingMillis <= 0
                                            || endedWithoutEvent
                                            || waits == 0) {
                                        ResponseHeadersBuilder headers =
                                                responses.headers(HttpStatus.OK, call, from, index);
                                        return ConsulKvResponses.sendJson(
                                                call,
                                                responses.lists(),
                                                (events.size() + 1L) * EVENT_BYTES,
                                                headers,
                                                ConsulKvResponses.array(
                                                        events.stream().map(ConsulEvent::toJson)));
                                    }
                                    long revision = from.view().keys().revision();
                                    return list(
                                            call,
                                            options,
                                            ConsulKvResponses.waitFor(
                                                    call,
                                                    remainingMillis,
                                                    ChangeTopic.keyPrefix(prefix()),
                                                    view -> !view.keys().isUnchangedSince(prefix(), revision)),
                                            deadlineNanos,
                                            waits - 1);
                                },
                                responses.lists()));
    }

    private CompletableFuture<List<ConsulEvent>> receivedWithinBudget(
            ConsulRequest call, AuthorizedReadView from, ConsulCatalog catalog) {
        Function<Executor, CompletableFuture<List<ConsulEvent>>> read =
                thread -> CompletableFuture.supplyAsync(() -> received(call, from, catalog), thread);
        return call.budget().run(() -> read.apply(responses.lists()), read);
    }

    /** Returns the events with the requested name that reach the caller's Consul node, oldest first. */
    private List<ConsulEvent> received(ConsulRequest call, AuthorizedReadView from, ConsulCatalog catalog) {
        List<KeyValue> stored = stored(from);
        String name = call.parameter("name");
        String node = call.node().name();
        AuthorizedConsulCatalog authorized = new AuthorizedConsulCatalog(catalog, from);
        return stored.stream()
                .skip(Math.max(0, stored.size() - MAX_EVENTS))
                .filter(entry -> KeyValueOperations.mayRead(from, entry.key()))
                .flatMap(entry -> ConsulEvent.find(entry).stream())
                .filter(event -> (name.isEmpty() || event.name().equals(name))
                        && event.reaches(node, () -> authorized.visibleToAgent(catalog.ofNode(node)), call.budget()))
                .toList();
    }

    private List<KeyValue> stored(AuthorizedReadView from) {
        return from.view().keys().withPrefix(prefix()).values().stream()
                .sorted(Comparator.comparingLong(KeyValue::createdRevision))
                .toList();
    }

    private RequiredPermission permission(AccessVerb verb) {
        return RequiredPermission.of(verb, AccessScope.ofPrefix(prefix()));
    }

    private QualifiedName prefix() {
        return new QualifiedName(ConsulOriginFields.nodeNamespace(catalogs.namespace()), KEY_PREFIX);
    }
}
