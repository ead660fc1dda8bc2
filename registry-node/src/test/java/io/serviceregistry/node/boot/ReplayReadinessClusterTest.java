package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.linecorp.armeria.client.WebClient;
import io.serviceregistry.node.raft.FaultyRaftMembers;
import io.serviceregistry.node.raft.RaftDependencies;
import io.serviceregistry.node.raft.RaftSettings;
import io.serviceregistry.node.raft.RatisNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplayReadinessClusterTest {
    private volatile CompletableFuture<Void> mayApply = CompletableFuture.completedFuture(null);

    private final NodeTestHooks hooks = new NodeTestHooks() {
        @Override
        public RatisNode raft(RaftSettings settings, RaftDependencies deps) throws IOException {
            return FaultyRaftMembers.withSlowApply(settings, deps, mayApply::join);
        }
    };

    @Test
    void theReadinessCheckShowsTheProgressOfAReplay(@TempDir Path directory) throws Exception {
        try (var nodes = new InProcessCluster(1, directory, "", id -> hooks)) {
            awaitReadiness(nodes, "\"ready\":true");
            nodes.stop("n1");
            mayApply = new CompletableFuture<>();
            try {
                nodes.start("n1");
                awaitReadiness(nodes, "it is replaying its log (1 of ");
            } finally {
                mayApply.complete(null);
            }
            awaitReadiness(nodes, "\"ready\":true");
        }
    }

    private static void awaitReadiness(InProcessCluster nodes, String text) {
        var http = WebClient.of(nodes.http("n1")).blocking();
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(http.get("/readyz").contentUtf8()).contains(text));
    }
}
