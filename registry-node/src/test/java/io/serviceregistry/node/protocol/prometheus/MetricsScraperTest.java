package io.serviceregistry.node.protocol.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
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
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MetricsScraperTest {
    private static final String NAMED = "registry_service_unavailable";
    private static final String TOTAL = "registry_services_unavailable";

    private final StateMachineDriver registry = StateMachineDriver.started();
    private final ManualClock clock = new ManualClock();

    @BeforeEach
    void recordHistory() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.ACCESS_CONTROL));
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
    void limitsTheNamesAfterFilteringThemAndCountsAllServices() {
        for (int i = 0; i < MetricsScraper.MAX_NAMED_SERVICES; i++) {
            registerFailed("s" + i + "/a");
        }
        registerFailed("zoo/a");

        assertThat(scrape().sum(NAMED)).isEqualTo(MetricsScraper.MAX_NAMED_SERVICES);
        MetricSamples filtered = scrape(Fixtures.service("zoo")::equals);
        assertThat(filtered.labelValues()).contains("zoo").doesNotContain("s0");
        assertThat(filtered.sum(TOTAL)).isEqualTo(MetricsScraper.MAX_NAMED_SERVICES + 1);
    }

    @Test
    void reportsACanaryOnlyWhileItGetsFarMoreThanItsShare() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.NEWEST));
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

    private void registerFailed(String path) {
        registry.register(path);
        registry.apply(Fixtures.updateChecks(path, Fixtures.check("http", CheckStatus.CRITICAL)));
    }

    private void registerAndExpire(String service) {
        var leases = registry.registerMany(service, 1, 1_000, 0);
        registry.apply(
                new LogEntryHeader(
                        registry.term(), registry.image().logIndex() + 1, registry.term(), 60_000, clock.wallMillis()),
                List.of(LoggedCommand.internal(new ExpireLeases(registry.term(), leases))));
    }

    private MetricSamples scrape() {
        return scrape(service -> true);
    }

    private MetricSamples scrape(Predicate<ServiceKey> visible) {
        try (NodeMetrics metrics = new NodeMetrics()) {
            MetricsScraper scraper = new MetricsScraper(metrics, () -> new CatalogView(registry.image()), clock);
            return MetricSamples.parse(new String(scraper.scrape("", visible).body(), StandardCharsets.UTF_8));
        }
    }
}
