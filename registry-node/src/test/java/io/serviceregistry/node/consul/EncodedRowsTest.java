package io.serviceregistry.node.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.consul.EncodedRows.Encoded;
import io.serviceregistry.node.consul.EncodedRows.Shape;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LoggedRegistry;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class EncodedRowsTest {
    private final LoggedRegistry registry = LoggedRegistry.started();
    private final EncodedRows rows = new EncodedRows(new Shapes("dc1"));

    @ParameterizedTest
    @EnumSource
    void aChangeEncodesOnlyItsOwnInstanceAgain(Shape shape) {
        List.of("a", "b", "c")
                .forEach(id -> registry.apply(
                        Fixtures.register(Agent.foreign("web", id).build())));
        List<Encoded> before = encode(shape);

        registry.apply(Fixtures.updateMetadata("web/b", 0, "colour", "blue"));

        List<Encoded> after = encode(shape);
        assertThat(after.get(0)).isSameAs(before.get(0));
        assertThat(after.get(2)).isSameAs(before.get(2));
        assertThat(after.get(1).rows().get(0).json())
                .isNotEqualTo(before.get(1).rows().get(0).json());
    }

    private List<Encoded> encode(Shape shape) {
        Catalog catalog = Catalog.of("default", new CatalogView(registry.image()));
        return catalog.instancesOf("web")
                .map(instance -> rows.of(catalog, instance, shape))
                .toList();
    }
}
