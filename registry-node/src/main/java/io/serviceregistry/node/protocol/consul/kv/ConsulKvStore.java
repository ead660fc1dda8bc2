package io.serviceregistry.node.protocol.consul.kv;

import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Serves Consul's {@code kv}, {@code txn}, {@code session} and {@code event} endpoints from the registry's state. Thread-safe and non-blocking. */
public final class ConsulKvStore {
    /**
     * The threads of the endpoints.
     *
     * @param lookups builds responses of bounded size
     * @param lists builds responses whose size depends on the store, so that lookups never wait behind them
     * @param sessions invalidates sessions
     */
    public record Threads(Executor lookups, Executor lists, ScheduledExecutorService sessions) {}

    private final ConsulKeyHandler keys;
    private final ConsulTransactionHandler transactions;
    private final ConsulSessionHandler sessions;
    private final ConsulEventHandler events;
    private final ConsulSessionInvalidator invalidator;

    /**
     * Creates the endpoints. {@code random} must be thread-safe. {@code otherNamespaces} is called with each other namespace that has a
     * Consul session, after a change of the catalog.
     */
    public ConsulKvStore(
            ApiOperations operations,
            ConsulCatalogCache catalogs,
            ConsensusView consensus,
            Threads threads,
            Clock clock,
            RandomGenerator random,
            Consumer<String> otherNamespaces) {
        ConsulKvResponses responses = new ConsulKvResponses(
                threads.lookups(), threads.lists(), () -> consensus.leaderId().isPresent(), random);
        ConsulKeyWriter writer = new ConsulKeyWriter(operations.keys());
        this.keys = new ConsulKeyHandler(operations.keys(), catalogs, writer, responses);
        this.transactions =
                new ConsulTransactionHandler(operations.discovery().catalog(), catalogs.namespace(), writer, responses);
        this.sessions = new ConsulSessionHandler(operations, catalogs, responses);
        this.events = new ConsulEventHandler(operations, catalogs, writer, responses, clock, random);
        this.invalidator = new ConsulSessionInvalidator(
                catalogs, operations.locks(), consensus, threads.sessions(), clock, otherNamespaces);
    }

    public CompletableFuture<HttpResponse> serve(ConsulRequest call) {
        return switch (call.route()) {
            case "kv/" -> keys.serve(call);
            case "txn" -> transactions.serve(call);
            case "session/create" -> sessions.create(call);
            case "session/renew/" -> sessions.renew(call);
            case "session/destroy/" -> sessions.destroy(call);
            case "session/info/" -> sessions.info(call);
            case "session/node/" ->
                sessions.list(call, session -> session.node().equals(call.name()));
            case "session/list" -> sessions.list(call, session -> true);
            case "event/fire/" -> events.fire(call);
            case "event/list" -> events.list(call);
            default ->
                throw new IllegalArgumentException("route: " + call.route() + " (expected: kv, txn, session or event)");
        };
    }

    /** Schedules the invalidation of the sessions whose node or checks have failed. Never blocks or throws. */
    public void onCatalogChange() {
        invalidator.onCatalogChange();
    }

    /** Destroys the sessions that the caller may use on a Consul node that it has deregistered. Returns true if it had any. */
    public CompletableFuture<Boolean> onNodeDeregistered(ApiCaller caller, String node) {
        return sessions.destroyAll(caller, node);
    }
}
