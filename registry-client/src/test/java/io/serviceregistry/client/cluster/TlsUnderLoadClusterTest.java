package io.serviceregistry.client.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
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
    private static final Duration SOAK_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration CONNECTION_AGE = Duration.ofSeconds(6);
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    private TestCertificateAuthority authority;
    private NodeProcesses nodes;
    private NodeTlsMode mode = NodeTlsMode.OFF;

    @BeforeEach
    void start() throws Exception {
        authority = new TestCertificateAuthority();
        trust(authority);
        renew(authority);
        nodes = NodeProcesses.planned(NODES.size(), directory, NodeEnvironment.LOOPBACK)
                .withSettings(id -> files(id).section(mode) + "  reload-every: 500ms\n  connection-age: "
                        + CONNECTION_AGE.toSeconds() + "s\n")
                .startAndAwait();
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void enablesTlsRotatesTheRootAndDisablesTls() throws Exception {
        try (Application plain = new Application("before", client())) {
            restartAll(NodeTlsMode.ACCEPT, plain);
            restartAll(NodeTlsMode.PREFER, plain);
        }
        try (Application secure = new Application(
                "secure", client().tls(ClientTls.trusting(files("n1").ca())))) {
            restartAll(NodeTlsMode.REQUIRED, secure);
            TestCertificateAuthority next = new TestCertificateAuthority();
            trust(authority, next);
            awaitNewConnections(secure, renew(authority));
            awaitNewConnections(secure, renew(next));
            trust(next);
            awaitNewConnections(secure, renew(next));
            restartAll(NodeTlsMode.PREFER, secure);
        }
        try (Application plain = new Application("after", client())) {
            restartAll(NodeTlsMode.ACCEPT, plain);
            restartAll(NodeTlsMode.OFF, plain);
        }
    }

    private void restartAll(NodeTlsMode next, Application application) {
        mode = next;
        for (String id : NODES) {
            nodes.process(id).signal("TERM");
            assertThat(nodes.awaitExit(id, SOAK_TIMEOUT))
                    .as(() -> nodes.log(id))
                    .isZero();
            nodes.start(id);
            await().atMost(SOAK_TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(
                            () -> assertThat(application.status(id).getReady()).isTrue());
        }
    }

    /** Waits until all nodes have used certificates with the given expiry time for longer than the maximum connection age. */
    private void awaitNewConnections(Application application, Instant expiry) {
        await().atMost(SOAK_TIMEOUT)
                .during(CONNECTION_AGE.multipliedBy(3).dividedBy(2))
                .untilAsserted(() -> assertThat(NODES)
                        .allSatisfy(
                                id -> assertThat(application.status(id).getTls().getCertificateExpiresAtMillis())
                                        .isEqualTo(expiry.toEpochMilli())));
    }

    /** Issues new certificates for all nodes, and returns their expiry time. */
    private Instant renew(TestCertificateAuthority issuer) throws Exception {
        Instant expiry = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 3_600);
        for (String id : NODES) {
            files(id)
                    .use(issuer.issue(TestCertificateAuthority.request("spiffe://test/node/" + id)
                            .notAfter(expiry)));
        }
        return expiry;
    }

    private void trust(TestCertificateAuthority... roots) throws IOException {
        for (String id : NODES) {
            files(id).trust(roots);
        }
    }

    private NodeTlsFiles files(String id) {
        return new NodeTlsFiles(directory, "test", id);
    }

    private RegistryClient.Builder client() {
        return RegistryClient.builder().addresses(nodes.addresses()).callDeadline(SOAK_TIMEOUT);
    }

    /** A workload that renews leases, writes and watches. Closing it asserts that nothing failed or was missed. */
    private final class Application implements AutoCloseable {
        private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        private final AtomicInteger written = new AtomicInteger();
        private final RegistryClient client;
        private final List<Registration> registrations;
        private final InstanceWatch watch;
        private final Future<?> writes;

        Application(String service, RegistryClient.Builder builder) {
            client = builder.build();
            registrations = IntStream.range(0, 100)
                    .mapToObj(i -> client.keepRegistered(InstanceSpec.of(InstanceKey.of(service, "kept-" + i))))
                    .toList();
            registrations.forEach(each -> each.awaitRegistered(SOAK_TIMEOUT));
            watch = client.watch(WatchQuery.of(service));
            writes = writer.scheduleWithFixedDelay(
                    () -> client.register(InstanceSpec.of(InstanceKey.of(service, "w-" + written.incrementAndGet()))
                            .withLease(LeasePolicy.withoutTtl())),
                    0,
                    20,
                    TimeUnit.MILLISECONDS);
        }

        StatusResponse status(String id) {
            return AdminCalls.of(client).at(nodes.address(id)).call(AdminServiceGrpc.getStatusMethod());
        }

        @Override
        public void close() throws InterruptedException, ExecutionException {
            try (client) {
                writer.shutdown();
                assertThat(writer.awaitTermination(SOAK_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                if (!writes.isCancelled()) {
                    writes.get(); // rethrows the exception of a failed write
                }
                assertThat(written).hasPositiveValue();
                await().atMost(SOAK_TIMEOUT)
                        .untilAsserted(() ->
                                assertThat(watch.current().instances()).hasSize(registrations.size() + written.get()));
                assertThat(watch.current().all()).allMatch(instance -> instance.lapses() == 0);
            }
        }
    }
}
