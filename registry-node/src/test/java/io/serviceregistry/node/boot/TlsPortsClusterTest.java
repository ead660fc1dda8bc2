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
import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.Port;
import io.serviceregistry.node.config.TlsMode;
import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.node.testkit.Authority;
import io.serviceregistry.node.testkit.NodeFiles;
import io.serviceregistry.node.time.SystemClock;
import io.serviceregistry.node.tls.Tls;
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
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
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
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which clients each of a node's four ports accepts, in every mode that enables TLS. */
@ParameterizedClass
@EnumSource(names = {"ACCEPT", "PREFER", "REQUIRED"})
@SuppressWarnings("NullAway.Init") // initialized before the tests of each mode
class TlsPortsClusterTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final String N2 = "spiffe://test/node/n2";

    @TempDir
    private static Path directory;

    private static Authority authority;
    private static NodeFiles files;
    private static NodesInOneJvm nodes;

    private final TlsMode mode;

    TlsPortsClusterTest(TlsMode mode) {
        this.mode = mode;
    }

    @BeforeParameterizedClassInvocation
    static void start(TlsMode mode) throws Exception {
        authority = new Authority();
        files = NodeFiles.issued(directory, authority, "test", "n1");
        nodes = new NodesInOneJvm(
                1,
                directory.resolve(mode.word()),
                NodesInOneJvm.QUICK_STOP + files.section(mode) + "  reload-every: 100ms\n");
        nodes.callBy("n1", new Visitor(null, authority).channel(port(Port.GRPC)));
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(nodes.status("n1").getReady()).isTrue());
    }

    @AfterParameterizedClassInvocation
    static void stop() throws Exception {
        nodes.close();
        assertThat(nodes.faults()).isEmpty();
    }

    @Test
    void aNodeOfTheClusterGetsInEverywhere() throws Exception {
        assertGetsIn(authority.node("test", "n2"), Port.values());
    }

    @Test
    void theSameAuthorityMakesNobodyANode() throws Exception {
        assertGetsIn(authority.issue(Authority.request("spiffe://test/workload/payments")), Port.GRPC, Port.HTTP);
        assertGetsIn(authority.node("other", "n2"), Port.GRPC, Port.HTTP);
        assertGetsIn(authority.issue(Authority.request()), Port.GRPC, Port.HTTP);
        assertGetsIn(authority.issue(Authority.request(N2, "spiffe://test/node/n3")), Port.GRPC, Port.HTTP);
    }

    @Test
    void clientsNeedNoCertificate() throws Exception {
        assertGetsIn(null, Port.GRPC, Port.HTTP);
    }

    @Test
    void aCertificateOfAnotherAuthorityOrPastItsEndGetsInNowhere() throws Exception {
        assertGetsIn(new Authority().node("test", "n2"));
        assertGetsIn(
                authority.issue(Authority.request(N2).notAfter(Instant.now().minusSeconds(60))));
    }

    @Test
    void plaintextIsTakenUntilTlsIsRequired() throws Exception {
        for (Port port : Port.values()) {
            assertThat(Visitor.getsInByPlaintext(port(port))).as(port.key()).isEqualTo(mode != TlsMode.REQUIRED);
        }
        assertThat(send(HttpClient.Version.HTTP_1_1, request("/metrics")).body())
                .contains("registry_tls_plaintext_connections_total " + (mode == TlsMode.REQUIRED ? "0.0" : "4.0"))
                .containsPattern("registry_certificate_expires_seconds 259\\d{4}\\.");
    }

    @Test
    void aSessionOfBeforeDoesNotBringARemovedRootBack() throws Exception {
        Authority removed = new Authority();
        X509Bundle certificate = removed.node("test", "n2");
        for (String version : Tls.VERSIONS) {
            files.trust(authority, removed);
            awaitNewcomer(certificate, true);
            Visitor regular = new Visitor(certificate, authority);
            assertThat(openTo(regular, version)).containsExactly(Port.values());

            files.trust(authority);
            awaitNewcomer(certificate, false);

            assertThat(openTo(regular, version)).as(version).isEmpty();
        }
    }

    @Test
    void noNodeSpeaksForAnotherToAPeer() throws Exception {
        List<String> methods = Stream.of(
                        PeerServiceGrpc.getServiceDescriptor(),
                        MembershipServiceGrpc.getServiceDescriptor(),
                        CheckerServiceGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .map(MethodDescriptor::getFullMethodName)
                .toList();

        // The origin is the first field of every request. Uses a wrong cluster id, so that an authorized request has no
        // effect.
        assertOnlyItsOwnName(
                Port.PEER,
                methods,
                sender -> CurrentTermRequest.newBuilder()
                        .setOrigin(Origin.newBuilder().setClusterId("none").setNodeId(sender))
                        .build()
                        .toByteArray());
    }

    @Test
    void noNodeSpeaksForAnotherInRaft() throws Exception {
        List<String> methods = RaftServerProtocolServiceGrpc.getServiceDescriptor().getMethods().stream()
                .map(method -> method.getFullMethodName())
                .toList();

        // The Raft header is the first field of every request. Uses a wrong recipient, so that an authorized request
        // has no effect.
        assertOnlyItsOwnName(
                Port.RAFT,
                methods,
                sender -> RequestVoteRequestProto.newBuilder()
                        .setServerRequest(RaftRpcRequestProto.newBuilder()
                                .setRequestorId(RaftPeerId.valueOf(sender).toByteString())
                                .setReplyId(RaftPeerId.valueOf("n9").toByteString()))
                        .build()
                        .toByteArray());
    }

    @Test
    void aNodeThatDialsTakesNobodyButTheNodeItAskedFor() throws Exception {
        Tls tls = NodeFiles.issued(directory, authority, "test", "n2").open(TlsMode.PREFER, new SystemClock());
        Optional<Address> n1 = Optional.of(nodes.config("n1").self().peer());
        try (PeerGrpcClient n2 = new PeerGrpcClient("test", "n2", id -> n1, tls, new SystemClock())) {
            assertThat(n2.statusOf("n1", LONG).join().tls().mode()).isEqualTo(mode);
            assertThatThrownBy(n2.statusOf("n_3", LONG)::join)
                    .hasRootCauseMessage(
                            "the certificate is issued for \"spiffe://test/node/n1\" (expected: spiffe://test/node/n_3)");
        }
    }

    @ParameterizedTest
    @EnumSource
    void httpsReadsPathsAsHttpDoes(HttpClient.Version version) throws Exception {
        new ClientDoor.Grpc(nodes).register("n1", "payments", "http://p:1/../a");

        HttpResponse<String> answer =
                send(version, request("/v1/namespaces/default/services/payments/instances/http:%2F%2Fp:1%2F..%2Fa"));

        assertThat(answer).returns(200, HttpResponse::statusCode).returns(version, HttpResponse::version);
    }

    @Test
    void pagesOfMembersAreKnownByTheSchemesThatAreTaken() throws Exception {
        String member = "://127.0.0.1:" + port(Port.HTTP);
        String policy = send(HttpClient.Version.HTTP_2, request("/ui/"))
                .headers()
                .firstValue("content-security-policy")
                .orElseThrow();
        for (String scheme : List.of("http", "https")) {
            boolean taken = scheme.equals("https") || mode != TlsMode.REQUIRED;
            HttpResponse<String> read =
                    send(HttpClient.Version.HTTP_2, request("/v1/namespaces").header("origin", scheme + member));

            assertThat(read.headers().firstValue("access-control-allow-origin").isPresent())
                    .isEqualTo(taken);
            assertThat(policy.contains(scheme + member)).isEqualTo(taken);
        }
    }

    private static void assertGetsIn(@Nullable X509Bundle certificate, Port... expected) throws Exception {
        for (String version : Tls.VERSIONS) {
            assertThat(openTo(new Visitor(certificate, authority), version))
                    .as(version)
                    .containsExactly(expected);
        }
    }

    private static void awaitNewcomer(X509Bundle certificate, boolean getsIn) {
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(new Visitor(certificate, authority).getsIn(port(Port.PEER), "TLSv1.3"))
                        .isEqualTo(getsIn));
    }

    private static List<Port> openTo(Visitor visitor, String version) throws IOException {
        List<Port> open = new ArrayList<>();
        for (Port port : Port.values()) {
            if (visitor.getsIn(port(port), version)) {
                open.add(port);
            }
        }
        return open;
    }

    private static void assertOnlyItsOwnName(Port port, List<String> methods, Function<String, byte[]> from)
            throws Exception {
        ManagedChannel n2 = new Visitor(authority.node("test", "n2"), authority).channel(port(port));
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
                CallOptions.DEFAULT.withDeadlineAfter(LONG),
                Empty.parseFrom(request));
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port(Port.HTTP) + path))
                .timeout(LONG);
    }

    private static HttpResponse<String> send(HttpClient.Version version, HttpRequest.Builder request) throws Exception {
        return new Visitor(null, authority).http(version).send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static int port(Port port) {
        return nodes.port("n1", port);
    }
}
