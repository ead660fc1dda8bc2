package io.serviceregistry.bench.benchmark.security;

import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.load.Workload;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A named group of callers and the rate of their open-loop load. */
record OpenLoopCallerGroup(String name, List<SimulatedLoadClient> callers, double perSecond) {
    /** Number of callers; enough that no call waits for a free caller, even though callers back off after a rejection. */
    static final int CALLERS = 256;

    /** Returns lookup, renewal and registration traffic, each at the given rate, for services whose names start with {@code name}. */
    static List<OpenLoopCallerGroup> ofEachKind(LoadTarget target, String name, double perSecond) {
        InstanceNameGenerator names = new InstanceNameGenerator(name);
        // Few enough to fit a low rate limit.
        long[] few = target.preload(names, InstanceNameGenerator.PER_SERVICE);
        long[] leases =
                IntStream.range(0, CALLERS).mapToLong(i -> few[i % few.length]).toArray();
        Workload.Size size = new Workload.Size(CALLERS, 12, 1, 1, ReadMode.LINEARIZABLE, 1);
        return Stream.of(Workload.DISCOVER, Workload.RENEW, Workload.REGISTER)
                .map(kind -> new OpenLoopCallerGroup(
                        kind.name().toLowerCase(Locale.ROOT), kind.callers(target, size, names, leases), perSecond))
                .toList();
    }
}
