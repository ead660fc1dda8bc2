package io.serviceregistry.node.api.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.api.cluster.ViewFreshness;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.search.CatalogSearchScan.Result;
import io.serviceregistry.node.api.search.ServiceHealthScan.Minute;
import io.serviceregistry.node.api.search.ServiceHealthScan.Overview;
import io.serviceregistry.node.api.search.ServiceHealthScan.ShareAlert;
import io.serviceregistry.node.api.search.ServiceHealthScan.ZoneHealth;
import io.serviceregistry.node.api.search.ServiceList.Order;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.StatusCountCache;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.node.testkit.TrafficSamples;
import io.serviceregistry.node.traffic.ExceededShare;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ServiceHealthScanTest {
    private final StateMachineDriver registry = StateMachineDriver.started();
    private final ManualClock clock = new ManualClock();
    private Permissions permissions = new Permissions(true, List.of());
    private OptionalLong ageMillis = OptionalLong.empty();

    @BeforeEach
    void registerSurvivors() {
        clock.advance(Duration.ofDays(1));
        Stream.of("cart/a1", "cart/a2", "mail/a1").forEach(path -> register(path, "a"));
    }

    @Test
    void anExceededShareIsNamedToReadersAndExplainedToOperators() {
        for (String path : List.of("hidden/new", "own/new", "read/new")) {
            register(path, "a");
            registry.apply(TrafficSamples.canary(path));
        }
        var rules = List.of(
                AuthFixtures.rule(AccessVerb.DISCOVER, "read"),
                AuthFixtures.rule(AccessVerb.DISCOVER, "own"),
                AuthFixtures.rule(AccessVerb.OPERATE, "own"));
        permissions = new Permissions(false, List.of(new Grant("token:team", rules, "", Grant.NEVER, "")));

        Result<ShareAlert> alerts = scan().overview().exceededShares();

        assertThat(alerts.total()).isEqualTo(2);
        assertThat(alerts.rows())
                .containsExactly(
                        new ShareAlert(
                                Fixtures.service("own"),
                                List.of(new ExceededShare(
                                        TrafficSamples.canary("own/new").scope(), 5, 100))),
                        new ShareAlert(Fixtures.service("read"), List.of()));
    }

    @Test
    void removedInstancesCountForTheirServiceAndZoneAlsoAfterARestart() {
        lose("cart/c1", "ledger/c1");
        registry.restart();
        clock.advance(Duration.ofMinutes(10));

        Overview overview = scan().overview();

        assertThat(names(overview.unavailable())).containsExactly("ledger");
        assertThat(names(overview.withLosses())).containsExactly("ledger", "cart");
        assertThat(overview.zones().rows())
                .extracting(
                        ZoneHealth::zone,
                        zone -> zone.counts().healthy(),
                        zone -> zone.losses().removed())
                .containsExactly(tuple("c", 0, 2), tuple("a", 3, 0));
        assertThat(overview.minutes()).containsExactly(new Minute(clock.wallMillis() - 600_000, 2, 0));
        assertThat(names(scan().unhealthy())).containsExactly("ledger");
        assertThat(names(scan().removed(SearchQuery.parse("q", "LEDG zone:c status:removed"))))
                .containsExactly("ledger");
        assertThat(names(scan().removed(SearchQuery.parse("q", "cart")))).isEmpty();
    }

    @Test
    void aServiceStaysUnavailableAfterItsLossesHaveAgedOut() {
        lose("cart/c1", "ledger/c1");
        clock.advance(Duration.ofHours(2));

        Overview overview = scan().overview();

        assertThat(names(overview.unavailable())).containsExactly("ledger");
        assertThat(overview.losses().lost()).isZero();
        assertThat(overview.minutes()).isEmpty();
    }

    @Test
    void anInstanceThatReturnsStaysOnlyInTheChart() {
        lose("cart/c1");
        register("cart/c1", "c");

        assertThat(names(scan().overview().withLosses())).isEmpty();
        assertThat(scan().overview().minutes()).containsExactly(new Minute(clock.wallMillis(), 0, 1));
        assertThat(names(scan().withRemovals(key -> true))).isEmpty();
    }

    @Test
    void deploymentsAndMaintenanceAreChangesButNoProblems() {
        register("cart/a3", "a");
        applyNow(Fixtures.deregister("cart/a1", UpdateInstance.ANY));
        applyNow(Fixtures.override("mail/a1", DeclaredInstanceStatus.DRAINING));

        assertThat(names(scan().overview().unavailable())).isEmpty();
        assertThat(names(scan().overview().withLosses())).isEmpty();
        assertThat(names(scan().withRemovals(key -> true))).containsExactly("cart");
    }

    @Test
    void heldInstancesAreCountedApartFromTheHealthyOnesAsInTheServiceSummaries() {
        lose("mail/c1", "mail/c2", "mail/c3", "mail/c4", "mail/c5");

        Overview overview = scan().overview();

        HealthCounts mail = overview.withLosses().rows().get(0).counts();
        var summary = new StatusCountCache()
                .of(view(), view().view().findService(Fixtures.service("mail")).orElseThrow());
        assertThat(mail.healthy()).isOne().isEqualTo(summary.healthy());
        assertThat(mail.held()).isEqualTo(5);
        assertThat(overview.massExpiries())
                .extracting(each -> each.expiry().zone())
                .containsExactly("c");
    }

    @Test
    void revealsNothingAboutServicesThatTheCallerMayNotDiscover() {
        lose("ledger/c1");
        lose("mail/c1", "mail/c2", "mail/c3", "mail/c4", "mail/c5");
        permissions = new Permissions(
                false,
                List.of(new Grant(
                        "token:cart", List.of(AuthFixtures.rule(AccessVerb.DISCOVER, "cart")), "", Grant.NEVER, "")));

        Overview overview = scan().overview();

        assertThat(overview.unavailable()).isEqualTo(new Result<>(List.of(), 0, 1, false));
        assertThat(overview.counts().total()).isEqualTo(2);
        assertThat(overview.losses().lost()).isZero();
        assertThat(overview.zones().rows()).extracting(ZoneHealth::zone).containsExactly("a");
        assertThat(overview.massExpiries()).isEmpty();
        assertThat(overview.minutes()).isEmpty();
        assertThat(names(scan().withRemovals(key -> true))).isEmpty();
        assertThat(names(scan().removed(SearchQuery.parse("q", "")))).isEmpty();
    }

    @Test
    void doesNotReportThatNothingIsWrongFromDataOfUnknownAge() {
        ageMillis = OptionalLong.of(ViewFreshness.UNKNOWN_AGE_MILLIS);

        assertThatThrownBy(() -> scan().overview()).isInstanceOf(NotServingException.class);
    }

    @Test
    void reportsAnUnavailableServiceFromDataOfUnknownAgeThatHasNoRecentLoss() {
        lose("ledger/c1");
        clock.advance(Duration.ofHours(2));
        ageMillis = OptionalLong.of(ViewFreshness.UNKNOWN_AGE_MILLIS);

        assertThat(names(scan().overview().unavailable())).containsExactly("ledger");
    }

    @Test
    void theListOfANamespaceStartsWithTheServicesThatLostAllInstances() {
        lose("ledger/c1", "mail/c1");

        assertThat(listed(query("", false, null, false))).containsExactly("ledger", "cart", "mail");
        assertThat(listed(query("", true, null, false))).containsExactly("ledger", "mail");
        assertThat(listed(query("", false, Order.NAME, true))).containsExactly("mail", "ledger", "cart");
        assertThat(listed(query("", false, Order.HEALTHY, false))).containsExactly("ledger", "mail", "cart");
        assertThat(listed(query("", false, Order.STATUS, true))).containsExactly("ledger", "mail", "cart");
        register("cart/a3", "a");
        assertThat(listed(query("", false, Order.LAST_CHANGE, true))).startsWith("cart");
        assertThat(scan().list("other", query("", false, null, false)).services())
                .isZero();
    }

    @Test
    void theListHasLimitedRowsAndTagsButSearchesAndCountsAll() {
        for (int i = 10; i < 40; i++) {
            register("many-" + i + "/a1", "a");
            registry.register(Fixtures.register(Fixtures.spec("web/a" + i).toBuilder()
                    .tags(List.of("Tag-" + i))
                    .build()));
        }

        ServiceList all = scan().list("default", query("", false, null, false));
        ServiceList tagged = scan().list("default", query("tAG-39", false, null, false));

        assertThat(all.matching().rows()).hasSize(10);
        assertThat(all.matching().total()).isEqualTo(33);
        assertThat(tagged.services()).isEqualTo(33);
        assertThat(tagged.counts().total()).isEqualTo(63);
        assertThat(tagged.matching().rows())
                .singleElement()
                .satisfies(row ->
                        assertThat(row.tags()).hasSize(ServiceList.MAX_TAGS).startsWith("Tag-10", "Tag-11"));
    }

    private static ServiceList.Query query(String text, boolean unhealthyOnly, Order order, boolean descending) {
        return new ServiceList.Query(text, unhealthyOnly, counts -> true, order, descending);
    }

    private List<String> listed(ServiceList.Query query) {
        return scan().list("default", query).matching().rows().stream()
                .map(row -> row.health().key().service())
                .toList();
    }

    private void lose(String... paths) {
        List<LeaseExpiryCandidate> leases =
                Stream.of(paths).map(path -> register(path, "c")).toList();
        registry.advance(60_000);
        applyNow(new ExpireLeases(registry.term(), leases));
    }

    private LeaseExpiryCandidate register(String path, String zone) {
        return registry.register(Fixtures.register(Fixtures.inZone(zone, Fixtures.spec(path, 1_000, 0))));
    }

    private void applyNow(Command command) {
        registry.apply(
                new LogEntryHeader(
                        registry.term(),
                        registry.image().logIndex() + 1,
                        registry.term(),
                        registry.timeMillis(),
                        clock.wallMillis()),
                List.of(LoggedCommand.internal(command)));
    }

    private AuthorizedReadView view() {
        return new AuthorizedReadView(new CatalogView(registry.image()), ageMillis, permissions);
    }

    private ServiceHealthScan scan() {
        return new ServiceHealthScan(
                view(),
                OutageIndex.of(
                        view().view(),
                        UnavailableService.listIn(view().view(), clock.wallMillis()),
                        clock.wallMillis()),
                10,
                clock);
    }

    private static List<String> names(Result<ServiceHealth> result) {
        return result.rows().stream().map(each -> each.key().service()).toList();
    }
}
