package io.serviceregistry.node.rpc;

import static io.serviceregistry.node.testkit.Gates.grant;
import static io.serviceregistry.node.testkit.Gates.hash;
import static io.serviceregistry.node.testkit.Gates.rule;
import static io.serviceregistry.node.testkit.Gates.token;
import static io.serviceregistry.node.testkit.Gates.wrongToken;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.config.BudgetConfig;
import io.serviceregistry.node.core.access.Rule;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.RevokeGrant;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.command.SetGrant;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.OverrideScope;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.ListChangesRequest;
import io.serviceregistry.proto.v1.ListGrantsRequest;
import io.serviceregistry.proto.v1.ListHistoryRequest;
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
class RightsDoorTest {
    private static final int BUDGET = 10;
    private static final String PAY = token("pay");
    private static final WatchRequest ALL = WatchRequest.getDefaultInstance();
    private static final WatchRequest PAYMENTS =
            WatchRequest.newBuilder().addServices("payments").build();

    private TestedDoor door;

    @BeforeEach
    void open() throws Exception {
        door = TestedDoor.open(new BudgetConfig(BUDGET, BUDGET, BUDGET, BUDGET));
        door.operate(
                Fixtures.register("orders/i"),
                Fixtures.register("payments/i"),
                Fixtures.register("payroll/i"),
                Fixtures.register(InstanceSpec.builder(InstanceKey.of("hidden", "payments", "i"))
                        .build()),
                new SetClosed(true),
                grant("root", Rule.EVERYTHING),
                grant(
                        "pay",
                        rule(Verb.DISCOVER, "pay*"),
                        rule(Verb.REGISTER, "payments"),
                        rule(Verb.OPERATE, "payments")));
    }

    @AfterEach
    void close() throws Exception {
        door.close();
    }

