package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.read.CoalescedReadBarrier;
import io.serviceregistry.node.replication.read.ReadBarrier;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The read barrier of a simulated node, which also reports the staleness of local reads. Subclasses inject bugs. */
class SimReadBarrier implements ReadBarrier {
    private final CoalescedReadBarrier barrier;

    SimReadBarrier(CoalescedReadBarrier barrier) {
        this.barrier = barrier;
    }

    @Override
    public CompletableFuture<CatalogView> await(Duration timeout) {
        return barrier.await(timeout);
    }

    /** Returns the upper bound on the staleness of the node's state, or empty if it is unknown. */
    OptionalLong ageMillis() {
        return barrier.ageMillis();
    }
}
