package io.serviceregistry.node.protocol.prometheus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.serviceregistry.node.api.incident.LostInstance;
import io.serviceregistry.node.api.incident.MassExpiry;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.metrics.MetricSamples;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.node.testkit.TrafficSamples;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MetricsScraperTest {
    private static final String NAMED = "registry_service_unavailable";
    private static final String TOTAL = "registry_services_unavailable";

    private static final String INSTANCES = "registry_service_instances";

    private final StateMachineDriver registry = StateMachineDriver.started();
    private final ManualClock clock = new ManualClock();

    /** The registrations have the wall-clock time 0, and must precede the losses. */
    @BeforeEach
    void passTimeZero() {
        clock.advance(Duration.ofHours(2));
    }

    @Test
    void namesAServiceOnlyWhileNoInstanceIsHealthy() {
        registerFailed("cart/a");
        assertThat(scrape().sum(NAMED, "service_name", "cart", "cause", "unhealthy"))
                .isEqualTo(1);

        registry.apply(Fixtures.override("cart/a", DeclaredInstanceStatus.DRAINING));
        assertThat(scrape().sum(NAMED, "service_name", "cart", "cause", "maintenance"))
                .isEqualTo(1);

        registry.register("cart/b");
        assertThat(scrape().names()).doesNotContain(NAMED);
        assertThat(scrape().sum("registry_instances_by_health", "health", "healthy"))
                .isOne();
        assertThat(scrape().sum("registry_instances_by_health", "health", "unhealthy"))
                .isOne();
        assertThat(scrape().sum(TOTAL)).isZero();
    }

    @Test
    void reportsARemovedServiceForADayAlsoAfterARestart() {
        registerAndExpire("cart");
        registry.restart();
        clock.advance(Duration.ofHours(23));
        assertThat(scrape().sum(NAMED, "service_name", "cart", "cause", "removed"))
                .isEqualTo(1);

        clock.advance(Duration.ofHours(1));
        assertThat(scrape().sum(TOTAL)).isZero();
    }

    @Test
    void aDeregistrationRetiresAService() {
        registerAndExpire("cart");
        registry.register("cart/a");
        registry.apply(Fixtures.deregister("cart/a", UpdateInstance.ANY));

        assertThat(scrape().sum(TOTAL)).isZero();
    }

    @Test
    void aCrashOfTheLastInstanceIsReportedUntilAnInstanceRegisters() {
        registry.register("cart/a");
        registry.register("cart/b");
        deregister("cart/a", true);
        assertThat(scrape().sum(TOTAL)).isZero();
        assertThat(lost()).containsExactly("a");

        registry.apply(Fixtures.updateStatus("cart/b", UpdateInstance.ANY, DeclaredInstanceStatus.DRAINING));
        deregister("cart/b", true);
        registry.restart();
        assertThat(scrape().sum(NAMED, "service_name", "cart", "cause", "crashed"))
                .isOne();
        assertThat(lost()).containsExactly("b", "a");

        registry.register("cart/b");
        assertThat(scrape().sum(TOTAL)).isZero();
        assertThat(lost()).containsExactly("a");
    }

    @Test
    void neitherAPlannedStopNorTheCrashOfADrainedInstanceIsALoss() {
        registry.register("cart/a");
        deregister("cart/a", false);
        registry.register("mail/a");
        registry.apply(Fixtures.override("mail/a", DeclaredInstanceStatus.DRAINING));
        deregister("mail/a", true);

        assertThat(scrape().sum(TOTAL)).isZero();
        assertThat(lost()).isEmpty();
        assertThat(registry.image().history().values())
                .map(ChangeHistoryRecord::detail)
                .contains("exit code 3", "crashed: exit code 3");
    }

    @Test
    void manyCrashesAreNoMassExpiry() {
        registry.registerMany("cart", 20, 15_000, 60_000);
        CatalogView before = new CatalogView(registry.image());
        before.iterate(before.image().services().get(Fixtures.service("cart")))
                .forEachRemaining(
                        each -> deregister("cart/" + each.instance().key().instanceId(), true));

        assertThat(lost()).hasSize(20);
        assertThat(registry.image().preserved()).isEmpty();
        assertThat(MassExpiry.listIn(new CatalogView(registry.image()), change -> true))
                .isEmpty();
    }

    @Test
    void limitsTheNamesAfterFilteringThemAndCountsAllServices() {
        fillTheLimit(spec -> spec.withStatus(DeclaredInstanceStatus.DOWN));
        registerFailed("zoo/a");

        assertThat(scrape().sum(NAMED)).isEqualTo(MetricsScraper.MAX_NAMED_SERVICES);
        MetricSamples filtered = scrape(Fixtures.service("zoo")::equals);
        assertThat(filtered.labelValues()).contains("zoo").doesNotContain("s0");
        assertThat(filtered.sum(TOTAL)).isEqualTo(MetricsScraper.MAX_NAMED_SERVICES + 1);
    }

    @Test
    void countsFailuresApartFromDeployments() {
        registerAndExpire("cart");
        registry.stampWallTime(clock.wallMillis() - registry.timeMillis());
        assertThat(healthOf("cart")).containsOnly(entry("lost", 1.0));

        registry.register("shop/up");
        registry.register("shop/failing");
        registry.register("shop/leaving");
        registry.apply(Fixtures.register(
                Fixtures.spec("shop/new").withChecks(List.of(Fixtures.check("http", CheckStatus.CRITICAL)))));
        registry.advance(1_000);
        registry.apply(Fixtures.updateChecks("shop/failing", Fixtures.check("http", CheckStatus.CRITICAL)));
        registry.apply(Fixtures.override("shop/leaving", DeclaredInstanceStatus.DRAINING));
        assertThat(healthOf("shop"))
                .containsOnly(
                        entry("healthy", 1.0), entry("unhealthy", 1.0), entry("draining", 1.0), entry("starting", 1.0));

        registry.advance(Fixtures.TTL_MILLIS);
        registry.expireAll();
        assertThat(healthOf("shop")).containsOnly(entry("unhealthy", 3.0), entry("draining", 1.0));
    }

    @Test
    void aServiceWithoutInstancesHasAZeroForADay() {
        registry.stampWallTime(clock.wallMillis() - registry.timeMillis());
        registry.register("used/a");
        registry.apply(Fixtures.deregister("used/a", UpdateInstance.ANY));
        registry.restart();
        clock.advance(Duration.ofHours(23));
        assertThat(scrape().labelValues()).contains("used");
        assertThat(healthOf("used")).isEmpty();
        assertThat(scrape().sum("registry_service_in_use", "service_name", "used"))
                .isOne();
        assertThat(scrape(service -> false).labelValues()).doesNotContain("used");

        clock.advance(Duration.ofHours(1));
        assertThat(scrape().labelValues()).doesNotContain("used");
    }

    @Test
    void beyondTheLimitServicesInTroubleDisplaceHealthyOnes() {
        registry.stampWallTime(clock.wallMillis() - registry.timeMillis());
        fillTheLimit(spec -> spec);
        for (String service : List.of("retired", "used")) {
            registry.register(service + "/a");
            registry.apply(Fixtures.deregister(service + "/a", UpdateInstance.ANY));
        }
        registry.register("whole/a");
        registry.register("zoo/a");
        registry.apply(Fixtures.register(Fixtures.spec("zoo/b").withStatus(DeclaredInstanceStatus.DOWN)));

        assertThat(scrape().labelValues()).contains("used", "zoo", "s0").doesNotContain("retired", "whole");
        assertThat(scrape().sum(INSTANCES, "health", "healthy")).isEqualTo(MetricsScraper.MAX_NAMED_SERVICES - 1);
    }

    @Test
    void reportsACanaryOnlyWhileItGetsFarMoreThanItsShare() {
        registry.register("cart/new");
        registry.apply(TrafficSamples.canary("cart/new"));

        assertThat(scrape().sum("registry_service_share_exceeded", "service_name", "cart"))
                .isOne();
        MetricSamples filtered = scrape(service -> false);
        assertThat(filtered.labelValues()).doesNotContain("cart");
        assertThat(filtered.sum("registry_services_share_exceeded")).isOne();

        registry.apply(Fixtures.register(Fixtures.spec("cart/old").withWeight(100)));
        assertThat(scrape().sum("registry_services_share_exceeded")).isZero();
    }

    private void fillTheLimit(UnaryOperator<InstanceSpec> change) {
        var unused = registry.applyTogether(IntStream.range(0, MetricsScraper.MAX_NAMED_SERVICES)
                .mapToObj(i -> Fixtures.register(change.apply(Fixtures.spec("s" + i + "/a"))))
                .toArray(Command[]::new));
    }

    /** Returns the counts of a service that are above 0. */
    private Map<String, Double> healthOf(String service) {
        MetricSamples samples = scrape();
        Map<String, Double> counts = new HashMap<>();
        for (String health : List.of("healthy", "starting", "draining", "unhealthy", "lost")) {
            counts.put(health, samples.sum(INSTANCES, "service_name", service, "health", health));
        }
        counts.values().removeIf(count -> count == 0);
        return counts;
    }

    private void registerFailed(String path) {
        registry.register(path);
        registry.apply(Fixtures.updateChecks(path, Fixtures.check("http", CheckStatus.CRITICAL)));
    }

    private void deregister(String path, boolean crashed) {
        applyNow(new DeregisterInstance(Fixtures.key(path), UpdateInstance.ANY, "exit code 3", crashed));
    }

    private List<String> lost() {
        return LostInstance.listIn(new CatalogView(registry.image()), clock.wallMillis()).stream()
                .map(each -> each.key().instanceId())
                .toList();
    }

    private void registerAndExpire(String service) {
        applyNow(new ExpireLeases(registry.term(), registry.registerMany(service, 1, 1_000, 0)));
    }

    private void applyNow(Command command) {
        registry.apply(
                new LogEntryHeader(
                        registry.term(), registry.image().logIndex() + 1, registry.term(), 60_000, clock.wallMillis()),
                List.of(LoggedCommand.internal(command)));
    }

    private MetricSamples scrape() {
        return scrape(service -> true);
    }

    private MetricSamples scrape(Predicate<ServiceKey> visible) {
        try (NodeMetrics metrics = new NodeMetrics()) {
            MetricsScraper scraper = new MetricsScraper(
                    metrics, () -> new CatalogView(registry.image()), Fixtures.service("used")::equals, clock);
            return MetricSamples.parse(new String(scraper.scrape("", visible).body(), StandardCharsets.UTF_8));
        }
    }
}
