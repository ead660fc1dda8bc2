package io.serviceregistry.node.protocol.simple;

import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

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

    /** Returns the instances, which are given sorted by id, in the requested order. */
    List<InstanceView> reorder(ServiceKey service, List<InstanceView> byId, InstanceOrder order) {
        if (byId.size() < 2) {
            return byId;
        }
        return switch (order) {
            case BY_ID -> byId;
            case ROUND_ROBIN -> rotate(Math.floorMod(nextCount(service), byId.size()), byId);
            case RANDOM -> shuffle(byId, false);
            case WEIGHTED -> shuffle(byId, true);
        };
    }

    private int nextCount(ServiceKey service) {
        synchronized (counters) {
            return counters.merge(service, 0, (before, ignored) -> before + 1);
        }
    }

    private static List<InstanceView> rotate(int first, List<InstanceView> byId) {
        List<InstanceView> arranged = new ArrayList<>(byId.subList(first, byId.size()));
        arranged.addAll(byId.subList(0, first));
        return arranged;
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
