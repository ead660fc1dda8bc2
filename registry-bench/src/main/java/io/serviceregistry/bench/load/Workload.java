package io.serviceregistry.bench.load;

import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import io.serviceregistry.bench.load.LoadTarget.RenewalStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** The kinds of calls that a load consists of. */
public enum Workload {
    /** Registrations of new instances. */
    REGISTER,
    /** Lease renewals over streams. */
    RENEW,
    /** Lookups of a service with ten instances. */
    DISCOVER,
    /** A random mix of 60% renewals, 30% lookups and 10% registrations. */
    MIXED;

    private static final int MIX = 10;
    private static final int MIX_RENEWALS = 6;
    private static final int MIX_READS = 3;

    /**
     * The parameters of a workload.
     *
     * @param callers the maximum number of calls in flight
     * @param streams the number of renewal streams, which the callers share and which are spread over the connections
     * @param leasesPerMessage the number of leases renewed by one message
     * @param services the number of services to look up
     * @param readMode the consistency level of lookups
     * @param seed the random seed
     */
    public record Size(int callers, int streams, int leasesPerMessage, int services, ReadMode readMode, long seed) {
        public Size {
            if (callers < 1 || streams < 1 || leasesPerMessage < 1 || services < 1) {
                throw new IllegalArgumentException("callers, streams, leasesPerMessage, services: " + callers + ", "
                        + streams + ", " + leasesPerMessage + ", " + services + " (expected: each >= 1)");
            }
        }
    }

    /** Returns the number of instances that must be registered before the callers of this workload start. */
    public int initialInstances(Size size) {
        int read = size.services() * InstanceNameGenerator.PER_SERVICE;
        int renewed = size.callers() * size.leasesPerMessage();
        return switch (this) {
            case REGISTER -> 0;
            case RENEW -> renewed;
            case DISCOVER -> read;
            case MIXED -> Math.max(read, renewed);
        };
    }

    /** Registers the initial instances, and creates the callers of this workload. */
    public List<SimulatedLoadClient> prepare(LoadTarget target, Size size, InstanceNameGenerator names) {
        return callers(target, size, names, target.preload(names, initialInstances(size)));
    }

    /**
     * Creates the callers of this workload.
     *
     * @param names the generator that named the initial instances; it also names new registrations
     * @param leases the lease ids of the initial instances
     */
    public List<SimulatedLoadClient> callers(LoadTarget target, Size size, InstanceNameGenerator names, long[] leases) {
        List<RenewalStream> streams = new ArrayList<>();
        if (this == RENEW || this == MIXED) {
            for (int i = 0; i < Math.min(size.streams(), size.callers()); i++) {
                streams.add(target.renewalStream(i));
            }
        }
        return IntStream.range(0, size.callers())
                .<SimulatedLoadClient>mapToObj(index -> switch (this) {
                    case REGISTER -> target.registerCaller(index, names, leaseId -> {});
                    case RENEW -> renewing(size, leases, streams, index);
                    case DISCOVER -> target.lookupCaller(index, names, size.services(), size.readMode());
                    case MIXED -> {
                        SimulatedLoadClient renewing = renewing(size, leases, streams, index);
                        var reading = target.lookupCaller(index, names, size.services(), size.readMode());
                        var registering = target.registerCaller(index, names, leaseId -> {});
                        SplittableRandom random = new SplittableRandom(size.seed() ^ index);
                        yield completion -> {
                            int drawn = random.nextInt(MIX);
                            var next = drawn < MIX_RENEWALS
                                    ? renewing
                                    : drawn < MIX_RENEWALS + MIX_READS ? reading : registering;
                            next.call(completion);
                        };
                    }
                })
                .toList();
    }

    private static SimulatedLoadClient renewing(Size size, long[] leases, List<RenewalStream> streams, int index) {
        int from = index * size.leasesPerMessage();
        return streams.get(index % streams.size())
                .renewCaller(Arrays.copyOfRange(leases, from, from + size.leasesPerMessage()));
    }
}
