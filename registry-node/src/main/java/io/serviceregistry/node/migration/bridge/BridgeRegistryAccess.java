package io.serviceregistry.node.migration.bridge;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ProtocolContext;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Gives a bridge blocking access to the registry, with the node's own permissions.
 *
 * @param leaderTerm returns the current term if this node is the leader, and otherwise 0
 */
public record BridgeRegistryAccess(String clusterId, ApiOperations operations, LongSupplier leaderTerm, Clock clock) {
    /** Maximum number of concurrent registry writes: enough to be batched into one log entry, but too few to fill a write queue. */
    private static final int MAX_CONCURRENT_WRITES = 64;

    public static BridgeRegistryAccess of(ProtocolContext node) {
        ConsensusView consensus = node.consensus();
        LongSupplier leaderTerm = () -> consensus.isLeaderReady() ? consensus.readyTerm() : 0;
        return new BridgeRegistryAccess(node.cluster().configuredId(), node.operations(), leaderTerm, node.clock());
    }

    /** Waits for a future like {@code join}, but can be interrupted when the node stops. */
    public static <T> T await(CompletableFuture<T> call) {
        try {
            return call.get();
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }

    /** Runs a write for each instance, and reports those that fail on the calling thread. */
    public <K, V> void writeAll(
            Map<K, V> instances, Function<V, CompletableFuture<?>> write, BiConsumer<K, Throwable> failed)
            throws IOException {
        Map<K, CompletableFuture<?>> running = new LinkedHashMap<>();
        for (Iterator<Map.Entry<K, V>> rest = instances.entrySet().iterator(); rest.hasNext(); ) {
            requireLeadership();
            Map.Entry<K, V> next = rest.next();
            running.put(next.getKey(), completedFuture(next.getValue()).thenCompose(write::apply));
            if (running.size() == MAX_CONCURRENT_WRITES || !rest.hasNext()) {
                running.forEach((key, result) -> await(result.handle((done, failure) -> Optional.ofNullable(failure)))
                        .ifPresent(failure -> failed.accept(key, ApiErrors.cause(failure))));
                running.clear();
            }
        }
    }

    public void requireLeadership() throws IOException {
        if (leaderTerm.getAsLong() == 0 || Thread.currentThread().isInterrupted()) {
            throw new IOException("this node is no longer the leader");
        }
    }
}
