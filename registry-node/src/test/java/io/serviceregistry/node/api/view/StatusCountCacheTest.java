package io.serviceregistry.node.api.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomCatalogViews;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StatusCountCacheTest {
    private static final ServiceKey SERVICE = Fixtures.service("a");

    @Test
    void patchedCountsEqualAScan() {
        SeededProperty.check(StatusCountCacheTest.class, 4, seed -> {
            StatusCountCache cache = new StatusCountCache();
            RandomCatalogViews.forEach(seed, view -> {
                Map<EffectiveStatus, Integer> expected = new HashMap<>();
                view.instancesOf(SERVICE).forEach(each -> expected.merge(each.status(), 1, Integer::sum));
                List<InstanceView> healthy = TrafficRule.select(
                        view.instancesOf(SERVICE).stream()
                                .filter(InstanceView::isOffered)
                                .toList(),
                        InstanceView::preserved);
                view.findService(SERVICE)
                        .ifPresent(service -> assertThat(cache.of(RandomCatalogViews.read(view), service))
                                .isEqualTo(new StatusCountCache.Counts(expected, healthy.size())));
            });
        });
    }
}
