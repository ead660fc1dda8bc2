package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadyPortsClusterTest {
    @Test
    void theHttpPortListensAsSoonAsGrpcReportsReady(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP)) {
            cluster.stop("n1");
            cluster.startAsync("n1");

            await().atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(5))
                    .ignoreExceptions()
                    .until(() -> {
                        cluster.channel("n1").resetConnectBackoff();
                        return cluster.status("n1").getReady();
                    });

            URI http = URI.create(cluster.http("n1"));
            try (Socket socket = new Socket(http.getHost(), http.getPort())) {
                assertThat(socket.isConnected()).isTrue();
            }
            await().until(() -> cluster.isRunning("n1"));
        }
    }
}
