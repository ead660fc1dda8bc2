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
 * The registry as replication sees it. It acts with the rights of the operator who has named the peers.
 *
 * @param leadingTerm the term in which this node leads; 0 while it does not
 */
public record LocalSide(String clusterId, String namespace, UseCases useCases, LongSupplier leadingTerm, Clock clock) {
    private static final Caller CALLER = new Caller("", Duration.ofSeconds(10), Credentials.OF_THIS_NODE);

    /** Linearizable, so that a leader that is cut off tells nobody what was. Blocks. */
    NamespaceView view() {
        return result(useCases.pastChanges().namespace(CALLER, namespace, ReadOptions.LINEARIZABLE));
    }

    StoredInstance stored(EurekaInstance instance) {
        return new StoredInstance(useCases, CALLER, EurekaMapper.key(namespace, instance.app(), instance.id()));
    }

    /** The instances that were changed or removed in the last minutes, as they were before. */
    static SortedMap<Listed.Name, Listed> former(NamespaceView view) {
        return Listed.before(view.changesSince(view.from().state().timeMillis() - Question.DELTA_MILLIS)
                .changes());
    }

    /** Like {@code join}, but a node that stops can interrupt it. */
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
