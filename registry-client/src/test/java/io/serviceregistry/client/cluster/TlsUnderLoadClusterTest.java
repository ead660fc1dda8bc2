package io.serviceregistry.client.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.NodeStatus;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.node.config.TlsMode;
import io.serviceregistry.node.testkit.Authority;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.NodeFiles;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes certificates, root CAs and TLS modes under load. No call may fail, no lease may expire, and the watch must miss no change. */
@LongForm
@Tag("soak")
class TlsUnderLoadClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration CONNECTION_AGE = Duration.ofSeconds(6);
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    private Authority authority;
    private NodeProcesses nodes;
    private TlsMode mode = TlsMode.OFF;

    @BeforeEach
    void start() throws Exception {
        authority = new Authority();
        trust(authority);
        renew(authority);
        nodes = NodeProcesses.planned(NODES.size(), directory, Site.LOOPBACK)
                .withSettings(id -> files(id).section(mode) + "  reload-every: 500ms\n  connection-age: "
                        + CONNECTION_AGE.toSeconds() + "s\n")
                .startAndAwait();
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void aClusterGoesToTlsChangesItsRootAndGoesBack() throws Exception {
        try (Application plain = new Application("before", client())) {
            restartAll(TlsMode.ACCEPT, plain);
            restartAll(TlsMode.PREFER, plain);
        }
        try (Application secure = new Application(
                "secure", client().tls(ClientTls.trusting(files("n1").ca())))) {
            restartAll(TlsMode.REQUIRED, secure);
            Authority next = new Authority();
            trust(authority, next);
            awaitNewConnections(secure, renew(authority));
            awaitNewConnections(secure, renew(next));
            trust(next);
            awaitNewConnections(secure, renew(next));
            restartAll(TlsMode.PREFER, secure);
        }
        try (Application plain = new Application("after", client())) {
            restartAll(TlsMode.ACCEPT, plain);
            restartAll(TlsMode.OFF, plain);
        }
    }

    private void restartAll(TlsMode next, Application application) {
        mode = next;
        for (String id : NODES) {
            nodes.process(id).signal("TERM");
            assertThat(nodes.awaitExit(id, PATIENCE)).as(() -> nodes.log(id)).isZero();
            nodes.start(id);
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(
                            () -> assertThat(application.status(id).ready()).isTrue());
        }
    }

    /** Waits until all nodes have used certificates with the given expiry time for longer than the maximum connection age. */
    private void awaitNewConnections(Application application, Instant end) {
        await().atMost(PATIENCE)
                .during(CONNECTION_AGE.multipliedBy(3).dividedBy(2))
                .untilAsserted(() -> assertThat(NODES)
                        .allSatisfy(
                                id -> assertThat(application.status(id).tls().certificateExpiresAt())
                                        .isEqualTo(end)));
    }

    /** Issues new certificates for all nodes, and returns their expiry time. */
    private Instant renew(Authority issuer) throws Exception {
        Instant end = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 3_600);
        for (String id : NODES) {
            files(id)
                    .use(issuer.issue(
                            Authority.request("spiffe://test/node/" + id).notAfter(end)));
        }
        return end;
    }

    private void trust(Authority... roots) throws IOException {
        for (String id : NODES) {
            files(id).trust(roots);
        }
    }

    private NodeFiles files(String id) {
        return new NodeFiles(directory, "test", id);
    }

    private RegistryClient.Builder client() {
        return RegistryClient.builder().addresses(nodes.addresses()).callDeadline(PATIENCE);
    }

    /** A workload that renews leases, writes and watches. Closing it asserts that nothing failed or was missed. */
    private final class Application implements AutoCloseable {
        private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        private final AtomicInteger written = new AtomicInteger();
        private final RegistryClient client;
        private final List<Registration> kept;
        private final InstanceWatch watch;
        private final Future<?> writes;

        Application(String service, RegistryClient.Builder builder) {
            client = builder.build();
            kept = IntStream.range(0, 100)
                    .mapToObj(i -> client.keepRegistered(InstanceSpec.of(InstanceKey.of(service, "kept-" + i))))
                    .toList();
            kept.forEach(each -> each.awaitRegistered(PATIENCE));
            watch = client.watch(WatchQuery.of(service));
            writes = writer.scheduleWithFixedDelay(
                    () -> client.register(InstanceSpec.of(InstanceKey.of(service, "w-" + written.incrementAndGet()))
                            .withLease(LeasePolicy.withoutTtl())),
                    0,
                    20,
                    TimeUnit.MILLISECONDS);
        }

        NodeStatus status(String id) {
            return client.status(nodes.address(id));
        }

        @Override
        public void close() throws InterruptedException, ExecutionException {
            try (client) {
                writer.shutdown();
                assertThat(writer.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                if (!writes.isCancelled()) {
                    writes.get(); // rethrows the exception of a failed write
                }
                assertThat(written).hasPositiveValue();
                await().atMost(PATIENCE)
                        .untilAsserted(
                                () -> assertThat(watch.current().instances()).hasSize(kept.size() + written.get()));
                assertThat(watch.current().all()).allMatch(instance -> instance.lapses() == 0);
            }
        }
    }
}
