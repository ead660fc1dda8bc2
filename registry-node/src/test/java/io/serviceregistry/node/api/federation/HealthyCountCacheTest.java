package io.serviceregistry.node.api.federation;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.validation.SelectorParser;
import io.serviceregistry.node.api.view.FailoverCandidates;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.InstanceSelector;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomCatalogViews;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.List;
import org.junit.jupiter.api.Test;

class HealthyCountCacheTest {
    private static final ServiceKey SERVICE = Fixtures.service("a");

    @Test
    void patchedCountsEqualAScan() {
        SeededProperty.check(HealthyCountCacheTest.class, 4, seed -> {
            HealthyCountCache cache = new HealthyCountCache();
            RandomCatalogViews.forEach(seed, view -> {
                for (String text : List.of("", "blue")) {
                    InstanceSelector selector = SelectorParser.parse("selector", text);
                    List<InstanceView> healthy = view.instancesOf(SERVICE).stream()
                            .filter(each -> each.isOffered()
                                    && selector.matches(each.instance().spec()))
                            .toList();
                    int live = (int)
                            healthy.stream().filter(each -> !each.preserved()).count();
                    assertThat(cache.of("", view, SERVICE, selector))
                            .isEqualTo(new FailoverCandidates.HealthyCount(live, live > 0 ? live : healthy.size()));
                }
            });
        });
    }
}
