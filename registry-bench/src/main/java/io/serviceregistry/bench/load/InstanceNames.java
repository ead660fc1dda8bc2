package io.serviceregistry.bench.load;

import java.util.concurrent.atomic.AtomicLong;

/** Generates the names of instances, ten for each service. Thread-safe. */
public final class InstanceNames {
    /** Instances of each service. */
    public static final int PER_SERVICE = 10;

    private final String prefix;
    private final long distinct;
    private final AtomicLong next = new AtomicLong();

    /**
     * An instance.
     *
     * @param service the service's name
     * @param id the instance's within it
     * @param number counted from 0
     */
    public record Name(String service, String id, long number) {}

    /** Creates names that never repeat. */
    public InstanceNames(String prefix) {
        this(prefix, Long.MAX_VALUE);
    }

    /** Creates names that repeat after {@code distinct} instances. Their numbers, and so their addresses, keep counting. */
    public InstanceNames(String prefix, long distinct) {
        this.prefix = prefix;
        this.distinct = distinct;
    }

    /** The next one. */
    public Name next() {
        long number = next.getAndIncrement();
        long index = number % distinct;
        return new Name(service(index / PER_SERVICE), "i-" + index % PER_SERVICE, number);
    }

    /** The name of a service, counted from 0. */
    public String service(long number) {
        return prefix + "-" + number;
    }

    /** How many were handed out. */
    public long count() {
        return next.get();
    }
}
