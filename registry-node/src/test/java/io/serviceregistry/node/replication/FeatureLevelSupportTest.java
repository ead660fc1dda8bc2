package io.serviceregistry.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.common.FeatureLevel;
import org.junit.jupiter.api.Test;

class FeatureLevelSupportTest {
    @Test
    void aHeldLevelIsRaisedAutomaticallyOnlyInANewCluster() {
        FeatureLevelSupport held = new FeatureLevelSupport(9, true);

        assertThat(held.automaticLimit(5)).isEqualTo(5);
        assertThat(held.automaticLimit(FeatureLevel.FIRST)).isEqualTo(9);
    }

    @Test
    void otherwiseTheLevelRisesToTheHighestSupportedOne() {
        assertThat(new FeatureLevelSupport(9, false).automaticLimit(5)).isEqualTo(9);
    }
}
