package io.serviceregistry.node.api.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomCatalogViews;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InstanceRowCacheTest {
    private static final ServiceKey SERVICE = Fixtures.service("a");

    private final List<String> derived = new ArrayList<>();

    @Test
    void patchedRowsEqualRebuiltOnes() {
        SeededProperty.check(InstanceRowCacheTest.class, 4, seed -> {
            InstanceRowCache<String, InstanceView> cache = newCache(seed % 3 == 0 ? 2_000 : 1 << 20);
            RandomCatalogViews.forEach(seed, view -> {
                InstanceRows<InstanceView> patched = cache.get("", view, SERVICE, this::row);
                InstanceRows<InstanceView> rebuilt = newCache(0).get("", view, SERVICE, this::row);
                assertThat(patched.all()).isEqualTo(rebuilt.all());
                assertThat(patched.bytes()).isEqualTo(rebuilt.bytes());
                assertThat(patched.groups()).isEqualTo(rebuilt.groups());
                rebuilt.groups().forEach(group -> assertThat(patched.in(group)).isEqualTo(rebuilt.in(group)));
            });
        });
    }

    @Test
    void theRandomViewsCoverBothOutcomesOfTheTrafficRule() {
        Set<Boolean> excluded = new HashSet<>();
        for (long seed = 1; seed <= 4; seed++) {
            RandomCatalogViews.forEachOfOneCluster(seed, view -> {
                InstanceRows<InstanceView> rows = newCache(0).get("", view, SERVICE, this::row);
                if (rows.count(TrafficGroup.PRESERVED) > 0) {
                    excluded.add(TrafficGroup.excludesPreserved(List.of(rows)));
                }
            });
        }
        assertThat(excluded).hasSize(2);
    }

    @Test
    void derivesOnlyTheChangedInstancesAndRetainsNoOtherService() {
        StateMachineDriver registry = StateMachineDriver.started();
        registry.registerMany("a", 50, Fixtures.TTL_MILLIS, 60_000);
        registry.register("b/i");
        registry.apply(Fixtures.override("b/i", DeclaredInstanceStatus.DRAINING));
        InstanceRowCache<String, InstanceView> cache = newCache(1 << 20);
        cache.get("", new CatalogView(registry.image()), SERVICE, this::row);
        WeakReference<Object> oldOverrides =
                new WeakReference<>(registry.image().overrides());
        derived.clear();

        registry.apply(Fixtures.override("b/i", DeclaredInstanceStatus.DOWN));
        registry.apply(Fixtures.override("a/i-7", DeclaredInstanceStatus.DOWN));
        System.gc();

        assertThat(oldOverrides.get()).isNull();
        assertThat(cache.get("", new CatalogView(registry.image()), SERVICE, this::row)
                        .size())
                .isEqualTo(49);
        assertThat(derived).containsExactly("i-7");
    }

    private static InstanceRowCache<String, InstanceView> newCache(long maxBytes) {
        return new InstanceRowCache<>(maxBytes, key -> 0);
    }

    private Optional<InstanceRows.Row<InstanceView>> row(InstanceView view) {
        InstanceSpec spec = view.instance().spec();
        derived.add(spec.key().instanceId());
        return view.isOffered()
                ? Optional.of(
                        new InstanceRows.Row<>(view, List.of(TrafficGroup.of(view), spec.zone()), spec.textLength()))
                : Optional.empty();
    }
}
