package io.serviceregistry.node.protocol.grpc;

import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static io.serviceregistry.node.testkit.AuthFixtures.token;
import static io.serviceregistry.node.testkit.RemoteSamples.WEST;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.rpc.ErrorInfo;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.federation.RemoveRemote;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.MirrorReport;
import io.serviceregistry.node.testkit.RemoteSamples;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.ListRemotesRequest;
import io.serviceregistry.proto.v1.MirrorError;
import io.serviceregistry.proto.v1.RemoteStatus;
import io.serviceregistry.proto.v1.RemoveRemoteRequest;
import io.serviceregistry.proto.v1.SetRemoteRequest;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the RPCs that list and change remote clusters, with a link check that the test controls. */
class RemoteAdministrationTest {
    private static final LinkFailure FAILURE = new LinkFailure(LinkFailure.Kind.TLS, "10.1.0.1 has another CA");

    private final List<RemoteCluster> checked = new CopyOnWriteArrayList<>();
    private final SetRemoteRequest.Builder request = SetRemoteRequest.newBuilder();
    private volatile Optional<LinkFailure> checkResult = Optional.empty();
    private GrpcApiFixture fixture;

    @BeforeEach
    void open() throws Exception {
        fixture = GrpcApiFixture.open();
        fixture.applyAsOperator(
                new SetClosed(true),
                grant("admin", AccessRule.EVERYTHING),
                grant("reader", rule(AccessVerb.DISCOVER, "orders")));
        fixture.linkCheck = remote -> {
            checked.add(remote);
            return completedFuture(checkResult);
        };
        request.getRemoteBuilder()
                .setName("west")
                .addAddresses("h:1")
                .addNamespaces("default")
                .setTls(true)
                .setToken("secret");
    }

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void aFailedCheckChangesNothingUnlessItIsSkipped() {
        checkResult = Optional.of(FAILURE);

        Throwable thrown = catchThrowable(() -> set("admin"));
        assertThat(thrown).hasMessageContaining("west").hasMessageContaining(FAILURE.message());
        assertThat(GrpcErrorDetails.info(thrown).getReason()).isEqualTo("REMOTE_CHECK_FAILED");
        assertThat(GrpcErrorDetails.info(thrown).getMetadataMap())
                .containsEntry("cause", "TLS")
                .containsEntry("outcome", "not_applied");
        assertThat(list("admin")).isEmpty();

        request.setSkipCheck(true);
        set("admin");
        assertThat(list("admin")).hasSize(1);
        assertThat(checked).hasSize(1);
    }

    @Test
    void theHiddenTokenIsRejectedForANewRemote() {
        request.getRemoteBuilder().setToken("(hidden)");

        for (boolean skipCheck : List.of(false, true)) {
            request.setSkipCheck(skipCheck);
            assertThat(error(() -> set("admin")).getMetadataMap()).containsEntry("field", "remote.token");
        }
        assertThat(checked).isEmpty();
        assertThat(list("admin")).isEmpty();
    }

    @Test
    void aCallerWithoutAdminCausesNoCheck() {
        assertThat(error(() -> set("reader")).getReason()).isEqualTo("PERMISSION_DENIED");
        assertThat(checked).isEmpty();
    }

    @Test
    void aRetrySucceedsAlthoughTheRemoteHasFailedSince() {
        request.getRequestIdBuilder().setClientId("c").setSequence(1);
        long revision = set("admin");
        checkResult = Optional.of(FAILURE);

        assertThat(set("admin")).isEqualTo(revision);
    }

    @Test
    void theStoredTokenIsCheckedOnlyAtItsOwnAddresses() {
        set("admin");
        request.setRemote(list("admin").get(0).getRemote().toBuilder().addNamespaces("shop"));
        set("admin");

        request.getRemoteBuilder().addAddresses("other:1");
        for (boolean skipCheck : List.of(false, true)) {
            request.setSkipCheck(skipCheck);
            assertThat(error(() -> set("admin")).getMetadataMap()).containsEntry("field", "remote.token");
        }
        assertThat(checked).extracting(RemoteCluster::token).containsExactly("secret", "secret");
    }

