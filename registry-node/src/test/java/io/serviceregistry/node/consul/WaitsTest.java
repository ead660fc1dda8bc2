package io.serviceregistry.node.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import org.junit.jupiter.api.Test;

class WaitsTest {
    private final Catalog catalog = Catalog.of("default", new CatalogView(StateImage.empty()));
    private final Waits waits = new Waits(2);

    @Test
    void oneCallerCannotKeepAllBlockingQueriesFromAnother() {
        var oldest = waits.add("greedy", Topic.NAMES, 1, catalog);
        var newest = waits.add("greedy", Topic.NAMES, 1, catalog);

        assertThat(waits.add("late", Topic.NAMES, 1, catalog)).isNotDone();

        assertThat(oldest).isCompletedExceptionally();
        assertThat(newest).isNotDone();
        assertThat(waits.count()).isEqualTo(2);
        assertThatExceptionOfType(Refusal.class).isThrownBy(() -> waits.add("greedy", Topic.NAMES, 1, catalog));
    }
}
