package io.serviceregistry.bench.load;

import java.util.concurrent.atomic.AtomicLong;

/** Generates the names of instances, ten for each service. Thread-safe. */
public final class InstanceNameGenerator {
    public static final int PER_SERVICE = 10;

    private final String prefix;
    private final long distinct;
    private final AtomicLong next = new AtomicLong();

    /**
     * The name of a generated instance.
     *
     * @param id the instance id, unique within the service
     * @param number the sequence number of the name, starting at 0
     */
    public record Name(String service, String id, long number) {}

    /** Creates a generator whose names never repeat. */
    public InstanceNameGenerator(String prefix) {
        this(prefix, Long.MAX_VALUE);
    }

    /**
     * Creates a generator whose names repeat after {@code distinct} instances. The sequence numbers keep increasing, so a repeated name
     * gets a new IP address.
     */
    public InstanceNameGenerator(String prefix, long distinct) {
        this.prefix = prefix;
        this.distinct = distinct;
    }

    public Name next() {
        return nameOf(next.getAndIncrement());
    }

    Name nameOf(long number) {
        long index = number % distinct;
        return new Name(service(index / PER_SERVICE), "i-" + index % PER_SERVICE, number);
    }

    /** Returns the name of the service with the given zero-based number. */
    public String service(long number) {
        return prefix + "-" + number;
    }

    public long count() {
        return next.get();
    }
}