    @Test
    void errorsNameTheNamespaceAndTheCluster() {
        fixture.applyAsOperator(new SetRemote(RemoteSamples.remote("north", "shop"), false));
        request.getRemoteBuilder().addHomeNamespaces("shop").addHomeNamespaces("a");

        Throwable thrown = catchThrowable(() -> set("admin"));
        assertThat(thrown).hasMessageContaining("shop already has the home north");
        assertThat(GrpcErrorDetails.info(thrown).getMetadataMap()).containsEntry("namespace", "shop");
        ErrorInfo unknown = error(() -> stub("admin")
                .removeRemote(RemoveRemoteRequest.newBuilder().setName("west").build()));
        assertThat(unknown.getReason()).isEqualTo("UNKNOWN_CLUSTER");
        assertThat(unknown.getMetadataMap()).containsEntry("cluster", "west");
    }

    @Test
    void aListShowsOnlyWhatTheCallerMaySee() {
        fixture.applyAsOperator(
                new SetRemote(WEST, false),
                new SetRemote(
                        new RemoteCluster(
                                "north", List.of("n:1"), false, "", "", "", List.of("other"), List.of(), 0, 0),
                        false),
                new SetGrant("anonymous", List.of(rule(AccessVerb.DISCOVER, "orders")), "", null, ""));
        fixture.mirrorReports = List.of(report("default"), report("shop"));

        assertThat(list("admin")).hasSize(2).first().satisfies(west -> {
            assertThat(west.getMirrorsList()).hasSize(2);
            assertThat(west.toString())
                    .contains("\"pem\"", "(hidden)", FAILURE.message())
                    .doesNotContain(WEST.token());
        });
        assertThat(list("reader")).singleElement().satisfies(west -> {
            assertThat(west.getRemote().getAddressesList()).isEqualTo(WEST.addresses());
            assertThat(west.getMirrors(0).getError()).isEqualTo(MirrorError.MIRROR_ERROR_TLS);
            assertThat(west.toString())
                    .doesNotContain("pem", "shop", "far", WEST.serverName(), WEST.token(), FAILURE.message());
        });
        assertThat(FederationServiceGrpc.newBlockingStub(fixture.channel)
                        .listRemotes(ListRemotesRequest.getDefaultInstance())
                        .toString())
                .contains("west")
                .doesNotContain("10.1.0.1");
    }

    @Test
    void adoptedNamespacesAreReadLinearizablyAndAFilteredListIsMarked() {
        fixture.applyAsOperator(new SetRemote(WEST, false), new RemoveRemote("west"));
        var query = ListRemotesRequest.newBuilder().setIncludeAdopted(true).build();

        var whole = stub("admin").listRemotes(query);
        assertThat(whole.getHeader().hasAgeMillis()).as("a LOCAL read").isFalse();
        assertThat(whole.getAdoptedFiltered()).isFalse();
        assertThat(whole.getAdoptedNamespaces(0).getFormerAddressesList()).isEqualTo(WEST.addresses());

        var filtered = stub("reader").listRemotes(query);
        assertThat(filtered.getAdoptedFiltered()).isTrue();
        assertThat(filtered.toString()).doesNotContain("shop", "far");
    }

    private static MirrorReport report(String namespace) {
        return new MirrorReport(
                "west",
                namespace,
                MirrorReport.State.STALE,
                "w",
                7,
                OptionalLong.of(9),
                1,
                "10.1.0.1:7401",
                FAILURE,
                OptionalLong.empty(),
                1);
    }

    private static ErrorInfo error(Runnable call) {
        return GrpcErrorDetails.info(catchThrowable(call::run));
    }

    private long set(String caller) {
        return stub(caller).setRemote(request.build()).getHeader().getRevision();
    }

    private List<RemoteStatus> list(String caller) {
        return stub(caller).listRemotes(ListRemotesRequest.getDefaultInstance()).getRemotesList();
    }

    private FederationServiceGrpc.FederationServiceBlockingStub stub(String caller) {
        return FederationServiceGrpc.newBlockingStub(fixture.channel(token(caller)));
    }
}
