package io.serviceregistry.node.protocol.simple;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Sorts instances into the requested {@link InstanceOrder} for load balancing. Thread-safe.
 *
 * <p>Each node keeps its own round-robin counter per service, so clients that are spread over several nodes still get a rotation from each.
 * The least recently used counter is evicted, and then restarts at zero.
 */
final class InstanceOrderer {
    /** Maximum number of round-robin counters. They take about a megabyte. */
    static final int MAX_SERVICES = 10_000;

    private record Ranked(double rank, InstanceView instance) {}

    private final RandomGenerator random;
    private final Map<ServiceKey, Integer> counters = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<ServiceKey, Integer> eldest) {
            return size() > MAX_SERVICES;
        }
    };

    /** {@code random} must be thread-safe. */
    InstanceOrderer(RandomGenerator random) {
        this.random = random;
    }

    /** Returns up to {@code limit} instances in the requested order. */
    List<InstanceView> first(
            int limit, ServiceKey service, CallableInstanceCache.Candidates candidates, InstanceOrder order) {
        List<InstanceView> byId = candidates.byId();
        int count = Math.min(limit, byId.size());
        if (byId.size() < 2) {
            return byId;
        }
        return switch (order) {
            case BY_ID -> byId.subList(0, count);
            case ROUND_ROBIN -> rotate(Math.floorMod(nextCount(service), byId.size()), byId, count);
            case RANDOM -> draw(candidates, count, false);
            case WEIGHTED -> draw(candidates, count, true);
        };
    }

    private int nextCount(ServiceKey service) {
        synchronized (counters) {
            return counters.merge(service, 0, (before, ignored) -> before + 1);
        }
    }

    private static List<InstanceView> rotate(int first, List<InstanceView> byId, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(i -> byId.get(i % byId.size()))
                .toList();
    }

    /**
     * Draws instances by rejection sampling, which reads few others. If that takes too many attempts, because most instances are requested or
     * the weights are very uneven, the rest comes from a shuffle with the same distribution.
     */
    private List<InstanceView> draw(CallableInstanceCache.Candidates candidates, int count, boolean byWeight) {
        List<InstanceView> byId = candidates.byId();
        Map<InstanceKey, InstanceView> drawn = new LinkedHashMap<>();
        for (int attempts = byId.size() - count; attempts > 0 && drawn.size() < count; attempts--) {
            InstanceView next = byId.get(random.nextInt(byId.size()));
            if (!byWeight
                    || random.nextLong(candidates.weightBound())
                            < next.instance().spec().weight()) {
                drawn.putIfAbsent(next.instance().key(), next);
            }
        }
        if (drawn.size() < count) {
            shuffle(byId, byWeight)
                    .forEach(next -> drawn.putIfAbsent(next.instance().key(), next));
        }
        return drawn.values().stream().limit(count).toList();
    }

    /** Shuffles by giving each instance an exponential rank with its weight as the rate, so it is first in proportion to its weight. */
    private List<InstanceView> shuffle(List<InstanceView> byId, boolean byWeight) {
        return byId.stream()
                .map(each -> new Ranked(-Math.log(1 - random.nextDouble()) / weight(each, byWeight), each))
                .sorted(Comparator.comparingDouble(Ranked::rank))
                .map(Ranked::instance)
                .toList();
    }

    private static int weight(InstanceView instance, boolean byWeight) {
        return byWeight ? instance.instance().spec().weight() : 1;
    }
}
