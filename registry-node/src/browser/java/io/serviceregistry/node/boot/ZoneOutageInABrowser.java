package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.follow;
import static io.serviceregistry.node.boot.UiLocators.named;
import static io.serviceregistry.node.boot.UiLocators.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.metrics.MetricSamples;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.WatchRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Investigates the outage of one of three zones with the web UI alone, on three nodes with 300 services. Instead of waiting ten minutes until
 * self-preservation ends and all expired instances are removed, the test ends it in the UI.
 */
@Tag("browser")
class ZoneOutageInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SERVICES = "/v1/namespaces/default/services/";
    private static final String FAILING_ZONE = "eu-1c";
    private static final List<String> ZONES = List.of("eu-1a", "eu-1b", FAILING_ZONE);
    private static final String MARKUP = "<img/src=x/onerror=window.ran=1>";

    private final Map<String, String> zonesByRenewedLease = new ConcurrentHashMap<>();
    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService registrations = Executors.newFixedThreadPool(16);

    private InProcessCluster nodes;
    private ClusterHttpClient http;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        Path operators = Files.writeString(directory.resolve("operators"), "billing " + AuthFixtures.hash("billing"));
        nodes = new InProcessCluster(
                3, directory, InProcessCluster.QUICK_STOP + "auth: {operators: %s}".formatted(operators));
        http = new ClusterHttpClient(nodes);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.ids())
                        .map(nodes::status)
                        .allMatch(status -> status.getReady() && status.getFeatureLevel() >= FeatureLevel.WEIGHTS));
        // The FutureTask catches a failure, which would otherwise cancel the later renewals.
        var unused = renewals.scheduleWithFixedDelay(() -> new FutureTask<>(this::renew).run(), 1, 1, TimeUnit.SECONDS);
    }

    @AfterEach
    void stop() throws Exception {
        renewals.shutdownNow();
        registrations.shutdownNow();
        nodes.close();
    }

    @Test
    void showsTheZoneTheTimeTheDeadServiceAndItsConsumers() throws Exception {
        registerFleet();
        http.withToken(AuthFixtures.token("billing")).ok("GET", "n2", SERVICES + "ledger/instances", "");
        var watch = DiscoveryServiceGrpc.newBlockingStub(nodes.channel("n3"))
                .watch(WatchRequest.newBuilder().addServices("ledger").build());
        assertThat(watch.hasNext()).isTrue();

        try (Chromium chromium = new Chromium()) {
            Page page = chromium.open(nodes.http("n1") + "/ui/");
            aDeploymentIsNotALoss(page);

            assertThat(renew()).isEqualTo(200);
            Instant stopped = Instant.now();
            zonesByRenewedLease.values().removeIf(FAILING_ZONE::equals);
            countsHeldInstancesLikeTheApiAndTheMetrics(page);
            extendsAndEndsSelfPreservation(page);
            Instant expired = Instant.ofEpochMilli(http.ok("GET", "n1", "/v1/losses", "")
                    .at("/mass_expiries/0/first_at_unix_millis")
                    .asLong());
            assertThat(expired).isBetween(stopped, Instant.now());
            chromium.closePages();

            Page later = chromium.open(nodes.http("n2") + "/ui/");
            namesTheZoneTheTimeAndTheDeadService(later, expired);
            listsTheDeadService(later);
            filtersTheHistory(later, expired);
            namesTheConsumers(later);
            assertThat(chromium.errors()).isEmpty();
        }
    }

    private void aDeploymentIsNotALoss(Page page) throws Exception {
        register("checkout", "new", "eu-1a", "127.0.0.1");
        http.ok("DELETE", "n1", SERVICES + "checkout/instances/old", "");
        follow(page, "Services");
        assertThat(row(page, "checkout")).containsText(Pattern.compile("1 / 1.*deregistered"));
        follow(page, "Overview");
        assertThat(page.getByLabel("Summary")).containsText(Pattern.compile("No problems found.*in 300 services"));
    }

    private void countsHeldInstancesLikeTheApiAndTheMetrics(Page page) throws Exception {
        assertThat(rows(page, "Zones").first()).containsText(Pattern.compile("eu-1c2 / 4.*4HELD.*297REMOVED"));
        assertThat(page.getByLabel("Summary"))
                .containsText(Pattern.compile("598 of 600 .*only held instances: ledger"));
        assertThat(rows(page, "Services that lost instances").nth(1))
                .containsText(Pattern.compile("payments.*1 / 3.*2HELD"));
        assertThat(http.ok("GET", "n1", "/v1/namespaces", "")
                        .at("/namespaces/0/healthy")
                        .asInt())
                .isEqualTo(598);
        assertThat(metrics().sum("registry_instances_by_health", "health", "healthy"))
                .isEqualTo(598);
        assertThat(metrics().sum("registry_instances_by_health", "health", "held"))
                .isEqualTo(2);
        follow(page, "Services");
        assertThat(row(page, "payments")).containsText(Pattern.compile("1 / 3.*2HELD"));
        assertThat(page.getByLabel("Filter by status")).containsText("4HELD");
        follow(page, "payments");
        assertThat(page.locator(".notice")).containsText(Pattern.compile("in self-preservation for up to \\dm"));
        follow(page, "Overview");
    }

    private void extendsAndEndsSelfPreservation(Page page) {
        Locator holds = rows(page, "Services in self-preservation");
        page.locator("select[name=zone]").selectOption(FAILING_ZONE);
        page.getByText("Extend all…").click();
        page.getByRole(AriaRole.BUTTON, named("Extend")).click();
        assertThat(holds).containsText(new String[] {"29m", "29m"});
        page.getByRole(AriaRole.BUTTON, named("End all…")).click();
        assertThat(page.locator(".subject")).containsText("2 services: default/");
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("1 service would have no healthy instanceledger");
        UiLocators.drainDespiteOutage(page);
        assertThat(page.locator(".toast")).containsText("Ended self-preservation of 2 services");
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(nodes.status("n2").getInstances()).isEqualTo(596));
    }

    private void namesTheZoneTheTimeAndTheDeadService(Page page, Instant expired) throws Exception {
        Locator summary = page.getByLabel("Summary");
        assertThat(summary).containsText("1 service without a healthy instance: ledger");
        assertThat(summary)
                .containsText(Pattern.compile(
                        "301 leases expired in eu-1c, starting at [-0-9 ]*" + format("HH:mm:ss", expired) + " UTC "));
        assertThat(summary).containsText("Zone eu-1c has no live instance left");
        assertThat(summary).containsText("299 services lost 301 instances");
        assertThat(rows(page, "Unavailable services").locator("th")).hasText("ledger");
        assertThat(metrics().sum("registry_service_unavailable", "service_name", "ledger"))
                .isEqualTo(metrics().sum("registry_services_unavailable"))
                .isOne();
        assertThat(rows(page, "Zones")).containsText(new String[] {"eu-1c0 / 0", "eu-1a299 / 299", "eu-1b297 / 297"});
        assertThat(page.locator(".chart .legend").first()).containsText("301 still lost");
        assertThat(rows(page, "Unavailable services")).containsText("operator:billing at 127.0.0.1");
        assertThat(rows(page, "Other affected services")).hasCount(0);
        Chromium.saveScreenshots(page, "zone-outage");

        page.getByRole(AriaRole.BUTTON, named("UTC")).click();
        assertThat(summary).containsText(format("HH:mm:ss", expired.plus(Duration.ofMinutes(330))) + " UTC+05:30");
        page.getByRole(AriaRole.BUTTON, named("UTC+05:30")).click();
        page.getByRole(AriaRole.LINK, named("Lost instances")).click();
        assertThat(page.locator(".count")).containsText("301 instances lost");
    }

    private static void listsTheDeadService(Page page) {
        follow(page, "Services");
        assertThat(rows(page, "Services").first()).containsText(Pattern.compile("ledger.*no instances left"));
        assertThat(row(page, "service-1")).containsText(Pattern.compile("2 / 2.*1REMOVED.*removed automatically"));
        follow(page, "Search");
        page.getByRole(AriaRole.SEARCHBOX).fill("ledger");
        assertThat(row(page, "ledger")).containsText(FAILING_ZONE);
    }

    private static void filtersTheHistory(Page page, Instant expired) {
        follow(page, "Events");
        assertThat(rows(page, "Mass expiries")).containsText("301 leases expired in eu-1c");
        page.getByText("View history").click();
        assertThat(page.getByLabel("In zone")).hasValue(FAILING_ZONE);
        page.getByRole(AriaRole.SEARCHBOX).fill("service-1");
        assertThat(rows(page, "History")).hasCount(3);
        assertThat(rows(page, "History").first()).containsText("eu-1chttp://s1.eu-1c.test:8080removed automatically");
        page.getByLabel("Until (UTC)").fill(format("yyyy-MM-dd'T'HH:mm", expired.minus(1, ChronoUnit.HOURS)));
        assertThat(page.locator("main")).containsText("no matching changes");
        page.getByLabel("Until (UTC)").fill(format("yyyy-MM-dd'T'HH:mm", expired));
        assertThat(rows(page, "History")).containsText(new String[] {"lease expired"});
        page.getByLabel("Until (UTC)").clear();
        page.getByLabel("From (UTC)").fill(format("yyyy-MM-dd'T'HH:mm", expired.plus(1, ChronoUnit.HOURS)));
        assertThat(page.locator("main")).containsText("no matching changes");
        page.getByRole(AriaRole.BUTTON, named("UTC")).click();
        page.getByLabel("From (UTC+05:30)").fill(format("yyyy-MM-dd'T'HH:mm", expired.plus(2, ChronoUnit.HOURS)));
        assertThat(rows(page, "History")).hasCount(3);
    }

    private void namesTheConsumers(Page page) {
        follow(page, "Overview");
        follow(page, "ledger");
        assertThat(page.locator(".notice")).containsText("removed its last instance, in zone eu-1c");
        assertThat(rows(page, "Lost instances")).containsText(new String[] {MARKUP + "eu-1chttp://ledger.test:8080"});
        UiLocators.openTab(page, "Dependencies");
        Locator consumers = rows(page, "Consumers");
        assertThat(consumers).containsText(new String[] {"checkoutsame addressanonymous127.0.0.1gRPCwatchingn3"});
        assertThat(consumers).containsText(new String[] {"operator:billing127.0.0.1REST"});
        assertThat(consumers).hasCount(2); // the UI itself is not a consumer
        assertThat(page.locator("main img")).hasCount(0);
        Chromium.saveScreenshots(page, "dead-service");

        assertThat(nodes.discovery("n2")
                        .watch(WatchRequest.getDefaultInstance())
                        .hasNext())
                .isTrue();
        assertThat(rows(page, "Consumers of the namespace")).containsText("gRPC");
        nodes.stop("n1");
        assertThat(page.locator("main")).containsText("Consumers may be missing: n1 did not respond");
        follow(page, "Overview");
        assertThat(page.getByLabel("Summary")).containsText("node n1 is unreachable");
    }

    /** Registers 297 evenly spread services, and one each that runs only, mostly and not at all in the failing zone. */
    private void registerFleet() throws Exception {
        List<Future<String>> pending = new ArrayList<>();
        for (String zone : ZONES) {
            for (int i = 0; i < 297; i++) {
                int number = i;
                pending.add(registrations.submit(
                        () -> register("service-" + number, "in-" + zone, zone, "s" + number + '.' + zone + ".test")));
            }
        }
        for (Future<String> registration : pending) {
            registration.get();
        }
        register("checkout", "old", "eu-1a", "checkout.test");
        register("payments", "p1", "eu-1a", "payments.test");
        for (String id : List.of("second", MARKUP)) {
            register("payments", id, FAILING_ZONE, "payments.test");
            register("ledger", id, FAILING_ZONE, "ledger.test");
        }
    }

    private String register(String service, String id, String zone, String host) throws Exception {
        String lease = http.ok("POST", "n1", SERVICES + service + "/instances", """
                {"instance": {"key": {"instance_id": "%s"}, "zone": "%s", "endpoints": [{"uri": "http://%s:8080"}],
                 "lease": {"ttl_millis": 15000, "remove_after_millis": 2000}}}""".formatted(id, zone, host))
                .findValue("lease_id")
                .asText();
        zonesByRenewedLease.put(lease, zone);
        return lease;
    }

    private int renew() throws Exception {
        return http.status("POST", "n2", "/v1/leases:renew", "{\"lease_ids\": " + zonesByRenewedLease.keySet() + '}');
    }

    private MetricSamples metrics() throws Exception {
        return MetricSamples.parse(http.send("GET", "n1", "/metrics", "").body());
    }

    private static Locator rows(Page page, String table) {
        return page.locator("table[aria-label='" + table + "'] tbody tr");
    }

    private static String format(String pattern, Instant time) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).format(time.atOffset(ZoneOffset.UTC));
    }
}