    @Test
    void aServiceThatHeMayNotSeeIsRefusedWhetherItIsThereOrNot() {
        assertThatThrownBy(() -> discover(PAY, "orders"))
                .hasMessageEndingWith("PERMISSION_DENIED: token:pay lacks DISCOVER on default/orders");
        assertThatThrownBy(() -> discover(PAY, "nothing"))
                .hasMessageEndingWith("PERMISSION_DENIED: token:pay lacks DISCOVER on default/nothing");
        assertThat(end(WatchingCaller.watch(
                        door, PAY, PAYMENTS.toBuilder().addServices("orders").build())))
                .isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void listsLeaveOutWhatHeMayNotSee() {
        door.operate(
                Fixtures.override(OverrideScope.of(Fixtures.service("orders")), Status.DOWN),
                Fixtures.override(OverrideScope.of(Fixtures.service("payments")), Status.DOWN),
                grant("look"));
        var discovery = DiscoveryServiceGrpc.newBlockingStub(door.channel(PAY));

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
        assertThat(List.of(
                        discovery.listChanges(ListChangesRequest.getDefaultInstance()),
                        AdminServiceGrpc.newBlockingStub(door.channel(PAY))
                                .listOverrides(ListOverridesRequest.getDefaultInstance())))
                .allSatisfy(
                        list -> assertThat(list.toString()).contains("payments").doesNotContain("orders"));
        assertThat(AdminServiceGrpc.newBlockingStub(door.channel(token("look")))
                        .status(StatusRequest.getDefaultInstance())
                        .getHeldServicesList())
                .isEmpty();
    }

    @Test
    void eachLeaseOfARequestIsJudged() {
        assertThat(renew(PAY, 1L, 2L, 99L))
                .containsExactly(
                        RenewalStatus.RENEWAL_STATUS_DENIED,
                        RenewalStatus.RENEWAL_STATUS_RENEWED,
                        RenewalStatus.RENEWAL_STATUS_UNKNOWN);
        assertThat(door.log.lastCommand()).isEqualTo(Fixtures.renew(2, 99));
        assertThatThrownBy(() -> renew(PAY, 1L)).hasMessageEndingWith("REGISTER on the service of lease 1");
    }

    @Test
    void aRenewalWaitsForNoReaderWhileRightsStay() {
        door.barrier = CompletableFuture.failedFuture(new NoQuorumException("busy"));

        assertThat(renew(PAY, 2L)).containsExactly(RenewalStatus.RENEWAL_STATUS_RENEWED);
    }

    @Test
    void aNodeThatLagsRenewsByTheRightsAndLeasesOfTheLog() {
        unheard(grant("other"));
        assertThat(renew(PAY, 2L)).containsExactly(RenewalStatus.RENEWAL_STATUS_RENEWED);

        door.beforeBarrier = () -> door.operate(Fixtures.register("orders/new"));
        assertThatThrownBy(() -> renew(PAY, 5L)).hasMessageStartingWith("PERMISSION_DENIED");

        unheard(new RevokeGrant("token:pay"));
        assertThatThrownBy(() -> renew(PAY, 2L)).hasMessageStartingWith("UNAUTHENTICATED");
        assertThat(door.log.views().current().findLease(2).orElseThrow().renewals())
                .isEqualTo(1);
    }

    @Test
    void aNodeThatLagsTakesANewToken() {
        door.beforeBarrier = () -> door.operate(grant("reads", Rule.EVERYTHING));
        assertThat(discover(token("reads"), "orders").getTotal()).isEqualTo(1);

        door.beforeBarrier = () -> door.operate(grant("writes", Rule.EVERYTHING));
        assertThatCode(() -> deregister(token("writes"))).doesNotThrowAnyException();
    }

    @Test
    void aNodeThatLagsVouchesForNoRevokedToken() {
        unheard(new RevokeGrant("token:pay"));

        assertThatThrownBy(() -> deregister(PAY))
                .hasMessageEndingWith("UNAUTHENTICATED: token:pay is wrong, revoked or expired");
    }

    @Test
    void withoutAMajorityLocalReadsGoByTheGrantsOfTheirView() {
        door.barrier = CompletableFuture.failedFuture(new NoQuorumException("cut off"));

        assertThat(discover(PAY, "payments").getTotal()).isEqualTo(1);
        assertThatThrownBy(() -> discover(PAY, "orders")).hasMessageStartingWith("PERMISSION_DENIED");
        assertThatThrownBy(() -> deregister(token("new"))).hasMessageStartingWith("UNAVAILABLE");
    }

    @Test
    void aWatchEndsWhenItWouldShowMoreOrLessAndResumesWithANewState() throws Exception {
        WatchingCaller named = WatchingCaller.watch(door, PAY, PAYMENTS);
        WatchingCaller all = WatchingCaller.watch(door, PAY, ALL);
        assertThat(List.of(named.next(), named.next(), all.next()).toString())
                .contains("payroll")
                .doesNotContain("orders");
        long revision = all.next().getSynced().getHeader().getRevision();

        door.operate(
                Fixtures.register("orders/j"),
                grant("pay", rule(Verb.DISCOVER, "payments")),
                Fixtures.register("payroll/j"),
                Fixtures.register("payments/j"));
        assertThat(end(all)).isEqualTo("PERMISSION_CHANGED");
        assertThat(all.hasNothing()).isTrue();
        assertThat(named.next().hasChanges()).isTrue();

        WatchingCaller again = WatchingCaller.watch(
                door,
                PAY,
                ALL.toBuilder()
                        .setResume(
                                ResumePoint.newBuilder().setClusterId("local").setRevision(revision))
                        .build());
        assertThat(again.next().hasResync()).isTrue();
        assertThat(again.next().toString()).contains("payments").doesNotContain("payroll");

        door.operate(new RevokeGrant("token:pay"));
        assertThat(end(named)).isEqualTo("PERMISSION_CHANGED");
    }

    @Test
    void anOpenRegistrySaysWhomItWouldRefuse() {
        door.operate(
                new SetClosed(false),
                new SetGrant("anonymous", List.of(rule(Verb.DISCOVER, "payroll")), null, null, ""));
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

        door.operate(grant("pay", Rule.EVERYTHING), new SetClosed(true));
        assertThat(missing()).extracting(MissingRight::getCaller).containsOnly("anonymous");
        assertThatThrownBy(() -> discover("of-a-proxy", "payroll")).hasMessageStartingWith("UNAUTHENTICATED");
    }

    @Test
    void aBudgetIsSpentByItsOwnerAloneAndCostsHimNoRenewal() {
        for (int i = 0; i < BUDGET; i++) {
            assertThatThrownBy(() -> discover(wrongToken("pay"), "payments")).hasMessageStartingWith("UNAUTHENTICATED");
            discover(PAY, "payments");
        }

        Throwable shed = catchThrowable(() -> discover(PAY, "payments"));
        assertThat(shed)
                .hasMessageEndingWith(
                        "OVERLOADED: token:pay exceeded the rate limit of 10 reads per second on this node");
        assertThat(Errors.retry(shed)).isPresent();
        assertThat(renew(PAY, 2L)).containsExactly(RenewalStatus.RENEWAL_STATUS_RENEWED);
        assertThat(discover(token("root"), "payments").getTotal()).isEqualTo(1);

        door.clock.advance(Duration.ofSeconds(1).dividedBy(BUDGET));
        assertThat(discover(PAY, "payments").getTotal()).isEqualTo(1);
    }

    @Test
    void historyAndGrantsComePageByPage() {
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

    /** Commits a command to the log, but keeps this node's view at the previous state. */
    private void unheard(Command command) {
        CatalogView before = door.log.views().current();
        door.operate(command);
        door.log.views().publish(before);
    }

    private AccessServiceGrpc.AccessServiceBlockingStub access() {
        return AccessServiceGrpc.newBlockingStub(door.channel(token("root")));
    }

    private List<MissingRight> missing() {
        return access().listMissingRights(ListMissingRightsRequest.getDefaultInstance())
                .getMissingList();
    }

    private DiscoverResponse discover(String token, String service) {
        DiscoverRequest.Builder request = DiscoverRequest.newBuilder().setService(service);
        request.getReadBuilder().setConsistency(Consistency.CONSISTENCY_LOCAL);
        return DiscoveryServiceGrpc.newBlockingStub(door.channel(token)).discover(request.build());
    }

    private void deregister(String token) {
        DeregisterRequest.Builder request = DeregisterRequest.newBuilder();
        request.getKeyBuilder().setService("payments").setInstanceId("i");
        var unused =
                RegistrationServiceGrpc.newBlockingStub(door.channel(token)).deregister(request.build());
    }

    private List<RenewalStatus> renew(String token, Long... leases) {
        return RegistrationServiceGrpc.newBlockingStub(door.channel(token))
                .renew(RenewRequest.newBuilder().addAllLeaseIds(List.of(leases)).build())
                .getRenewalsList()
                .stream()
                .map(Renewal::getStatus)
                .toList();
    }

    private static String end(WatchingCaller watch) {
        return Errors.info(watch.failure().orTimeout(1, TimeUnit.MINUTES).join())
                .getReason();
    }
}
