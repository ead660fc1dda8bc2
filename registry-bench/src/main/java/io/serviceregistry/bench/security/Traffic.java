package io.serviceregistry.bench.security;

import io.serviceregistry.bench.load.BackgroundThreads;
import io.serviceregistry.bench.load.Caller;
import io.serviceregistry.bench.load.InstanceNames;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.OpenLoop;
import io.serviceregistry.bench.load.Phases;
import io.serviceregistry.bench.load.Population;
import io.serviceregistry.bench.load.Target;
import io.serviceregistry.bench.load.Target.Freshness;
import io.serviceregistry.bench.load.Workload;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Callers in an open loop. */
record Traffic(String name, List<Caller> callers, double perSecond) {
    /** So many that none is waited for, though each rests after a refusal. */
    static final int CALLERS = 256;

    /** Reads, renewals and registrations, each at this rate, of services that begin with the name. */
    static List<Traffic> ofEachKind(Target target, String name, double perSecond) {
        InstanceNames names = new InstanceNames(name);
        long[] few = Population.register(target, names, InstanceNames.PER_SERVICE); // within a small budget
        long[] leases =
                IntStream.range(0, CALLERS).mapToLong(i -> few[i % few.length]).toArray();
        Workload.Size size = new Workload.Size(CALLERS, 12, 1, 1, Freshness.LINEARIZABLE, 1);
        return Stream.of(Workload.DISCOVER, Workload.RENEW, Workload.REGISTER)
                .map(kind -> new Traffic(
                        kind.name().toLowerCase(Locale.ROOT), kind.callers(target, size, names, leases), perSecond))
                .toList();
    }

    /** Runs all at the same time; the results are in their order. */
    static List<LoadResult> together(List<Traffic> all, Phases phases) {
        Executor threads =
                loop -> BackgroundThreads.named("traffic").newThread(loop).start();
        List<CompletableFuture<LoadResult>> running = all.stream()
                .map(each -> CompletableFuture.supplyAsync(
                        () -> OpenLoop.run(each.callers, each.perSecond, phases), threads))
                .toList();
        return running.stream().map(CompletableFuture::join).toList();
    }
}
