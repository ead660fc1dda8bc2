package io.serviceregistry.node.protocol.grpc;

import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.hash;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static io.serviceregistry.node.testkit.AuthFixtures.token;
import static io.serviceregistry.node.testkit.AuthFixtures.wrongToken;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.ListChangesRequest;
import io.serviceregistry.proto.v1.ListClusterEventsRequest;
import io.serviceregistry.proto.v1.ListGrantsRequest;
import io.serviceregistry.proto.v1.ListHistoryRequest;
import io.serviceregistry.proto.v1.ListHoldsRequest;
import io.serviceregistry.proto.v1.ListLossesRequest;
import io.serviceregistry.proto.v1.ListMissingRightsRequest;
import io.serviceregistry.proto.v1.ListNamespacesRequest;
import io.serviceregistry.proto.v1.ListOverridesRequest;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.MissingRight;
import io.serviceregistry.proto.v1.NamespaceSummary;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.Renewal;
import io.serviceregistry.proto.v1.RenewalStatus;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.SearchHistoryRequest;
import io.serviceregistry.proto.v1.ServiceSummary;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests what the caller "pay" may access while access control is enforced. Leases 1, 2 and 3 belong to the services orders, payments and
 * payroll.
 */
class GrpcPermissionsTest {
    private static final int RATE_LIMIT = 10;
    private static final String PAY = token("pay");
    private static final WatchRequest ALL = WatchRequest.getDefaultInstance();
    private static final WatchRequest PAYMENTS =
            WatchRequest.newBuilder().addServices("payments").build();

    private GrpcApiFixture fixture;

