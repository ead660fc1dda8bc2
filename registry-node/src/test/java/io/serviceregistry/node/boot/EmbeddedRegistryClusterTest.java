package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.core.common.FeatureLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedRegistryClusterTest {
    @Test
    void startsOnTheDataOfAnEarlierRelease(@TempDir Path directory) throws Exception {
        NodeTestHooks earlier = new NodeTestHooks() {
            @Override
            public int supportedLevel() {
                return FeatureLevel.OLDEST_SERVED;
            }
        };
        try (InProcessCluster nodes = new InProcessCluster(
                1, directory, id -> InProcessCluster.QUICK_STOP, id -> earlier, "embedded", Optional.empty())) {
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() ->
                            assertThat(nodes.status("n1").getFeatureLevel()).isEqualTo(FeatureLevel.OLDEST_SERVED));
        }

        assertThatCode(() -> EmbeddedRegistry.start(directory.resolve("n1")).close())
                .doesNotThrowAnyException();
    }
}
