package io.serviceregistry.node.protocol.simple;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.InstanceSelector;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomCatalogViews;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class InstanceOrdererTest {
    private static final ServiceKey A = Fixtures.service("a");
    private static final ServiceKey B = Fixtures.service("b");
    private static final int DRAWS = 20_000;

    private final InstanceOrderer orderer = new InstanceOrderer(new Random(1));
    private final CallableInstanceCache.Candidates three = instances();

    @Test
    void roundRobinIsPerService() {
        assertThat(first(A, InstanceOrder.ROUND_ROBIN)).isEqualTo("i-0");
        assertThat(first(B, InstanceOrder.ROUND_ROBIN)).isEqualTo("i-0");
        assertThat(first(A, InstanceOrder.ROUND_ROBIN)).isEqualTo("i-1");
        assertThat(first(B, InstanceOrder.ROUND_ROBIN)).isEqualTo("i-1");
        assertThat(ids(orderer.first(3, A, three, InstanceOrder.ROUND_ROBIN))).containsExactly("i-2", "i-0", "i-1");
        assertThat(first(A, InstanceOrder.ROUND_ROBIN)).isEqualTo("i-0");
    }

    @Test
    void evictsTheLeastRecentlyUsedCounter() {
        first(A, InstanceOrder.ROUND_ROBIN);
        for (int i = 0; i < InstanceOrderer.MAX_SERVICES; i++) {
            first(Fixtures.service("s-" + i), InstanceOrder.ROUND_ROBIN);
        }
        assertThat(first(A, InstanceOrder.ROUND_ROBIN)).isEqualTo("i-0");
    }

    @Test
    void randomOrderIsUniform() {
        firsts(InstanceOrder.RANDOM).values().forEach(share -> assertThat(share).isBetween(0.32, 0.35));
        Set<List<String>> orders = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            orders.add(ids(orderer.first(3, A, three, InstanceOrder.RANDOM)));
        }
        assertThat(orders).hasSize(6);
    }

    @Test
    void weightedOrderIsProportionalToWeight() {
        Map<String, Double> firsts = firsts(InstanceOrder.WEIGHTED);
        assertThat(firsts.get("i-0")).isBetween(0.09, 0.11);
        assertThat(firsts.get("i-1")).isBetween(0.28, 0.32);
        assertThat(firsts.get("i-2")).isBetween(0.58, 0.62);
    }

    private Map<String, Double> firsts(InstanceOrder order) {
        Map<String, Double> firsts = new TreeMap<>();
        for (int i = 0; i < DRAWS; i++) {
            firsts.merge(first(A, order), 1.0 / DRAWS, Double::sum);
        }
        return firsts;
    }

    private String first(ServiceKey service, InstanceOrder order) {
        return ids(orderer.first(1, service, three, order)).get(0);
    }

    private static List<String> ids(List<InstanceView> instances) {
        return instances.stream()
                .map(each -> each.instance().key().instanceId())
                .toList();
    }

    /** Returns three instances with the weights 100, 300 and 600. */
    private static CallableInstanceCache.Candidates instances() {
        StateMachineDriver registry = StateMachineDriver.started();
        registry.registerMany("a", 3, Fixtures.TTL_MILLIS, Fixtures.REMOVE_AFTER_MILLIS);
        registry.apply(Fixtures.updateWeight("a/i-1", 0, 300));
        registry.apply(Fixtures.updateWeight("a/i-2", 0, 600));
        return new CallableInstanceCache()
                .of(RandomCatalogViews.read(new CatalogView(registry.image())), A, InstanceSelector.ALL);
    }
}
