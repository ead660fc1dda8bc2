package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.FinalizeUpgradeRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a rolling upgrade. "Old" nodes support this version's newest feature level and "new" nodes one level more, so a process of this
 * version always counts as old.
 */
@LongForm
class FeatureLevelClusterTest {
    private static final int OLD = FeatureLevel.NEWEST;
    private static final int NEW = OLD + 1;
    private static final String REJECTION = "feature level " + NEW + ", and this version supports levels up to " + OLD;

    /** Longer than the interval at which the leader polls all voters for their supported feature levels. */
    private static final Duration OBSERVATION = Duration.ofSeconds(4);

    @TempDir
    private Path directory;

    private final Map<String, Integer> supportedLevels =
            new ConcurrentHashMap<>(Map.of("n1", NEW, "n2", NEW, "n3", OLD));
    private InProcessCluster nodes;

    @BeforeEach
    void startCluster() throws Exception {
        nodes = new InProcessCluster(3, directory, """
                stop:
                  drain: 100ms
                  leadership: 500ms
                agreement:
                  interval-entries: 1
                """, id -> new NodeTestHooks() {
            @Override
            public Duration rollbackPeriod() {
                return Duration.ZERO;
            }

            @Override
            public int supportedLevel() {
                return supportedLevels.getOrDefault(id, OLD);
            }
        });
    }

    @AfterEach
    void stopCluster() throws Exception {
        nodes.close();
    }

    @Test
    void raisesTheLevelAfterTheLastUpgradeAndThenRejectsOldNodes() throws Exception {
        eventually(() -> assertThat(nodes.ids()).allMatch(id -> nodes.status(id).getReady()));
        eventually(() -> assertThat(nodes.ids()).allMatch(id -> nodes.status(id).getFeatureLevel() == OLD));
        await().during(OBSERVATION)
                .atMost(OBSERVATION.multipliedBy(3))
                .untilAsserted(() ->
                        assertThat(nodes.ids()).allMatch(id -> nodes.status(id).getFeatureLevel() == OLD));
        eventually(() -> assertThat(nodes.status("n3").getAgreedIndex()).isPositive());
        assertThat(nodes.status("n3").hasDivergence()).isFalse();

        nodes.stop("n3");
        await().during(OBSERVATION)
                .atMost(OBSERVATION.multipliedBy(3))
                .untilAsserted(
                        () -> assertThat(nodes.status("n1").getFeatureLevel()).isEqualTo(OLD));
        supportedLevels.put("n3", NEW);
        nodes.start("n3");
        eventually(() -> assertThat(nodes.ids())
                .allMatch(id -> nodes.status(id).getFeatureLevel() == NEW
                        && nodes.status(id).getSupportedFeatureLevel() == NEW));

        nodes.startNewNode("n4");
        eventually(() -> assertThatThrownBy(() -> nodes.admin(leader()).addMember(nodes.addMemberRequest("n4")))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining(
                        "n4 understands feature levels up to " + OLD + ", and the cluster is at level " + NEW));

        nodes.stop("n3");
        supportedLevels.put("n3", OLD);
        nodes.startAsync("n3");
        eventually(() ->
                assertThat(nodes.faults()).contains("the cluster is at " + REJECTION + ": it needs a newer version"));
    }

    @Test
    void anOldNodeExitsWithTheNewerLevelCode() throws Exception {
        supportedLevels.put("n3", NEW);
        nodes.stop("n3");
        nodes.start("n3");
        eventually(() -> assertThat(nodes.ids()).allMatch(id -> nodes.status(id).getFeatureLevel() == NEW));
        nodes.stop("n3");
        Path config = Files.writeString(directory.resolve("old-n3.yaml"), nodes.yaml("n3"));
        NodeProcessRunner.ExitResult result = new NodeProcessRunner(directory).run("--config", config.toString());
        assertThat(result.exitCode()).isEqualTo(ExitCode.NEWER_LEVEL.number()).isEqualTo(76);
        assertThat(String.join(" ", result.errorLines()) + Files.readString(new NodeProcessRunner(directory).output()))
                .contains(REJECTION);
    }

    @Test
    void finalizingNamesTheMemberThatPreventsIt() {
        eventually(() -> assertThatThrownBy(this::finalizeUpgrade)
                .hasMessageContaining("n3 supports only feature level " + OLD));
        nodes.stop("n3");
        eventually(() -> assertThatThrownBy(this::finalizeUpgrade).hasMessageContaining("n3 does not respond"));
        assertThat(nodes.status("n1").getFeatureLevel()).isLessThan(NEW);
    }

    private void finalizeUpgrade() {
        nodes.admin(leader()).finalizeUpgrade(FinalizeUpgradeRequest.getDefaultInstance());
    }

    private String leader() {
        return nodes.status("n1").getHeader().getLeaderId();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(assertion);
    }
}
