package io.serviceregistry.client.federation;

import static io.serviceregistry.client.testkit.LongAwait.await;
import static io.serviceregistry.proto.v1.RenewalStatus.RENEWAL_STATUS_RENEWED;
import static io.serviceregistry.proto.v1.RenewalStatus.RENEWAL_STATUS_UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.client.testkit.TestServerTls;
import io.serviceregistry.client.testkit.TokenCaptureInterceptor;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.proto.v1.Renewal;
import io.serviceregistry.proto.v1.WatchRequest;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests redirects with scripted nodes, over real sockets. */
@Timeout(180)
class ScriptedFederationIntegrationTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ServiceQuery ORDERS = ServiceQuery.of("orders").inNamespace("shop");
    private static final InstanceSpec SPEC = InstanceSpec.of(new InstanceKey("shop", "orders", "o-1"));

    private final List<AutoCloseable> open = new ArrayList<>();
    private final ScriptedNode east = node("east");
    private final ScriptedNode west = node("west");

    @AfterEach
    void closeAll() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
    }

    @Test
    void aKnownHomeServesWhileTheFirstClusterIsDown() {
        redirect(east, "west", west);
        RegistryClient client = client(builder -> builder);
        assertThat(client.discover(ORDERS).header().nodeId()).isEqualTo("west");
        east.stop();
        client.keepRegistered(SPEC).awaitRegistered(TIMEOUT);
        client.view(ViewQuery.of("orders").inNamespace("shop")).awaitSynced(TIMEOUT);
        assertThat(client.discover(ORDERS).header().nodeId()).isEqualTo("west");
        assertThat(client.stats().calls().get("Discover").notApplied()).isZero();
        assertThat(client.stats().leases().kept()).isOne();
        client.close();
        assertThat(west.received(DeregisterRequest.class)).hasSize(1);
    }

    @Test
    void eachClusterGetsItsOwnRequestIdsAndOnlyTheFirstSelectsTokens() {
        List<String> tokens = new CopyOnWriteArrayList<>();
        ScriptedNode north = node("north");
        redirect(east, "west", west);
        west.script(request -> {
            tokens.add("west " + TokenCaptureInterceptor.current());
            return responseOf(west, request, "north", north.address());
        });
        north.script(request -> {
            tokens.add("north " + TokenCaptureInterceptor.current());
            return north.defaultResponse(request);
        });
        client(builder -> builder.token(() -> "general")
                        .clusterToken("west", () -> "special")
                        .clusterToken("north", () -> "other"))
                .register(SPEC);
        assertThat(tokens).containsOnly("west Bearer special", "north Bearer special");
        assertThat(Stream.of(east, west, north)
                        .map(node -> node.received(RegisterRequest.class)
                                .get(0)
                                .getRequestId()
                                .getClientId()))
                .doesNotHaveDuplicates();
    }

    @Test
    void looksForTheHomeOfALeaseOnlyIfTheLeaseIsUnknown() {
        east.script(request -> request instanceof RenewRequest renewal
                ? renewed(renewal, 1)
                : responseOf(east, request, "west", west.address()));
        west.script(request ->
                request instanceof RenewRequest renewal ? renewed(renewal, 2) : west.defaultResponse(request));
        RegistryClient client = client(builder -> builder);
        assertThat(client.renew("shop", List.of(1L)).outcomes()).containsEntry(1L, RenewalStatus.RENEWED);
        assertThat(east.received(ListServicesRequest.class)).isEmpty();
        assertThat(client.renew("shop", List.of(2L)).outcomes()).containsEntry(2L, RenewalStatus.RENEWED);
    }

    @Test
    void aTimeoutInTheHomeNamesTheHomeAndItsAddresses() throws Exception {
        // The socket accepts connections, but never responds.
        ServerSocket silent = opened(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
        String address = "localhost:" + silent.getLocalPort();
        east.script(request -> responseOf(east, request, "west", address));
        RegistryClient client =
                client(builder -> builder.callDeadline(Duration.ofMillis(500)).attemptTimeout(Duration.ofMillis(500)));
        // On a slow machine, the first calls time out before they are redirected.
        await().untilAsserted(() -> assertThatThrownBy(() -> client.discover(ORDERS))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("in the home cluster west [" + address + ']'));
    }

    @Test
    void namesALoopAndRecoversOnceItIsRemoved() {
        redirect(east, "west", west);
        redirect(west, "east", east);
        RegistryClient client = client(builder -> builder);
        String loop = "loop: [%s] -> west [%s] -> [%s]".formatted(east.address(), west.address(), east.address());
        assertThatThrownBy(() -> client.discover(ORDERS)).hasMessageContaining(loop);
        ServiceView view = client.view(ViewQuery.of("orders").inNamespace("shop"));
        assertThatThrownBy(() -> view.awaitSynced(TIMEOUT)).hasMessageContaining("loop");
        Registration registration = client.keepRegistered(SPEC);
        await().untilAsserted(() -> assertThatThrownBy(() -> registration.awaitRegistered(Duration.ZERO))
                .hasMessageContaining("loop"));

        west.script(west::defaultResponse);
        registration.awaitRegistered(TIMEOUT);
        await().untilAsserted(() -> assertThat(view.state()).isEqualTo(new WatchState.Following(west.address())));
    }

    @Test
    void aHomeThatMovesBackIsNoLoop() {
        redirect(east, "west", west);
        RegistryClient client = client(builder -> builder);
        client.discover(ORDERS);
        east.script(east::defaultResponse);
        redirect(west, "east", east);
        assertThat(client.discover(ORDERS).header().nodeId()).isEqualTo("east");
    }

    @Test
    void limitsTheLengthOfAChain() {
        ScriptedNode last = east;
        for (int i = 1; i <= 5; i++) {
            ScriptedNode next = node("c" + i);
            redirect(last, "c" + i, next);
            last = next;
        }
        assertThatThrownBy(() -> client(builder -> builder).discover(ORDERS))
                .hasMessageContaining("more than 4 redirects");
        assertThat(last.received(Object.class)).isEmpty();
    }

    @Test
    void limitsTheNumberOfClusters() {
        east.script(request -> responseOf(
                east,
                request,
                request instanceof DiscoverRequest lookup ? lookup.getNamespace() : "other",
                west.address()));
        RegistryClient client = client(builder -> builder);
        assertThatThrownBy(
                        () -> IntStream.rangeClosed(0, 32).forEach(i -> client.discover(ORDERS.inNamespace("n" + i))))
                .hasMessageContaining("already uses 32 other clusters");
    }

    @Test
    void reportsARedirectWithoutValidAddresses() {
        RegistryClient client = client(builder -> builder);
        for (String addresses : List.of("", "no port")) {
            east.script(request -> responseOf(east, request, "west", addresses));
            assertThatThrownBy(() -> client.discover(ORDERS))
                    .isInstanceOfSatisfying(
                            RegistryException.class,
                            error -> assertThat(error.reason()).isEqualTo(ErrorReason.WRONG_CLUSTER));
        }
    }

    @Test
    void neverDowngradesFromTls(@TempDir Path folder) throws Exception {
        TestCertificateAuthority ca = new TestCertificateAuthority();
        Path roots = Files.writeString(folder.resolve("ca.pem"), ca.root().getCertificatePEM());
        var context = TestServerTls.of(ca.node("c", "n1"));
        ScriptedNode secure = opened(new ScriptedNode("secure", server -> server.sslContext(context)));
        redirect(secure, "west", west);
        RegistryClient client = opened(RegistryClient.builder()
                .addresses(secure.address())
                .tls(ClientTls.trusting(roots))
                .build());
        assertThatThrownBy(() -> client.discover(ORDERS))
                .hasMessageContaining(west.address())
                .hasMessageContaining("TLS");
        assertThat(west.received(Object.class)).isEmpty();

        secure.script(secure::defaultResponse);
        redirect(east, "vault", secure);
        assertThat(client(builder -> builder.clusterTls("vault", ClientTls.trusting(roots)))
                        .discover(ORDERS)
                        .header()
                        .nodeId())
                .isEqualTo("secure");
    }

    private static RenewResponse renewed(RenewRequest request, long knownLeaseId) {
        long leaseId = request.getLeaseIds(0);
        return RenewResponse.newBuilder()
                .addRenewals(Renewal.newBuilder()
                        .setLeaseId(leaseId)
                        .setStatus(leaseId == knownLeaseId ? RENEWAL_STATUS_RENEWED : RENEWAL_STATUS_UNKNOWN))
                .build();
    }

    private static void redirect(ScriptedNode from, String name, ScriptedNode home) {
        from.script(request -> responseOf(from, request, name, home.address()));
    }

    private static Object responseOf(ScriptedNode node, Object request, String home, String addresses) {
        boolean hasNamespace = request instanceof DiscoverRequest
                || request instanceof RegisterRequest
                || request instanceof WatchRequest
                || request instanceof ListServicesRequest;
        Map<String, String> metadata =
                Map.of("namespace", "shop", "cluster", home, "addresses", addresses, "tls", "false");
        return hasNamespace
                ? TestResponses.error(Status.Code.FAILED_PRECONDITION, "WRONG_CLUSTER", metadata, 0)
                : node.defaultResponse(request);
    }

    private ScriptedNode node(String id) {
        return opened(new ScriptedNode(id, server -> server.intercept(new TokenCaptureInterceptor())));
    }

    private RegistryClient client(UnaryOperator<RegistryClient.Builder> settings) {
        return opened(settings.apply(RegistryClient.builder()
                        .addresses(east.address())
                        .callDeadline(TIMEOUT)
                        .attemptTimeout(TIMEOUT.dividedBy(2)))
                .build());
    }

    private <T extends AutoCloseable> T opened(T resource) {
        open.add(resource);
        return resource;
    }
}
