package io.serviceregistry.node.protocol.grpc;

import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static io.serviceregistry.node.testkit.AuthFixtures.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.rpc.ErrorInfo;
import io.grpc.Channel;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.federation.RemoveRemote;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.RemoteSamples;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.RegisterRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when a request gets WRONG_CLUSTER, and who learns the addresses of the home. */
class NamespaceHomesTest {
    private static final Command SET_HOME = new SetRemote(RemoteSamples.remote("west", "default"), false);

    private final RegisterRequest.Builder register = RegisterRequest.newBuilder();
    private GrpcApiFixture fixture;

    @BeforeEach
    void open() throws Exception {
        fixture = GrpcApiFixture.open();
        register.getInstanceBuilder().getKeyBuilder().setService("orders").setInstanceId("i-1");
    }

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void aWriteIsRedirectedWithoutTheLogAndWithoutAQuorum() {
        fixture.applyAsOperator(SET_HOME);
        fixture.barrier = CompletableFuture.failedFuture(new IllegalStateException("no quorum"));
        int logged = fixture.log.submitted().size();

        assertRedirected(catchThrowable(() -> fixture.registration().register(register.build())));
        assertRedirected(catchThrowable(() -> discover(fixture.channel)));
        assertThat(fixture.log.submitted()).hasSize(logged);
    }

    @Test
    void aNodeThatLagsDoesNotRedirectToAFormerHome() {
        fixture.applyAsOperator(SET_HOME);
        fixture.beforeBarrier = () -> fixture.applyAsOperator(new RemoveRemote("west"));

        fixture.registration().register(register.build());

        assertThat(fixture.log.views().current().size()).isEqualTo(1);
    }

    @Test
    void aWriteThatTheHomeOvertakesInTheLogIsRedirected() {
        fixture.log.beforeNextWrite(() -> fixture.applyAsOperator(SET_HOME));

        assertRedirected(catchThrowable(() -> fixture.registration().register(register.build())));
        assertThat(fixture.log.views().current().size()).isZero();
    }

    @Test
    void aRetryGetsTheOutcomeFromBeforeTheMove() {
        fixture.registration().register(register.build());
        DeregisterRequest.Builder request =
                DeregisterRequest.newBuilder().setKey(register.getInstance().getKey());
        request.getRequestIdBuilder().setClientId("c").setSequence(1);
        long revision =
                fixture.registration().deregister(request.build()).getHeader().getRevision();
        fixture.applyAsOperator(SET_HOME);

        assertThat(fixture.registration()
                        .deregister(request.build())
                        .getHeader()
                        .getRevision())
                .isEqualTo(revision);
    }

    @Test
    void onlyAuthenticatedCallersLearnTheAddressesIfAccessControlIsEnforced() {
        fixture.applyAsOperator(SET_HOME, new SetClosed(true), grant("other", rule(AccessVerb.REGISTER, "other")));

        assertRedirected(catchThrowable(() -> discover(fixture.channel(token("other")))));
        assertWithoutAddresses(fixture.channel, "UNAUTHENTICATED");
        assertWithoutAddresses(fixture.channel(AuthFixtures.wrongToken("other")), "UNAUTHENTICATED");
        fixture.applyAsOperator(new SetGrant("anonymous", List.of(rule(AccessVerb.DISCOVER, "orders")), "", null, ""));
        assertWithoutAddresses(fixture.channel, "WRONG_CLUSTER");
    }

    private static void assertWithoutAddresses(Channel channel, String reason) {
        Throwable thrown = catchThrowable(() -> discover(channel));
        assertThat(GrpcErrorDetails.info(thrown).getReason()).isEqualTo(reason);
        assertThat(thrown.getMessage() + GrpcErrorDetails.info(thrown)).doesNotContain("7401");
    }

    private static void assertRedirected(Throwable thrown) {
        ErrorInfo error = GrpcErrorDetails.info(thrown);
        assertThat(error.getReason()).isEqualTo("WRONG_CLUSTER");
        assertThat(error.getMetadataMap())
                .containsAllEntriesOf(
                        Map.of("namespace", "default", "cluster", "west", "addresses", "west:7401", "tls", "false"));
    }

    private static void discover(Channel channel) {
        DiscoveryServiceGrpc.newBlockingStub(channel)
                .discover(DiscoverRequest.newBuilder().setService("orders").build());
    }
}
