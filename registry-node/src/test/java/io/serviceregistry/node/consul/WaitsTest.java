package io.serviceregistry.node.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.serviceregistry.node.core.command.RegisterInstance;
import io.serviceregistry.node.core.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.LoggedRegistry;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WaitsTest {
    private final Catalog catalog = Catalog.of("default", new CatalogView(StateImage.empty()));
    private final Waits waits = new Waits(2);

    @Test
    void oneCallerCannotKeepAllBlockingQueriesFromAnother() {
        var oldest = waits.add("greedy", Topic.NAMES, 1, () -> Optional.of(catalog));
        var newest = waits.add("greedy", Topic.NAMES, 1, () -> Optional.of(catalog));

        assertThat(waits.add("late", Topic.NAMES, 1, () -> Optional.of(catalog)))
                .isNotDone();

        assertThat(oldest).isCompletedExceptionally();
        assertThat(newest).isNotDone();
        assertThat(waits.count()).isEqualTo(2);
        assertThatExceptionOfType(Refusal.class)
                .isThrownBy(() -> waits.add("greedy", Topic.NAMES, 1, () -> Optional.of(catalog)));
    }

    @Test
    void aQueryDoesNotMissAChangeThatWasHandledBeforeItWasAdded() {
        LoggedRegistry registry = LoggedRegistry.started();
        registry.apply(new RegisterInstance(Agent.foreign("web", "p1").build(), Condition.NONE, 0));
        Catalog later = Catalog.of("default", new CatalogView(registry.image()));
        waits.wake(later);

        assertThat(waits.add("late", Topic.NAMES, 1, () -> Optional.of(later))).isCompleted();
        assertThat(waits.add("late", Topic.NAMES, 1, Optional::empty))
                .as("unusable state")
                .isCompleted();
        assertThat(waits.count()).isZero();
    }
}
