package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.testkit.LongForm;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocks a thread of the leader of three nodes. */
class StalledThreadClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final HttpClient http = HttpClient.newHttpClient();
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    private volatile String blocked = "";
    private InProcessCluster nodes;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        nodes = new InProcessCluster(3, directory, InProcessCluster.QUICK_STOP, BlockingHooks::new);
        nodes.ids().forEach(this::awaitWrite);
    }

    @AfterEach
    void stop() throws Exception {
        resumed.complete(true);
        nodes.close();
    }

    @Test
    void aLeaderWithABlockedProposerIsReplacedAndRecovers() throws Exception {
        String stalled = blockLeader("propose");
        assertThat(get(stalled, "/livez")).startsWith("200");

        resumed.complete(true);

        awaitStatus(stalled, "/readyz", "200");
        awaitWrite(stalled);
        assertThat(nodes.faults()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"apply", "completion"})
    @LongForm
    void aLeaderWithAnotherBlockedThreadIsReplacedAndRecovers(String thread) throws Exception {
        String stalled = blockLeader(thread);

        resumed.complete(true);

        awaitStatus(stalled, "/readyz", "200");
        awaitWrite(stalled);
        assertThat(nodes.faults()).isEmpty();
    }

    @Test
    @LongForm
    void onlyAStalledNodeFailsLivenessAndNoneIsElectedUntilOneResumes() throws Exception {
        String first = blockLeader("propose");
        String second = leader(nodes.others(first).get(0));
        String third = nodes.others(first).stream()
                .filter(id -> !id.equals(second))
                .findFirst()
                .orElseThrow();
        blocked = second + "/propose";
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(leader(third)).isEqualTo(third));
        nodes.stop(third);
        long term = nodes.status(first).getTerm();

        awaitStatus(first, "/livez", "503 the propose thread has made no progress");
        awaitStatus(second, "/livez", "503");
        assertThat(nodes.status(first).getTerm()).as("no election").isBetween(term, term + 1);

        resumed.complete(true);
        awaitStatus(first, "/livez", "200");
        awaitWrite(first);
        assertThat(nodes.faults()).isEmpty();
    }

    @Test
    @LongForm
    void aNodeWithoutAQuorumStaysLive() {
        String leader = leader("n1");
        nodes.others(leader).forEach(nodes::stop);

        await().during(Duration.ofSeconds(65))
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    assertThat(get(leader, "/livez")).startsWith("200");
                    assertThat(get(leader, "/readyz")).doesNotContain("no progress");
                });
    }

    /** Blocks a thread of the leader, waits until the other nodes serve writes without it, and returns its id. */
    private String blockLeader(String thread) throws Exception {
        String leader = leader("n1");
        blocked = leader + '/' + thread;
        if (thread.equals("completion")) {
            ThreadPoolExecutor pool = nodes.threads(leader).completions();
            IntStream.range(0, pool.getCorePoolSize()).forEach(each -> pool.execute(resumed::join));
        }
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(get(leader, "/readyz"))
                        .startsWith("503")
                        .contains("the " + thread + " thread has made no progress"));
        for (String other : nodes.others(leader)) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(leader(other)).isNotEqualTo(leader));
            awaitWrite(other);
        }
        return leader;
    }

    private String leader(String askedNode) {
        return await().atMost(PATIENCE)
                .until(() -> nodes.status(askedNode).getHeader().getLeaderId(), id -> !id.isEmpty());
    }

    private void awaitWrite(String id) {
        String body =
                "{\"instance\": {\"key\": {\"instance_id\": \"a\"}, \"endpoints\": [{\"uri\": \"http://10.0.0.1:80\"}]}}";
        HttpRequest.Builder request = request(id, "/v1/namespaces/default/services/orders/instances")
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body));
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(send(request)).startsWith("200"));
    }

    private void awaitStatus(String id, String path, String start) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(get(id, path)).startsWith(start));
    }

    private String get(String id, String path) throws Exception {
        return send(request(id, path));
    }

    private HttpRequest.Builder request(String id, String path) {
        return HttpRequest.newBuilder(URI.create(nodes.http(id) + path)).timeout(PATIENCE);
    }

    private String send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    /** Blocks the thread that {@link #blocked} names, when it handles the next entry that its node proposes. */
    private final class BlockingHooks implements NodeTestHooks {
        private final String id;

        BlockingHooks(String id) {
            this.id = id;
        }

        @Override
        public Replicator replicator(RatisNode raft, ViewPublisher views) {
            return new Replicator() {
                @Override
                public int sizeOf(LoggedCommand command) {
                    return raft.replicator().sizeOf(command);
                }

                @Override
                public CompletableFuture<List<CommandResult>> propose(LogEntry entry) {
                    blockIf("propose");
                    Thread proposer = Thread.currentThread();
                    return raft.replicator().propose(entry).whenComplete((results, failure) -> {
                        if (failure == null && !Thread.currentThread().equals(proposer)) {
                            blockIf("apply");
                        }
                    });
                }
            };
        }

        private void blockIf(String thread) {
            if (blocked.equals(id + '/' + thread)) {
                resumed.join();
            }
        }
    }
}
