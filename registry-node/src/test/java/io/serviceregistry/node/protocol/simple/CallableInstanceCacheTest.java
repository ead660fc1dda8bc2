package io.serviceregistry.node.protocol.simple;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.api.validation.SelectorParser;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.InstanceSelector;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomCatalogViews;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallableInstanceCacheTest {
    private static final ServiceKey SERVICE = Fixtures.service("a");

    @Test
    void patchedCandidatesEqualAScan() {
        SeededProperty.check(CallableInstanceCacheTest.class, 4, seed -> {
            CallableInstanceCache cache = new CallableInstanceCache();
            RandomCatalogViews.forEach(seed, view -> {
                for (String text : List.of("", "blue")) {
                    InstanceSelector selector = SelectorParser.parse("selector", text);
                    List<InstanceView> healthy = view.instancesOf(SERVICE).stream()
                            .filter(each -> each.isOffered()
                                    && selector.matches(each.instance().spec()))
                            .filter(SimpleInstanceJson::hasAddress)
                            .toList();
                    var candidates = cache.of(RandomCatalogViews.read(view), SERVICE, selector);
                    assertThat(candidates.byId())
                            .isEqualTo(TrafficRule.select(healthy, InstanceView::preserved))
                            .allMatch(each -> each.instance().spec().weight() <= candidates.weightBound());
                }
            });
        });
    }
}
