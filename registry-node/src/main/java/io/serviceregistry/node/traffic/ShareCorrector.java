package io.serviceregistry.node.traffic;

import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.command.CorrectShare;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.write.LeaderTask;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Leader task that adapts the weights of shares when their services change. Uses the monotonic clock, because registry time may stop. */
public final class ShareCorrector implements LeaderTask {
    /** The shortest time between two checks of a service. */
    static final Duration INTERVAL = Duration.ofMillis(500);

    /** Lengthens the interval of a large service. Rewriting an instance takes a tenth of this time. */
    private static final long NANOS_PER_INSTANCE = 100_000;

    /** The number of instances after which one call checks no further service. */
    private static final int MAX_INSTANCES_PER_CALL = 500;

    /** @param revision the service's revision at which its overrides needed no correction, or -1 if they did */
    private record Check(long revision, List<WeightOverride> shares, long nextNanos) {}

    private final Clock clock;
    private final Map<ServiceKey, Check> checks = new HashMap<>();
    private final NavigableMap<ServiceKey, List<WeightOverride>> round = new TreeMap<>();
    private long term;
    private long nextRoundNanos;

    public ShareCorrector(Clock clock) {
        this.clock = clock;
    }

    @Override
    public void beginTerm(long newTerm, Supplier<CatalogView> current) {
        term = newTerm;
        nextRoundNanos = clock.monotonicNanos();
    }

    @Override
    public List<Command> dueCommands(CatalogView view, long timeMillis) {
        long nowNanos = clock.monotonicNanos();
        if (round.isEmpty() && nowNanos - nextRoundNanos >= 0) {
            nextRoundNanos = nowNanos + INTERVAL.toNanos();
            startRound(view);
        }
        List<Command> commands = new ArrayList<>();
        for (int instances = 0; !round.isEmpty() && instances < MAX_INSTANCES_PER_CALL; ) {
            ServiceKey service = round.firstKey();
            List<WeightOverride> shares = round.pollFirstEntry().getValue();
            long revision = view.modifiedRevision(service);
            Check last = checks.get(service);
            if (last == null
                    || (nowNanos - last.nextNanos() >= 0
                            && (last.revision() != revision || !last.shares().equals(shares)))) {
                boolean corrected = commands.addAll(corrections(view, service));
                checks.put(
                        service,
                        new Check(
                                corrected ? -1 : revision,
                                shares,
                                nowNanos + view.sizeOf(service) * NANOS_PER_INSTANCE));
                instances += view.sizeOf(service) + shares.size();
            }
        }
        return commands;
    }

    @Override
    public void endTerm() {
        checks.clear();
        round.clear();
    }

    private void startRound(CatalogView view) {
        for (WeightOverride override : view.image().weightOverrides().values()) {
            if (override.share() != null && !override.hasShare(0)) {
                round.computeIfAbsent(override.scope().service(), service -> new ArrayList<>())
                        .add(override);
            }
        }
        checks.keySet().retainAll(round.keySet());
    }

    private List<CorrectShare> corrections(CatalogView view, ServiceKey service) {
        ServiceWeights current = view.weightsOf(service);
        return ShareSolver.solve(current, view.instancesOf(service)).rules().stream()
                .map(ServiceWeights.Rule::override)
                .filter(solved -> !solved.equals(current.all().get(solved.scope())))
                .map(solved ->
                        new CorrectShare(term, solved.scope(), solved.weight(), Objects.requireNonNull(solved.share())))
                .toList();
    }
}
