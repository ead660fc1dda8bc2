package io.serviceregistry.node.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.testkit.StateMachineDriver;
import org.junit.jupiter.api.Test;

/** Tests how the cluster's feature level is raised and persisted. */
class FeatureLevelTest {
    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @Test
    void startsAtTheFirstLevel() {
        assertThat(registry.image().featureLevel()).isEqualTo(FeatureLevel.FIRST);
    }

    @Test
    void isRaisedByTheLeaderWithoutChangingTheRevision() {
        long revision = registry.image().revision();
        assertThat(registry.apply(new RaiseFeatureLevel(registry.term(), 3))).isEqualTo(CommandOutcome.DONE);
        assertThat(registry.image().featureLevel()).isEqualTo(3);
        assertThat(registry.image().revision()).isEqualTo(revision);
        assertThat(registry.lastChanges()).isEmpty();
    }

    @Test
    void neverDecreases() {
        registry.apply(new RaiseFeatureLevel(registry.term(), 3));
        registry.apply(new RaiseFeatureLevel(registry.term(), 2));
        registry.apply(new RaiseFeatureLevel(registry.term(), -1));
        assertThat(registry.image().featureLevel()).isEqualTo(3);
    }

    @Test
    void isNotRaisedByALeaderOfAnotherTerm() {
        registry.apply(new RaiseFeatureLevel(registry.term() - 1, 3));
        assertThat(registry.image().featureLevel()).isEqualTo(FeatureLevel.FIRST);
    }

    @Test
    void survivesARestartAndIsInTheDigest() {
        long before = registry.digest();
        registry.apply(new RaiseFeatureLevel(registry.term(), 3));
        long raised = registry.digest();
        assertThat(raised).isNotEqualTo(before);
        registry.restart();
        assertThat(registry.image().featureLevel()).isEqualTo(3);
        assertThat(registry.digest()).isEqualTo(raised);
    }
}
