package io.serviceregistry.node.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.command.FoundCluster;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Rejection;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.testkit.LoggedRegistry;
import org.junit.jupiter.api.Test;

class FoundingIdTest {
    private static final long ID = 1_800_000_000_000_123L;

    private final LoggedRegistry registry = LoggedRegistry.started();

    @Test
    void leaseIdsCountFromTheFoundingIdAndEarlierLeasesStay() {
        registry.register("payments/before");
        found(ID);
        registry.register("payments/after");

        assertThat(registry.image().leases().keySet()).containsExactly(1L, ID);
    }

    @Test
    void theFirstFoundingIdStays() {
        found(ID);
        found(ID + 1_000);

        assertThat(registry.image().foundingId()).isEqualTo(ID);
        assertThat(registry.image().scalars().nextLeaseId()).isEqualTo(ID);
    }

    @Test
    void aClockInThePastDoesNotRepeatLeaseIds() {
        registry.register("payments/before");
        found(0);

        assertThat(registry.image().foundingId()).isEqualTo(2);
    }

    @Test
    void aRestoredClusterIsFoundedAgain() {
        found(ID);

        assertThat(Restoration.of(registry.image()).foundingId()).isZero();
    }

    @Test
    void releasedLevelsRejectIt() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.PROBES));

        assertThat(registry.apply(new FoundCluster(ID)))
                .isEqualTo(new Outcome.Rejected(Rejection.FEATURE_LEVEL_TOO_LOW, 6));
    }

    private void found(long id) {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.FOUNDING_ID));
        registry.apply(new FoundCluster(id));
    }
}
