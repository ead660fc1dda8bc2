package io.serviceregistry.node.replication.read;

import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.NoQuorumException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The barrier that makes a read linearizable, by waiting until the local state is up to date. Thread-safe, never blocks. */
public interface ReadBarrier {
    /**
     * Waits asynchronously until this node has applied every write that any node acknowledged before this call.
     *
     * @return a future for a view that includes those writes. It fails with {@link NoQuorumException} if no majority confirmed the read
     *     within {@code timeout}
     */
    CompletableFuture<CatalogView> await(Duration timeout);
}
