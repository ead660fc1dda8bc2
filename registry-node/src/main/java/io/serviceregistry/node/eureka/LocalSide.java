package io.serviceregistry.node.eureka;

import io.serviceregistry.node.auth.Credentials;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.node.service.NamespaceView;
import io.serviceregistry.node.service.ReadOptions;
import io.serviceregistry.node.service.UseCases;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;

/**
 * Gives the Eureka API and Eureka replication access to the registry. Its methods act with the node's own permissions, on behalf of the
 * operator who configured the peers.
 *
 * @param leadingTerm returns the current term if this node is the leader, and otherwise 0
 */
public record LocalSide(String clusterId, String namespace, UseCases useCases, LongSupplier leadingTerm, Clock clock) {
    private static final Caller CALLER = new Caller("", Duration.ofSeconds(10), Credentials.OF_THIS_NODE);

    /** Blocks for a linearizable view of the namespace, so that a partitioned leader never replicates stale data. */
    NamespaceView view() {
        return result(useCases.pastChanges().namespace(CALLER, namespace, ReadOptions.LINEARIZABLE));
    }

    StoredInstance stored(EurekaInstance instance) {
        return new StoredInstance(useCases, CALLER, EurekaMapper.key(namespace, instance.app(), instance.id()));
    }

    /** Returns the previous versions of the instances that were changed or removed in the last three minutes. */
    static SortedMap<Listed.Name, Listed> former(NamespaceView view) {
        return Listed.before(view.changesSince(view.from().state().timeMillis() - Question.DELTA_MILLIS)
                .changes());
    }

    /** Waits for a future like {@code join}, but can be interrupted when the node stops. */
    static <T> T result(CompletableFuture<T> call) {
        try {
            return call.get();
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }
}
