package io.serviceregistry.client;

import static io.serviceregistry.client.testkit.LongAwait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.pkitesting.X509Bundle;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.client.testkit.TestServerTls;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the client against nodes with matching and mismatching TLS settings, over real sockets. */
@Timeout(180)
class ClientTlsIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ServiceQuery PAYMENTS = ServiceQuery.of("payments");

    private final List<AutoCloseable> open = new ArrayList<>();
    private TestCertificateAuthority ca;
    private Path roots;

    @BeforeEach
    void trustOneCa(@TempDir Path folder) throws Exception {
        ca = new TestCertificateAuthority();
        roots = Files.writeString(folder.resolve("ca.pem"), ca.root().getCertificatePEM());
    }

    @AfterEach
    void closeAll() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
    }

    @Test
    void rejectsACertificateOfAnotherCaBeforeSending() throws Exception {
        ScriptedNode node = node(new TestCertificateAuthority().node("c", "n1"));
        assertRejected(client(node), "is not trusted by the roots of " + roots);
        assertThat(node.received(Object.class)).isEmpty();
    }

    @Test
    void jvmRootsDoNotTrustAPrivateCa() throws Exception {
        assertRejected(
                opened(builder(node(ca.node("c", "n1")))
                        .tls(ClientTls.trustingJvmRoots())
                        .build()),
                "is not trusted by the roots of the JVM");
    }

    @Test
    void rejectsAnExpiredCertificateWithItsDate() throws Exception {
        X509Bundle old = ca.issue(TestCertificateAuthority.request()
                .notBefore(Instant.parse("2020-01-01T00:00:00Z"))
                .notAfter(Instant.parse("2020-04-01T00:00:00Z")));
        assertRejected(client(node(old)), "expired at 2020-04-01T00:00:00Z");
    }

    @Test
    void thereIsNoFallBackToPlaintext() {
        ScriptedNode plain = opened(new ScriptedNode("n1"));
        assertThatThrownBy(
                        () -> AdminCalls.of(client(plain)).at(plain.address()).call(AdminServiceGrpc.getStatusMethod()))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("plaintext");
        assertThat(plain.received(Object.class)).isEmpty();
    }

    @Test
    void plaintextClientErrorSuggestsTls() throws Exception {
        ScriptedNode node = node(ca.node("c", "n1"));
        RegistryClient plain = opened(builder(node).build());
        await().untilAsserted(() -> assertThatThrownBy(
                        () -> AdminCalls.of(plain).at(node.address()).call(AdminServiceGrpc.getStatusMethod()))
                .hasMessageContaining("requires TLS"));
    }

    @Test
    void failsOverFromANodeWithAnUntrustedCertificate() throws Exception {
        ScriptedNode good = node(ca.node("c", "n1"));
        assertThat(client(node(new TestCertificateAuthority().node("c", "n2")), good)
                        .discover(PAYMENTS)
                        .instances())
                .isEmpty();
    }

    @Test
    void reloadsRootCertificates() throws Exception {
        TestCertificateAuthority next = new TestCertificateAuthority();
        RegistryClient client = client(node(next.node("c", "n1")));
        Files.writeString(roots, next.root().getCertificatePEM(), StandardOpenOption.APPEND);
        await().ignoreException(UnavailableException.class)
                .untilAsserted(
                        () -> assertThat(client.discover(PAYMENTS).instances()).isEmpty());
    }

    @Test
    @LongForm
    void reloadsTheClientCertificate() throws Exception {
        SslContext tls = TestServerTls.withClientAuth(ca.node("c", "n1"), ca.root(), ClientAuth.REQUIRE);
        AtomicInteger connections = new AtomicInteger();
        ServerTransportFilter counting = new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes transport) {
                connections.incrementAndGet();
                return transport;
            }
        };
        ScriptedNode node = opened(
                new ScriptedNode("n1", settings -> settings.sslContext(tls).addTransportFilter(counting)));
        Path own = writeClientCertificate("own.pem", new TestCertificateAuthority());
        RegistryClient client = opened(builder(node)
                .tls(ClientTls.trusting(roots).withCertificate(own, own))
                .build());
        assertThatThrownBy(() -> AdminCalls.of(client).at(node.address()).call(AdminServiceGrpc.getStatusMethod()))
                .isInstanceOf(UnavailableException.class);

        writeClientCertificate("own.pem", ca);

        assertThat(client.discover(PAYMENTS).instances()).isEmpty();

        int before = connections.get();
        writeClientCertificate("own.pem", ca);
        await().untilAsserted(() -> {
            client.discover(PAYMENTS);
            assertThat(connections).hasValueGreaterThan(before);
        });
    }

    @Test
    void reportsAClientCertificateWithAnUntrustedIssuer() throws Exception {
        SslContext tls = TestServerTls.withClientAuth(ca.node("c", "n1"), ca.root(), ClientAuth.OPTIONAL);
        ScriptedNode node = opened(new ScriptedNode("n1", settings -> settings.sslContext(tls)));
        Path own = writeClientCertificate("own.pem", new TestCertificateAuthority().intermediate());

        assertRejected(
                opened(builder(node)
                        .tls(ClientTls.trusting(roots).withCertificate(own, own))
                        .build()),
                "is issued by CN=below, which is not in the node's tls.ca");
    }

    @Test
    void rejectsAMismatchedKeyAtBuildTime() throws Exception {
        ClientTls tls = ClientTls.trusting(roots)
                .withCertificate(writeClientCertificate("a.pem", ca), writeClientCertificate("b.pem", ca));

        assertThatThrownBy(builder().addresses("localhost:1").tls(tls)::build)
                .hasMessageContaining("b.pem is damaged, or does not match the certificate");
    }

    @Test
    @LongForm
    void watchesAndRegistrationsSurviveMaxConnectionAge() throws Exception {
        ScriptedNode node = agingNode(server -> server.maxConnectionAgeGrace(100, TimeUnit.MILLISECONDS));
        RegistryClient client = client(node);
        Registration registration = client.keepRegistered(InstanceSpec.of("payments", "p1", "http://10.0.0.7:8080")
                .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(1))));
        long lease = registration.awaitRegistered(TIMEOUT).leaseId();
        InstanceWatch watch = client.watch(WatchQuery.of("payments"), new WatchListener() {});

        await().untilAsserted(() -> {
            assertThat(node.received(WatchRequest.class)).anyMatch(WatchRequest::hasResume);
            assertThat(watch.state()).isInstanceOf(WatchState.Following.class);
            assertThat(node.keepAliveStreams()).isGreaterThan(1);
        });
        assertThat(registration.awaitRegistered(TIMEOUT).leaseId()).isEqualTo(lease);
    }

    @Test
    void renewalsMoveOffAnAgedConnectionBeforeItCloses() throws Exception {
        ScriptedNode node = agingNode(server -> server.maxConnectionAgeGrace(1, TimeUnit.HOURS));

        client(node)
                .keepRegistered(InstanceSpec.of("payments", "p1", "http://10.0.0.7:8080")
                        .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(1))));

        await().untilAsserted(() -> assertThat(node.keepAliveStreams()).isGreaterThan(2));
    }

    @Test
    void renewalsStayOnAnAgedConnectionWhileNewStreamsAreRejected() throws Exception {
        FullAfterOneStream full = new FullAfterOneStream();
        ScriptedNode node = agingNode(server -> server.intercept(full).maxConnectionAgeGrace(1, TimeUnit.HOURS));
        client(node)
                .keepRegistered(InstanceSpec.of("payments", "p1", "http://10.0.0.7:8080")
                        .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(1))));
        await().untilAsserted(() -> assertThat(full.streams).hasValueGreaterThan(2));

        int renewals = node.received(KeepAliveRequest.class).size();

        await().untilAsserted(
                        () -> assertThat(node.received(KeepAliveRequest.class)).hasSizeGreaterThan(renewals + 1));
    }

    private static final class FullAfterOneStream implements ServerInterceptor {
        final AtomicInteger streams = new AtomicInteger();

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (call.getMethodDescriptor().getType().clientSendsOneMessage() || streams.incrementAndGet() == 1) {
                return next.startCall(call, headers);
            }
            call.close(Status.UNAVAILABLE, new Metadata());
            return new ServerCall.Listener<>() {};
        }
    }

    private Path writeClientCertificate(String name, TestCertificateAuthority issuer) throws Exception {
        X509Bundle own = issuer.issue(TestCertificateAuthority.request("spiffe://c/workload/payments"));
        return Files.writeString(roots.resolveSibling(name), own.getCertificatePEM() + own.getPrivateKeyPEM());
    }

    private static void assertRejected(RegistryClient client, String words) {
        assertThatThrownBy(() -> client.discover(PAYMENTS))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining(words);
    }

    private ScriptedNode node(X509Bundle certificate) throws SSLException {
        SslContext tls = TestServerTls.of(certificate);
        return opened(new ScriptedNode("n1", server -> server.sslContext(tls)));
    }

    /** Starts a TLS node that retires each connection after one second. */
    private ScriptedNode agingNode(UnaryOperator<NettyServerBuilder> settings) throws Exception {
        SslContext tls = TestServerTls.of(ca.node("c", "n1"));
        return opened(new ScriptedNode(
                "n1", server -> settings.apply(server.sslContext(tls).maxConnectionAge(1, TimeUnit.SECONDS))));
    }

    private RegistryClient client(ScriptedNode... nodes) {
        return opened(builder(nodes).tls(ClientTls.trusting(roots)).build());
    }

    /** Returns a client builder whose deadline exceeds the test timeout, so that certificate errors must fail fast. */
    private static RegistryClient.Builder builder(ScriptedNode... nodes) {
        return RegistryClient.builder()
                .addresses(Stream.of(nodes).map(ScriptedNode::address).toList())
                .callDeadline(Duration.ofMinutes(4))
                .attemptTimeout(TIMEOUT);
    }

    private <T extends AutoCloseable> T opened(T closeable) {
        open.add(closeable);
        return closeable;
    }
}
