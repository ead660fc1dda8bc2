package io.serviceregistry.node.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.testkit.StateMachineDriver;
import org.junit.jupiter.api.Test;

class BootstrapIdTest {
    private static final long ID = 1_800_000_000_000_123L;

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @Test
    void leaseIdsStartAtTheBootstrapIdAndEarlierLeasesRemain() {
        registry.register("payments/before");
        bootstrap(ID);
        registry.register("payments/after");

        assertThat(registry.image().leases().keySet()).containsExactly(1L, ID);
    }

    @Test
    void keepsTheFirstBootstrapId() {
        bootstrap(ID);
        bootstrap(ID + 1_000);

        assertThat(registry.image().bootstrapId()).isEqualTo(ID);
        assertThat(registry.image().scalars().nextLeaseId()).isEqualTo(ID);
    }

    @Test
    void aClockInThePastDoesNotRepeatLeaseIds() {
        registry.register("payments/before");
        bootstrap(0);

        assertThat(registry.image().bootstrapId()).isEqualTo(2);
    }

    @Test
    void aRestoreClearsTheBootstrapId() {
        bootstrap(ID);

        assertThat(BackupRestorer.of(registry.image()).bootstrapId()).isZero();
    }

    @Test
    void isRejectedBelowItsFeatureLevel() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.PROBES));

        assertThat(registry.apply(new FoundCluster(ID)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.FEATURE_LEVEL_TOO_LOW, 6));
    }

    private void bootstrap(long id) {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.BOOTSTRAP_ID));
        registry.apply(new FoundCluster(id));
    }
}
