package io.serviceregistry.node.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.lock.LockFence;
import io.serviceregistry.node.mirror.LinkFailure;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePSet;

class LockSuspensionFormatterTest {
    @Test
    void namesADenialAndItsRemedyButNoNamespace() {
        LockFence fence = LockFence.NONE.withHomes(TreePSet.of("west"), TreePSet.of("jobs"));

        assertThat(LockSuspensionFormatter.describe(fence, 0, Map.of("west", LinkFailure.Kind.PERMISSION_DENIED)))
                .contains("west failed with PERMISSION_DENIED", "DISCOVER", "--reclaim")
                .doesNotContain("jobs");
    }
}
