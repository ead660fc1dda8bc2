package io.serviceregistry.node.boot;

import static io.serviceregistry.node.testkit.NodeProcessSteps.TIMEOUT;
import static io.serviceregistry.node.testkit.NodeProcessSteps.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a voter and a read replica log while the cluster has no quorum. */
@LongForm
class LeaderLossClusterTest {
    private static final String WARNING = "This node has had no leader for";
    private static final String RECOVERY = "This node has a leader again after";

    @Test
    void theSurvivorsWarnOnceAndReportTheNewLeader(@TempDir Path directory) {
        try (NodeProcesses nodes = NodeProcesses.planned(2, directory, NodeEnvironment.LOOPBACK)) {
            List<String> survivors = List.of("n1", nodes.addReplica());
            nodes.startAndAwait();
            nodes.start(survivors.get(1));
            survivors.forEach(id -> register(nodes.address(id)));
            Map<String, Integer> earlier = survivors.stream()
                    .collect(Collectors.toMap(id -> id, id -> nodes.log(id).length()));

            nodes.kill("n2");
            await().atMost(TIMEOUT)
                    .until(() ->
                            survivors.stream().allMatch(id -> nodes.log(id).indexOf(WARNING, earlier.get(id)) >= 0));
            nodes.start("n2");

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(survivors)
                            .allSatisfy(id -> assertThat(nodes.log(id).substring(earlier.get(id)))
                                    .containsOnlyOnce(WARNING)
                                    .containsPattern("WARN .*" + WARNING + ".* do not respond: n2\\.")
                                    .containsSubsequence(WARNING, RECOVERY)));
        }
    }
}
