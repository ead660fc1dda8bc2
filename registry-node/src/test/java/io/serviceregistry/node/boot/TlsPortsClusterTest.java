package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.netty.pkitesting.X509Bundle;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.peer.MembershipGrpcClient;
import io.serviceregistry.node.peer.OriginSource;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import io.serviceregistry.node.time.SystemClock;
import io.serviceregistry.proto.peer.v1.CheckerServiceGrpc;
import io.serviceregistry.proto.peer.v1.CurrentTermRequest;
import io.serviceregistry.proto.peer.v1.MembershipServiceGrpc;
import io.serviceregistry.proto.peer.v1.Origin;
import io.serviceregistry.proto.peer.v1.PeerServiceGrpc;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which clients each of a node's four ports accepts, in every mode that enables TLS, and with both providers. */
@ParameterizedClass
@CsvSource({"ACCEPT, jdk", "PREFER, jdk", "REQUIRED, jdk", "REQUIRED, boringssl"})
@SuppressWarnings("NullAway.Init") // initialized before the tests of each mode
class TlsPortsClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String N2 = "spiffe://test/node/n2";

    @TempDir
    private static Path directory;

    private static TestCertificateAuthority authority;
    private static NodeTlsFiles files;
    private static InProcessCluster nodes;

    private final NodeTlsMode mode;

    TlsPortsClusterTest(NodeTlsMode mode, String provider) {
        this.mode = mode;
    }

    @BeforeParameterizedClassInvocation
    static void start(NodeTlsMode mode, String provider) throws Exception {
        authority = new TestCertificateAuthority();
        files = NodeTlsFiles.issued(directory, authority, "test", "n1");
        nodes = new InProcessCluster(
                1,
                directory.resolve(mode.configValue()),
                InProcessCluster.QUICK_STOP + files.section(mode) + "  reload-every: 100ms\n  provider: " + provider
                        + '\n');
        nodes.replaceChannel("n1", new TlsTestClient(null, authority).channel(port(PortType.GRPC)));
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.status("n1").getReady()).isTrue());
    }

    @AfterParameterizedClassInvocation
    static void stop() throws Exception {
        nodes.close();
        assertThat(nodes.faults()).isEmpty();
    }

    @Test
    void acceptsANodeCertificateOnAllPorts() throws Exception {
        assertAcceptedOn(authority.node("test", "n2"), PortType.values());
    }

    @Test
    void acceptsOtherCertificatesOfTheSameCaOnlyOnClientPorts() throws Exception {
        assertAcceptedOn(
                authority.issue(TestCertificateAuthority.request("spiffe://test/workload/payments")),
                PortType.GRPC,
                PortType.HTTP);
        assertAcceptedOn(authority.node("other", "n2"), PortType.GRPC, PortType.HTTP);
        assertAcceptedOn(authority.issue(TestCertificateAuthority.request()), PortType.GRPC, PortType.HTTP);
        assertAcceptedOn(
                authority.issue(TestCertificateAuthority.request(N2, "spiffe://test/node/n3")),
                PortType.GRPC,
                PortType.HTTP);
    }

    @Test
    void clientsNeedNoCertificate() throws Exception {
        assertAcceptedOn(null, PortType.GRPC, PortType.HTTP);
    }

    @ParameterizedTest
    @CsvSource({"Accept-Language: en, 200", "Accept-Language: en|X-Forwarded-For: 192.0.2.7, 403"})
    void aBrowserMayUseAnyNameUnlessOnlyItsProxyUsesTls(String headers, int status) throws Exception {
        var socket = new TlsTestClient(null, authority).dialHttp1(port(PortType.HTTP));

        assertThat(DnsRebindingClusterTest.status(socket, "/readyz", "registry.example.com", headers))
                .isEqualTo(status);
    }

    @Test
    void rejectsUntrustedAndExpiredCertificatesOnAllPorts() throws Exception {
        assertAcceptedOn(new TestCertificateAuthority().node("test", "n2"));
        assertAcceptedOn(authority.issue(
                TestCertificateAuthority.request(N2).notAfter(Instant.now().minusSeconds(60))));
    }

    @Test
    void acceptsPlaintextUnlessTlsIsRequired() throws Exception {
        for (PortType port : PortType.values()) {
            assertThat(TlsTestClient.isPlaintextAccepted(port(port)))
                    .as(port.key())
                    .isEqualTo(mode != NodeTlsMode.REQUIRED);
        }
        assertThat(send(HttpClient.Version.HTTP_1_1, request("/metrics")).body())
                .contains("registry_tls_plaintext_connections_total " + (mode == NodeTlsMode.REQUIRED ? "0.0" : "4.0"))
                .containsPattern("registry_certificate_expires_seconds 259\\d{4}\\.");
    }

    @Test
    @LongForm
    void sessionResumptionDoesNotBypassARemovedCa() throws Exception {
        TestCertificateAuthority removed = new TestCertificateAuthority();
        X509Bundle certificate = removed.node("test", "n2");
        for (String version : NodeTls.VERSIONS) {
            files.trust(authority, removed);
            awaitNewSession(certificate, true);
            TlsTestClient resuming = new TlsTestClient(certificate, authority);
            assertThat(acceptingPorts(resuming, version)).containsExactly(PortType.values());

            files.trust(authority);
            awaitNewSession(certificate, false);

            assertThat(acceptingPorts(resuming, version)).as(version).isEmpty();
        }
    }

    @Test
    void aResumedSessionKeepsItsIdentityAndLendsItToNoOtherClient() throws Exception {
        String name = "spiffe://test/workload/payments";
        for (String version : NodeTls.VERSIONS) {
            TlsTestClient client =
                    new TlsTestClient(authority.issue(TestCertificateAuthority.request(name)), authority);
            SSLSession first =
                    whoAmI(client, version, response -> assertThat(response).contains(name));
            SSLSession second =
                    whoAmI(client, version, response -> assertThat(response).contains(name));

            assertThat(second.getCreationTime()).as("resumed with " + version).isEqualTo(first.getCreationTime());
            whoAmI(
                    new TlsTestClient(null, authority),
                    version,
                    response -> assertThat(response).doesNotContain(name));
        }
    }

    @Test
    void aNodeCannotImpersonateAnotherOnThePeerPort() throws Exception {
        List<String> methods = Stream.of(
                        PeerServiceGrpc.getServiceDescriptor(),
                        MembershipServiceGrpc.getServiceDescriptor(),
                        CheckerServiceGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .map(MethodDescriptor::getFullMethodName)
                .toList();

        // The origin is the first field of every request. Uses a wrong cluster id, so that an authorized request has no
        // effect.
        assertRejectsImpersonation(
                PortType.PEER,
                methods,
                sender -> CurrentTermRequest.newBuilder()
                        .setOrigin(Origin.newBuilder().setClusterId("none").setNodeId(sender))
                        .build()
                        .toByteArray());
    }

    @Test
    void aNodeCannotImpersonateAnotherOnTheRaftPort() throws Exception {
        List<String> methods = RaftServerProtocolServiceGrpc.getServiceDescriptor().getMethods().stream()
                .map(method -> method.getFullMethodName())
                .toList();

        // The Raft header is the first field of every request. Uses a wrong recipient, so that an authorized request
        // has no effect.
        assertRejectsImpersonation(
                PortType.RAFT,
                methods,
                sender -> RequestVoteRequestProto.newBuilder()
                        .setServerRequest(RaftRpcRequestProto.newBuilder()
                                .setRequestorId(RaftPeerId.valueOf(sender).toByteString())
                                .setReplyId(RaftPeerId.valueOf("n9").toByteString()))
                        .build()
                        .toByteArray());
    }

    @Test
    void aPeerClientVerifiesTheServersNodeId() throws Exception {
        NodeTls tls =
                NodeTlsFiles.issued(directory, authority, "test", "n2").open(NodeTlsMode.PREFER, new SystemClock());
        HostPort n1 = nodes.config("n1").self().peer();
        try (MembershipGrpcClient n2 = new MembershipGrpcClient(
                OriginSource.unidentified("test", "n2"), Map.of("n1", n1, "n_3", n1), tls, new SystemClock())) {
            assertThat(n2.fetchInfo("n1", TIMEOUT).join().nodeId()).isEqualTo("n1");
            assertThatThrownBy(n2.fetchInfo("n_3", TIMEOUT)::join)
                    .hasRootCauseMessage(
                            "the certificate is issued for \"spiffe://test/node/n1\" (expected: spiffe://test/node/n_3)");
        }
    }

    @ParameterizedTest
    @EnumSource
    void httpsDecodesPathsLikeHttp(HttpClient.Version version) throws Exception {
        new ProtocolClient.Grpc(nodes).register("n1", "payments", "http://p:1/../a");

        HttpResponse<String> response =
                send(version, request("/v1/namespaces/default/services/payments/instances/http:%2F%2Fp:1%2F..%2Fa"));

        assertThat(response).returns(200, HttpResponse::statusCode).returns(version, HttpResponse::version);
    }

    @Test
    void corsAndCspAllowMemberOriginsWithAcceptedSchemes() throws Exception {
        String member = "://127.0.0.1:" + port(PortType.HTTP);
        String policy = send(HttpClient.Version.HTTP_2, request("/ui/"))
                .headers()
                .firstValue("content-security-policy")
                .orElseThrow();
        for (String scheme : List.of("http", "https")) {
            boolean allowed = scheme.equals("https") || mode != NodeTlsMode.REQUIRED;
            HttpResponse<String> read =
                    send(HttpClient.Version.HTTP_2, request("/v1/namespaces").header("origin", scheme + member));

            assertThat(read.headers().firstValue("access-control-allow-origin").isPresent())
                    .isEqualTo(allowed);
            assertThat(policy.contains(scheme + member)).isEqualTo(allowed);
        }
    }

    private static void assertAcceptedOn(@Nullable X509Bundle certificate, PortType... expected) throws Exception {
        for (String version : NodeTls.VERSIONS) {
            assertThat(acceptingPorts(new TlsTestClient(certificate, authority), version))
                    .as(version)
                    .containsExactly(expected);
        }
    }

    /** Checks the response on a new connection, and returns its TLS session. */
    private static SSLSession whoAmI(TlsTestClient client, String version, Consumer<String> check) throws Exception {
        HttpResponse<String> response =
                client.http(version).send(request("/v1/whoami").build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(200);
        check.accept(response.body());
        return response.sslSession().orElseThrow();
    }

    private static void awaitNewSession(X509Bundle certificate, boolean accepted) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(
                                new TlsTestClient(certificate, authority).isAccepted(port(PortType.PEER), "TLSv1.3"))
                        .isEqualTo(accepted));
    }

    private static List<PortType> acceptingPorts(TlsTestClient client, String version) throws IOException {
        List<PortType> open = new ArrayList<>();
        for (PortType port : PortType.values()) {
            if (client.isAccepted(port(port), version)) {
                open.add(port);
            }
        }
        return open;
    }

    private static void assertRejectsImpersonation(PortType port, List<String> methods, Function<String, byte[]> from)
            throws Exception {
        ManagedChannel n2 = new TlsTestClient(authority.node("test", "n2"), authority).channel(port(port));
        try {
            assertThat(methods).isNotEmpty().allSatisfy(method -> {
                assertThatThrownBy(() -> call(n2, method, from.apply("n2")))
                        .hasMessageStartingWith("FAILED_PRECONDITION");
                assertThatThrownBy(() -> call(n2, method, from.apply("n3")))
                        .hasMessage("PERMISSION_DENIED: the certificate belongs to n2, but the message is from \"n3\"");
            });
        } finally {
            n2.shutdownNow();
        }
    }

    /** Calls any method with raw request bytes. An {@code Empty} message preserves unknown fields, so it can carry any request. */
    private static void call(ManagedChannel channel, String method, byte[] request) throws IOException {
        MethodDescriptor.Marshaller<Empty> any = ProtoUtils.marshaller(Empty.getDefaultInstance());
        ClientCalls.blockingUnaryCall(
                channel,
                MethodDescriptor.newBuilder(any, any)
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .setFullMethodName(method)
                        .build(),
                CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT),
                Empty.parseFrom(request));
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port(PortType.HTTP) + path))
                .timeout(TIMEOUT);
    }

    private static HttpResponse<String> send(HttpClient.Version version, HttpRequest.Builder request) throws Exception {
        return new TlsTestClient(null, authority)
                .http(version)
                .send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static int port(PortType port) {
        return nodes.port("n1", port);
    }
}
