package io.serviceregistry.cli.kubernetes.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.cli.kubernetes.FakeKubeApiServer;
import io.serviceregistry.cli.kubernetes.KubeFixtures;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.SystemCliClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the watch loop against a fake API server that has the Services a, b and c, on two pages. */
class KubeResourceWatcherTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration NEVER = Duration.ofHours(1);

    private final Map<String, Boolean> listedByName = new ConcurrentHashMap<>();
    private final List<String> removed = new CopyOnWriteArrayList<>();
    private final List<String> reports = new CopyOnWriteArrayList<>();
    private FakeKubeApiServer server;
    private Thread thread;

    @TempDir
    private Path folder;

    @BeforeEach
    void startServer() throws IOException {
        server = new FakeKubeApiServer();
        Stream.of("a", "b", "c").forEach(name -> server.put(KubeFixtures.service(name)));
        Files.writeString(folder.resolve("token"), "first\n");
    }

    @AfterEach
    void stop() throws InterruptedException {
        thread.interrupt();
        thread.join();
        server.close();
    }

    @Test
    void listsAllPagesAndThenFollowsEventsAndAnExpiredWatch() {
        start(NEVER, NEVER, TIMEOUT);
        assertThat(listedByName).isEqualTo(Map.of("a", true, "b", true, "c", true));

        server.put(KubeFixtures.service("Not a name"));
        server.put(KubeFixtures.service("d"));
        server.delete("Service", "a");
        eventually(() -> assertThat(removed).containsExactly("a by an event"));
        assertThat(listedByName).containsEntry("d", false);
        assertThat(reports).anyMatch(report -> report.contains("metadata.name: 'Not a name'"));

        server.changeUnobserved(() -> server.delete("Service", "b"));
        eventually(() -> assertThat(removed).containsExactly("a by an event", "b by a list"));
        assertThat(reports).contains("relisting").noneMatch(report -> report.startsWith("cannot read"));
    }

    @Test
    void aFailedOrBrokenPageRemovesNothing() throws IOException {
        start(NEVER, NEVER, TIMEOUT);
        String start = "{'kind':'ServiceList','metadata':{'resourceVersion':'9'";
        String[][] faults = {
            {"403", "{'message':'services is forbidden'}", "403: services is forbidden"},
            {"410", "{'message':'the continue token is too old'}", "410: the continue token is too old"},
            {"502", "<html>Bad Gateway</html>", "responded with 502"},
            {"200", "", "not a complete ServiceList"},
            {"200", "<html>Log in</html>", "not valid JSON"},
            {"200", "{'kind':'Status','items':[],'metadata':{'resourceVersion':'9'}}", "not a complete ServiceList"},
            {"200", start + "},'items':[", "not valid JSON"},
            {"200", start + "}}", "not a complete ServiceList"},
            {"200", start + ",'continue':'2'},'items':[]}", "repeated a page"},
            {
                "200",
                start + "},'items':[{'a':'" + "x".repeat(DeadlineBodyStream.MAX_OBJECT_BYTES) + "'}]}",
                "exceeds 8 MiB"
            }
        };
        for (String[] fault : faults) {
            reports.clear();
            server.fail(new FakeKubeApiServer.Fault(
                    uri -> uri.contains("continue="), Integer.parseInt(fault[0]), fault[1]));
            eventually(() -> assertThat(reports).anyMatch(report -> report.contains(fault[2])));
        }
        Files.writeString(folder.resolve("token"), "second\n");
        server.put(KubeFixtures.service("d"));
        server.fail(null);

        eventually(() -> assertThat(listedByName).containsOnlyKeys("a", "b", "c", "d"));
        eventually(() -> assertThat(server.lastAuthorization()).isEqualTo("Bearer second"));
        assertThat(removed).isEmpty();
    }

    @Test
    void longAndDeeplyNestedKeysInOneObjectDoNotFailTheList() {
        String fields = "{'f:" + "x".repeat(60_000) + "':" + "{'f:a':".repeat(9_000) + "{}" + "}".repeat(9_001);
        server.fail(new FakeKubeApiServer.Fault(
                uri -> uri.contains("continue="),
                200,
                "{'kind':'ServiceList','metadata':{'resourceVersion':'99'},'items':[{'metadata':{'namespace':'shop',"
                        + "'name':'odd','managedFields':[{'fieldsV1':" + fields + "}]}}]}"));
        start(NEVER, NEVER, TIMEOUT);

        assertThat(listedByName).containsOnlyKeys("a", "b", "odd");
    }

    @Test
    void aSilentWatchTimesOutAndIsFollowedByAList() {
        server.setSilent(true);
        start(NEVER, Duration.ofSeconds(1), Duration.ofMillis(300));
        server.put(KubeFixtures.service("d"));

        eventually(() -> assertThat(listedByName).containsEntry("d", true));
        assertThat(reports).anyMatch(report -> report.contains("timed out"));
    }

    @Test
    void aPeriodicListFindsAChangeThatNoWatchReports() {
        start(Duration.ofMillis(600), NEVER, TIMEOUT);
        server.putUnreported(KubeFixtures.service("d"));

        eventually(() -> assertThat(listedByName).containsEntry("d", true));
        assertThat(reports).containsOnly("connected", "relisting");
    }

    private void start(Duration relistInterval, Duration watchTimeout, Duration timeout) {
        CliClock clock = new SystemCliClock();
        KubeObjectCache cache = new KubeObjectCache((changes, listed) -> changes.forEach((name, state) -> {
            listedByName.put(name.name(), listed);
            if (state.service() == null) {
                removed.add(name.name() + (listed ? " by a list" : " by an event"));
            }
        }));
        KubeResourceWatcher.Listener listener = new KubeResourceWatcher.Listener() {
            @Override
            public void connected() {
                reports.add("connected");
            }

            @Override
            public void relisting() {
                reports.add("relisting");
            }

            @Override
            public void disconnected(String reason) {
                reports.add(reason);
            }

            @Override
            public void skipped(String problem) {
                reports.add(problem);
            }
        };
        thread = new Thread(new KubeResourceWatcher(
                new KubeApiClient(server.url(), null, folder.resolve("token"), timeout, clock),
                KubeResource.SERVICES,
                KubeResource.ALL_NAMESPACES,
                cache,
                new KubeResourceWatcher.Timing(relistInterval, watchTimeout, Duration.ofMillis(5)),
                clock,
                listener));
        thread.start();
        eventually(() -> assertThat(reports).contains("connected"));
    }

    private static void eventually(Runnable assertion) {
        await().pollInterval(Duration.ofMillis(5)).atMost(TIMEOUT).untilAsserted(assertion::run);
    }
}
