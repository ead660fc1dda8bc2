package io.serviceregistry.node.http.small;

import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.ServiceKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Sorts instances into the requested {@link Order} for load balancing. Thread-safe.
 *
 * <p>Each node keeps its own round-robin counter per service, so clients that are spread over several nodes still get a rotation from each.
 * The least recently used counter is evicted, and then restarts at zero.
 */
final class Balancer {
    /** Maximum number of round-robin counters. They take about a megabyte. */
    static final int MAX_SERVICES = 10_000;

    private record Drawn(double place, InstanceView instance) {}

    private final RandomGenerator random;
    private final Map<ServiceKey, Integer> turns = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<ServiceKey, Integer> eldest) {
            return size() > MAX_SERVICES;
        }
    };

    /** {@code random} must be thread-safe. */
    Balancer(RandomGenerator random) {
        this.random = random;
    }

    /** Returns the instances, which are given sorted by id, in the requested order. */
    List<InstanceView> arrange(ServiceKey service, List<InstanceView> byId, Order order) {
        if (byId.size() < 2) {
            return byId;
        }
        return switch (order) {
            case BY_ID -> byId;
            case ROUND_ROBIN -> startingAt(Math.floorMod(turn(service), byId.size()), byId);
            case RANDOM -> drawn(byId, false);
            case WEIGHTED -> drawn(byId, true);
        };
    }

    private int turn(ServiceKey service) {
        synchronized (turns) {
            return turns.merge(service, 0, (before, ignored) -> before + 1);
        }
    }

    private static List<InstanceView> startingAt(int first, List<InstanceView> byId) {
        List<InstanceView> arranged = new ArrayList<>(byId.subList(first, byId.size()));
        arranged.addAll(byId.subList(0, first));
        return arranged;
    }

    /** Shuffles by giving each instance an exponential rank with its weight as the rate, so it is first in proportion to its weight. */
    private List<InstanceView> drawn(List<InstanceView> byId, boolean byWeight) {
        return byId.stream()
                .map(each -> new Drawn(-Math.log(1 - random.nextDouble()) / weight(each, byWeight), each))
                .sorted(Comparator.comparingDouble(Drawn::place))
                .map(Drawn::instance)
                .toList();
    }

    private static int weight(InstanceView instance, boolean byWeight) {
        return byWeight ? instance.instance().spec().weight() : 1;
    }
}
