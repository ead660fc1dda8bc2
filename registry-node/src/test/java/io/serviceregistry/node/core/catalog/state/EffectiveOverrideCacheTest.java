package io.serviceregistry.node.core.catalog.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EffectiveOverrideCacheTest {
    private static final List<OverrideScope> SCOPES = List.of(
            OverrideScope.of(Fixtures.key("pay/2")),
            OverrideScope.of(Fixtures.service("web")),
            Fixtures.zone("b"),
            InstanceGroup.first(Fixtures.service("pay").namespace(), "", "10.0.0.3"));

    private static final List<Instance> INSTANCES = List.of(
            instance("cart/1", "a"),
            instance("cart/2", "b"),
            instance("cart/3", "a"),
            withoutShare(instance("cart/4", "a")),
            instance("pay/1", "a"),
            instance("pay/2", "a"),
            instance("pay/4", "b"),
            withoutShare(instance("web/1", "a")),
            instance("web/2", "a"),
            instance("zip/1", "a"));

    @Test
    void findsWhatASearchFindsForEveryCombinationOfScopes() {
        for (int combination = 0; combination < 1 << SCOPES.size(); combination++) {
            NavigableMap<OverrideScope, StatusOverride> all = new TreeMap<>();
            for (int i = 0; i < SCOPES.size(); i++) {
                if ((combination >> i & 1) == 1) {
                    all.put(
                            SCOPES.get(i),
                            new StatusOverride(
                                    SCOPES.get(i), DeclaredInstanceStatus.DOWN, "", "", StatusOverride.NEVER));
                }
            }
            EffectiveOverrideCache cache = new EffectiveOverrideCache(all);

            for (Instance instance : INSTANCES) {
                assertThat(cache.find(instance))
                        .as("%s under %s", instance.key(), all.keySet())
                        .isEqualTo(StatusOverride.effectiveFor(all, instance));
            }
        }
    }

    private static Instance instance(String path, String zone) {
        String endpoint = "http://10.0.0." + path.substring(path.indexOf('/') + 1) + ":80";
        InstanceSpec spec = Fixtures.inZone(zone, Fixtures.atEndpoint(endpoint, Fixtures.spec(path)));
        return new Instance(spec, 1, 1, 1, 0, 0, ChangeReason.REGISTERED, 0, Instance.NOT_EXPIRED);
    }

    private static Instance withoutShare(Instance instance) {
        return instance.weighted(instance.spec(), 0);
    }
}