    @BeforeEach
    void open() throws Exception {
        String limits = "budget: {reads: %1$d, writes: %1$d, renewals: %1$d, watches: %1$d}".formatted(RATE_LIMIT);
        fixture = GrpcApiFixture.open(NodeConfigs.with(limits).budget());
        fixture.applyAsOperator(
                Fixtures.register("orders/i"),
                Fixtures.register("payments/i"),
                Fixtures.register("payroll/i"),
                Fixtures.register(InstanceSpec.builder(InstanceKey.of("hidden", "payments", "i"))
                        .build()),
                new SetClosed(true),
                grant("root", AccessRule.EVERYTHING),
                grant(
                        "pay",
                        rule(AccessVerb.DISCOVER, "pay*"),
                        rule(AccessVerb.REGISTER, "payments"),
                        rule(AccessVerb.OPERATE, "payments")));
    }

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void deniesAForbiddenServiceWhetherOrNotItExists() {
        assertThatThrownBy(() -> discover(PAY, "orders"))
                .hasMessageEndingWith("PERMISSION_DENIED: token:pay lacks DISCOVER on default/orders");
        assertThatThrownBy(() -> discover(PAY, "nothing"))
                .hasMessageEndingWith("PERMISSION_DENIED: token:pay lacks DISCOVER on default/nothing");
        assertThat(failureReason(TestWatchClient.watch(
                        fixture, PAY, PAYMENTS.toBuilder().addServices("orders").build())))
                .isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void listsOmitForbiddenServices() {
        fixture.applyAsOperator(
                Fixtures.override(OverrideScope.of(Fixtures.service("orders")), DeclaredInstanceStatus.DOWN),
                Fixtures.override(OverrideScope.of(Fixtures.service("payments")), DeclaredInstanceStatus.DOWN),
                grant("look"));
        var discovery = DiscoveryServiceGrpc.newBlockingStub(fixture.channel(PAY));

        assertThat(discovery
                        .listServices(
                                ListServicesRequest.newBuilder().setPageSize(2).build())
                        .getServicesList())
                .extracting(ServiceSummary::getService)
                .containsExactly("payments", "payroll");
        var namespaces = discovery.listNamespaces(
                ListNamespacesRequest.newBuilder().setPageSize(1).build());
        assertThat(namespaces.getNamespacesList())
                .extracting(NamespaceSummary::getNamespace, NamespaceSummary::getTotal)
                .containsExactly(tuple("default", 2));
        assertThat(namespaces.getNextPageToken()).isEmpty();
        assertThat(List.<Object>of(
                        discovery.listChanges(ListChangesRequest.getDefaultInstance()),
                        AdminServiceGrpc.newBlockingStub(fixture.channel(PAY))
                                .listOverrides(ListOverridesRequest.getDefaultInstance())))
                .allSatisfy(
                        list -> assertThat(list.toString()).contains("payments").doesNotContain("orders"));
        assertThat(AdminServiceGrpc.newBlockingStub(fixture.channel(token("look")))
                        .status(StatusRequest.getDefaultInstance())
                        .getHeldServicesList())
                .isEmpty();
    }

    @Test
    void authorizesEachLeaseOfARequest() {
        assertThat(renew(PAY, 1L, 2L, 99L))
                .containsExactly(
                        RenewalStatus.RENEWAL_STATUS_DENIED,
                        RenewalStatus.RENEWAL_STATUS_RENEWED,
                        RenewalStatus.RENEWAL_STATUS_UNKNOWN);
        assertThat(fixture.log.lastCommand()).isEqualTo(Fixtures.renew(2, 99));
        assertThatThrownBy(() -> renew(PAY, 1L)).hasMessageEndingWith("REGISTER on the service of lease 1");
    }

    @Test
    void aRenewalNeedsNoReadBarrierIfPermissionsAreUnchanged() {
        fixture.barrier = CompletableFuture.failedFuture(new NoQuorumException("busy"));

        assertThat(renew(PAY, 2L)).containsExactly(RenewalStatus.RENEWAL_STATUS_RENEWED);
    }

    @Test
    void aLaggingNodeAuthorizesRenewalsByTheCommittedState() {
        commitUnapplied(grant("other"));
        assertThat(renew(PAY, 2L)).containsExactly(RenewalStatus.RENEWAL_STATUS_RENEWED);

        fixture.beforeBarrier = () -> fixture.applyAsOperator(Fixtures.register("orders/new"));
        assertThatThrownBy(() -> renew(PAY, 5L)).hasMessageStartingWith("PERMISSION_DENIED");

        commitUnapplied(new RevokeGrant("token:pay"));
        assertThatThrownBy(() -> renew(PAY, 2L)).hasMessageStartingWith("UNAUTHENTICATED");
        assertThat(fixture.log.views().current().findLease(2).orElseThrow().renewals())
                .isEqualTo(1);
    }

    @Test
    void aLaggingNodeAcceptsANewToken() {
        fixture.beforeBarrier = () -> fixture.applyAsOperator(grant("reads", AccessRule.EVERYTHING));
        assertThat(discover(token("reads"), "orders").getTotal()).isEqualTo(1);

        fixture.beforeBarrier = () -> fixture.applyAsOperator(grant("writes", AccessRule.EVERYTHING));
        assertThatCode(() -> deregister(token("writes"))).doesNotThrowAnyException();
    }

    @Test
    void aLaggingNodeRejectsAWriteWithARevokedToken() {
        commitUnapplied(new RevokeGrant("token:pay"));

        assertThatThrownBy(() -> deregister(PAY))
                .hasMessageEndingWith("UNAUTHENTICATED: token:pay is wrong, revoked or expired");
    }

    @Test
    void withoutQuorumLocalReadsUseTheLocalGrants() {
        fixture.barrier = CompletableFuture.failedFuture(new NoQuorumException("cut off"));

        assertThat(discover(PAY, "payments").getTotal()).isEqualTo(1);
        assertThatThrownBy(() -> discover(PAY, "orders")).hasMessageStartingWith("PERMISSION_DENIED");
        assertThatThrownBy(() -> deregister(token("new"))).hasMessageStartingWith("UNAVAILABLE");
    }

    @Test
    void aPermissionChangeClosesAWatchAndForcesAResync() throws Exception {
        TestWatchClient named = TestWatchClient.watch(fixture, PAY, PAYMENTS);
        TestWatchClient all = TestWatchClient.watch(fixture, PAY, ALL);
        assertThat(List.of(named.next(), named.next(), all.next()).toString())
                .contains("payroll")
                .doesNotContain("orders");
        long revision = all.next().getSynced().getHeader().getRevision();

        fixture.applyAsOperator(
                Fixtures.register("orders/j"),
                grant("pay", rule(AccessVerb.DISCOVER, "payments")),
                Fixtures.register("payroll/j"),
                Fixtures.register("payments/j"));
        assertThat(failureReason(all)).isEqualTo("PERMISSION_CHANGED");
        assertThat(all.hasNoResponses()).isTrue();
        assertThat(named.next().hasChanges()).isTrue();

        TestWatchClient again = TestWatchClient.watch(
                fixture,
                PAY,
                ALL.toBuilder()
                        .setResume(
                                ResumePoint.newBuilder().setClusterId("local").setRevision(revision))
                        .build());
        assertThat(again.next().hasResync()).isTrue();
        assertThat(again.next().toString()).contains("payments").doesNotContain("payroll");

        fixture.applyAsOperator(new RevokeGrant("token:pay"));
        assertThat(failureReason(named)).isEqualTo("PERMISSION_CHANGED");
    }

    @Test
    void reportsMissingPermissionsWhileNotEnforcing() {
        fixture.applyAsOperator(
                new SetClosed(false),
                new SetGrant("anonymous", List.of(rule(AccessVerb.DISCOVER, "payroll")), null, null, ""));
        discover(PAY, "payments");
        discover("", "payroll");
        discover("of-a-proxy", "payroll");
        renew(PAY, 1L, 2L);
        renew("", 3L);

        assertThat(missing())
                .extracting(
                        MissingRight::getCaller,
                        MissingRight::getCall,
                        each -> each.getMissing().replaceFirst(":.*", ""),
                        MissingRight::getAllowedAsAnonymous)
                .containsExactly(
                        tuple("anonymous", "renew", "REGISTER on default/payroll", false),
                        tuple("token:pay", "renew", "REGISTER on default/orders", false),
                        tuple("anonymous", "read", "a valid token", false),
                        tuple("anonymous", "read", "DISCOVER on default/payroll", true));

        fixture.applyAsOperator(grant("pay", AccessRule.EVERYTHING), new SetClosed(true));
        assertThat(missing()).extracting(MissingRight::getCaller).containsOnly("anonymous");
        assertThatThrownBy(() -> discover("of-a-proxy", "payroll")).hasMessageStartingWith("UNAUTHENTICATED");
    }

    @Test
    void theRateLimitIsPerCallerAndExemptsRenewals() {
        for (int i = 0; i < RATE_LIMIT; i++) {
            assertThatThrownBy(() -> discover(wrongToken("pay"), "payments")).hasMessageStartingWith("UNAUTHENTICATED");
            discover(PAY, "payments");
        }

        Throwable shed = catchThrowable(() -> discover(PAY, "payments"));
        assertThat(shed)
                .hasMessageEndingWith(
                        "OVERLOADED: token:pay exceeded the rate limit of 10 reads per second on this node");
        assertThat(GrpcErrorDetails.retry(shed)).isPresent();
        assertThat(renew(PAY, 2L)).containsExactly(RenewalStatus.RENEWAL_STATUS_RENEWED);
        assertThat(discover(token("root"), "payments").getTotal()).isEqualTo(1);

        fixture.clock.advance(Duration.ofSeconds(1).dividedBy(RATE_LIMIT));
        assertThat(discover(PAY, "payments").getTotal()).isEqualTo(1);
    }

    @Test
    void paginatesHistoryAndGrants() {
        deregister(PAY);
        var history = ListHistoryRequest.newBuilder().setService("payments").setPageSize(1);
        var newest = access().listHistory(history.build());
        var oldest = access().listHistory(
                        history.setPageToken(newest.getNextPageToken()).build());
        var grants = ListGrantsRequest.newBuilder().setPageSize(1);
        var last = access().listGrants(
                        grants.setPageToken(access().listGrants(grants.build()).getNextPageToken())
                                .build());

        assertThat(newest.getEntries(0).toString()).contains("DEREGISTERED", "token:pay", "127.0.0.1");
        assertThat(oldest.toString()).contains("operator:root").doesNotContain("next_page_token");
        assertThat(last.toString()).contains("token:root").doesNotContain("next_page_token", hash("root"));
    }

    @Test
    void pagesOfLossesHoldsAndHistoryShowOnlyPermittedServices() {
        fixture.applyAsOperator(Fixtures.register("orders/j"), Fixtures.register("orders/k"));
        fixture.log.change(registry -> {
            registry.stampWallTime(fixture.clock.wallMillis());
            registry.advance(Fixtures.TTL_MILLIS);
            registry.expireAll();
        });
        var incidents = IncidentServiceGrpc.newBlockingStub(fixture.channel(PAY));
        var holds = ListHoldsRequest.newBuilder().setPageSize(1);
        var firstHold = incidents.listHolds(holds.build());
        var lastHold = incidents.listHolds(
                holds.setPageToken(firstHold.getNextPageToken()).build());
        var losses = ListLossesRequest.newBuilder().setPageSize(1);
        var firstLoss = incidents.listLosses(losses.build());
        var lastLoss = incidents.listLosses(
                losses.setPageToken(firstLoss.getNextPageToken()).build());

        assertThat(firstHold.toString()).contains("payments");
        assertThat(lastHold.toString()).contains("payroll").doesNotContain("next_page_token");
        assertThat(firstLoss.toString()).contains("payroll", "total: 2").doesNotContain("mass_expiries");
        assertThat(lastLoss.toString()).contains("payments").doesNotContain("next_page_token");
        assertThat(incidents
                        .searchHistory(SearchHistoryRequest.getDefaultInstance())
                        .toString())
                .contains("payments")
                .doesNotContain("orders", "payroll", "hidden");
        assertThat(events(PAY)).doesNotContain("MASS_EXPIRY");
        assertThat(events(token("root"))).contains("MASS_EXPIRY", "leases expired");
    }

    private String events(String token) {
        return AdminServiceGrpc.newBlockingStub(fixture.channel(token))
                .listClusterEvents(ListClusterEventsRequest.getDefaultInstance())
                .toString();
    }

    /** Commits a command to the log, but keeps this node's view at the previous state. */
    private void commitUnapplied(Command command) {
        CatalogView before = fixture.log.views().current();
        fixture.applyAsOperator(command);
        fixture.log.views().publish(before);
    }

    private AccessServiceGrpc.AccessServiceBlockingStub access() {
        return AccessServiceGrpc.newBlockingStub(fixture.channel(token("root")));
    }

    private List<MissingRight> missing() {
        return access().listMissingRights(ListMissingRightsRequest.getDefaultInstance())
                .getMissingList();
    }

    private DiscoverResponse discover(String token, String service) {
        DiscoverRequest.Builder request = DiscoverRequest.newBuilder().setService(service);
        request.getReadBuilder().setConsistency(Consistency.CONSISTENCY_LOCAL);
        return DiscoveryServiceGrpc.newBlockingStub(fixture.channel(token)).discover(request.build());
    }

    private void deregister(String token) {
        DeregisterRequest.Builder request = DeregisterRequest.newBuilder();
        request.getKeyBuilder().setService("payments").setInstanceId("i");
        var unused =
                RegistrationServiceGrpc.newBlockingStub(fixture.channel(token)).deregister(request.build());
    }

    private List<RenewalStatus> renew(String token, Long... leases) {
        return RegistrationServiceGrpc.newBlockingStub(fixture.channel(token))
                .renew(RenewRequest.newBuilder().addAllLeaseIds(List.of(leases)).build())
                .getRenewalsList()
                .stream()
                .map(Renewal::getStatus)
                .toList();
    }

    private static String failureReason(TestWatchClient watch) {
        return GrpcErrorDetails.info(
                        watch.failure().orTimeout(1, TimeUnit.MINUTES).join())
                .getReason();
    }
}
