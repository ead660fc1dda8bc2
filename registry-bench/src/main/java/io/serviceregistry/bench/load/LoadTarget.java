package io.serviceregistry.bench.load;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * A system under load, such as the registry or etcd. Creates callers that perform the same operations on every system, each in the way that
 * is usual for that system. Closing it closes the connections. Thread-safe.
 */
public interface LoadTarget extends AutoCloseable {
    /** The consistency level of lookups. */
    enum ReadMode {
        /** The response reflects every write that was acknowledged before the request. */
        LINEARIZABLE,
        /** The response reflects at least the writes made through this target (read-your-writes). */
        AT_LEAST,
        /** The response reflects the local state of the queried node, which may be stale. */
        LOCAL
    }

    /**
     * Returns a caller that registers a new instance with a lease in each call.
     *
     * @param index the number of the caller, which selects the node
     * @param leases receives the id of each granted lease, on any thread
     */
    SimulatedLoadClient registerCaller(int index, InstanceNameGenerator names, LongConsumer leases);

    /**
     * Returns a new stream for lease renewals.
     *
     * @param index the number of the stream, which selects the node
     */
    RenewalStream renewalStream(int index);

    /**
     * Returns a caller that looks up the instances of a randomly chosen service in each call.
     *
     * @param services the number of services to choose from, starting with the first in {@code names}
     */
    SimulatedLoadClient lookupCaller(int index, InstanceNameGenerator names, int services, ReadMode readMode);

    /**
     * Registers the next {@code instances} names, blocks until all are acknowledged, and returns their lease ids.
     *
     * @throws IllegalStateException if a registration fails, because that would leave a gap in the names
     */
    default long[] preload(InstanceNameGenerator names, int instances) {
        long[] leases = new long[instances];
        AtomicInteger granted = new AtomicInteger();
        List<SimulatedLoadClient> callers = IntStream.range(0, Math.min(128, instances))
                .mapToObj(i -> registerCaller(i, names, leaseId -> leases[granted.getAndIncrement()] = leaseId))
                .toList();
        LoadDriver.preload(callers, instances);
        return leases;
    }

    @Override
    void close();

    /** A stream on which leases are renewed, shared by several callers. */
    interface RenewalStream {
        /** Returns a caller that renews all of the given leases with one message per call. */
        SimulatedLoadClient renewCaller(long[] leaseIds);
    }
}
