package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.consul.ConsulJsonRowCache.EncodedInstance;
import io.serviceregistry.node.protocol.consul.ConsulJsonRowCache.RowType;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomCatalogViews;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConsulJsonRowCacheTest {
    private final StateMachineDriver registry = StateMachineDriver.started();
    private final ConsulJsonRowCache rows = new ConsulJsonRowCache();

    @ParameterizedTest
    @EnumSource
    void reencodesOnlyTheChangedInstance(RowType shape) {
        List.of("a", "b", "c")
                .forEach(id -> registry.apply(Fixtures.register(
                        ConsulApiFixture.nonConsulInstance("web", id).build())));
        List<EncodedInstance> before = encode(shape);

        registry.apply(Fixtures.updateMetadata("web/b", 0, "colour", "blue"));

        List<EncodedInstance> after = encode(shape);
        assertThat(after.get(0)).isSameAs(before.get(0));
        assertThat(after.get(2)).isSameAs(before.get(2));
        assertThat(after.get(1).rows().get(0).json())
                .isNotEqualTo(before.get(1).rows().get(0).json());
    }

    @Test
    void aPatchedSelectionEqualsAScan() {
        SeededProperty.check(ConsulJsonRowCacheTest.class, 4, seed -> {
            var query = new ConsulJsonRowCache.ServiceQuery(
                    new ConsulJsonBuilder("dc1"),
                    RowType.values()[(int) (seed % 3)],
                    List.of(),
                    instance -> instance.tags().contains("blue") ? instance.rows() : List.of());
            RandomCatalogViews.forEachOfOneCluster(seed, view -> {
                ConsulCatalog catalog = ConsulCatalog.of("default", view);
                ConsulJsonRowCache fresh = new ConsulJsonRowCache();
                assertThat(text(rows.select(query, catalog, Fixtures.service("a"), false).all().stream()))
                        .isEqualTo(text(view.instancesOf(Fixtures.service("a")).stream()
                                .map(each ->
                                        query.select().apply(fresh.of(query.format(), catalog, each, query.type())))));
            });
        });
    }

    private static List<String> text(Stream<List<ConsulJsonRowCache.Row>> rows) {
        return rows.flatMap(List::stream)
                .map(row -> new String(row.json(), StandardCharsets.UTF_8))
                .toList();
    }

    private List<EncodedInstance> encode(RowType shape) {
        ConsulCatalog catalog = ConsulCatalog.of("default", new CatalogView(registry.image()));
        return catalog.instancesOf("web")
                .map(instance -> rows.of(new ConsulJsonBuilder("dc1"), catalog, instance, shape))
                .toList();
    }
}
