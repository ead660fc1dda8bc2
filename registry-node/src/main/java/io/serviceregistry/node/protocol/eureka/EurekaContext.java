package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadParameters;
import io.serviceregistry.node.api.view.NamespaceView;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstance;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.eureka.model.EurekaMapper;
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
 * @param leaderTerm returns the current term if this node is the leader, and otherwise 0
 */
public record EurekaContext(
        String clusterId, String namespace, ApiOperations operations, LongSupplier leaderTerm, Clock clock) {
    private static final ApiCaller CALLER = new ApiCaller("", Duration.ofSeconds(10), RequestCredentials.INTERNAL);

    /** Blocks for a linearizable view of the namespace, so that a partitioned leader never replicates stale data. */
    public NamespaceView view() {
        return await(operations.discovery().catalog().namespace(CALLER, namespace, ReadParameters.LINEARIZABLE));
    }

    public EurekaInstanceStore stored(EurekaInstance instance) {
        return new EurekaInstanceStore(operations, CALLER, EurekaMapper.key(namespace, instance.app(), instance.id()));
    }

    /** Returns the previous versions of the instances that were changed or removed in the last three minutes. */
    public static SortedMap<EurekaListEntry.Name, EurekaListEntry> recentlyChanged(NamespaceView view) {
        return EurekaListEntry.previousVersions(
                view.changesSince(view.from().state().timeMillis() - EurekaQuery.DELTA_RETENTION_MILLIS)
                        .changes());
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
}
