package io.serviceregistry.node.protocol.consul.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.consul.ConsulApiFixture;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BlockingQueryWaitersTest {
    private final ConsulCatalog catalog = ConsulCatalog.of("default", new CatalogView(StateImage.empty()));
    private final BlockingQueryWaiters waits = new BlockingQueryWaiters(2);

    @Test
    void oneCallerCannotMonopolizeBlockingQuerySlots() {
        var oldest = waits.add("greedy", BlockingQueryTopic.NAMES, 1, () -> Optional.of(catalog));
        var newest = waits.add("greedy", BlockingQueryTopic.NAMES, 1, () -> Optional.of(catalog));

        assertThat(waits.add("late", BlockingQueryTopic.NAMES, 1, () -> Optional.of(catalog)))
                .isNotDone();

        assertThat(oldest).isCompletedExceptionally();
        assertThat(newest).isNotDone();
        assertThat(waits.count()).isEqualTo(2);
        assertThatExceptionOfType(ConsulApiException.class)
                .isThrownBy(() -> waits.add("greedy", BlockingQueryTopic.NAMES, 1, () -> Optional.of(catalog)));
    }

    @Test
    void aQueryDoesNotMissAChangeThatWasHandledBeforeItWasAdded() {
        StateMachineDriver registry = StateMachineDriver.started();
        registry.apply(new RegisterInstance(
                ConsulApiFixture.nonConsulInstance("web", "p1").build(), Condition.NONE, 0));
        ConsulCatalog later = ConsulCatalog.of("default", new CatalogView(registry.image()));
        waits.wake(later);

        assertThat(waits.add("late", BlockingQueryTopic.NAMES, 1, () -> Optional.of(later)))
                .isCompleted();
        assertThat(waits.add("late", BlockingQueryTopic.NAMES, 1, Optional::empty))
                .as("unusable state")
                .isCompleted();
        assertThat(waits.count()).isZero();
    }
}
