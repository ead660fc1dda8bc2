package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.exactly;
import static io.serviceregistry.node.boot.UiLocators.openTab;
import static io.serviceregistry.node.boot.UiLocators.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions.IsInViewportOptions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the page of a service on a laptop's screen, against one node that enforces access control. The service {@code shop/payments} has 50
 * callers, and a drained zone and a canary. No test changes the data.
 */
@Tag("browser")
class ServicePageInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String OPERATOR = AuthFixtures.token("root");
    private static final String READER = AuthFixtures.token("reader");
    private static final String PAYMENTS = "services/shop/payments";
    private static final List<String> ZONES = List.of("eu-1a", "eu-1b", "eu-1c");
    private static final List<String> DOMAINS = List.of(
            "billing",
            "cart",
            "checkout",
            "invoices",
            "loyalty",
            "orders",
            "refunds",
            "reports",
            "subscriptions",
            "wallet");
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private static InProcessCluster nodes;
    private static ClusterHttpClient http;
    private static Chromium chromium;
    private static int hosts;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        Path operators = Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        nodes = new InProcessCluster(
                1, directory, InProcessCluster.QUICK_STOP + "auth: {mode: closed, operators: %s}".formatted(operators));
        http = new ClusterHttpClient(nodes).withToken(OPERATOR);
        chromium = new Chromium();
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> http.ok("GET", "n1", "/v1/status", "")
                                .findValue("feature_level")
                                .asInt()
                        == FeatureLevel.NEWEST);
        http.ok("POST", "n1", "/v1/grants", """
                {"who": "token:reader", "token_hash": "%s", "rules": [{"verbs": ["discover"], "namespace": "shop", "service": "pay*"}]}""".formatted(AuthFixtures.hash("reader")));
        registerShop();
    }

    private static void registerShop() throws Exception {
        for (int i = 0; i < 7; i++) {
            register("payments", "payments-7f9c4d5b68-x2lk" + i, ZONES.get(i % 3), i == 6 ? "2.4.0" : "2.3.1", "up");
        }
        for (String domain : DOMAINS) {
            for (String part : List.of("api", "batch", "events", "web", "worker")) {
                String caller = domain + '-' + part;
                register(caller, "i1", "eu-1a", "1", caller.equals("refunds-worker") ? "down" : "up");
                register(caller, "i2", "eu-1b", "1", caller.matches("refunds-worker|wallet-api") ? "down" : "up");
                lookUp(caller, "payments");
            }
        }
        register("ledger", "l1", "eu-1a", "1", "up");
        register("ledger", "l2", "eu-1c", "1", "up");
        register("currency-rates", "c1", "eu-1a", "1", "up");
        for (String callee : List.of("ledger", "currency-rates", "fraud-check")) {
            lookUp("payments", callee);
        }
        http.ok("POST", "n1", "/v1/namespaces/shop/services/payments/traffic", """
                {"selector": "version=2.4.0", "share_percent": 5, "owner": "payments team", "reason": "canary"}""");
        http.ok("POST", "n1", "/v1/overrides:drain", """
                {"group": {"all_namespaces": true, "zone": "eu-1c"}, "owner": "platform team", "reason": "power work",
                 "except_services": [{"namespace": "shop", "service": "fraud-check"}]}""");
        http.ok("POST", "n1", "/v1/overrides:drain", """
                {"group": {"namespace": "shop", "service": "cart-batch", "instance_id": "i1"}}""");
    }

    @AfterAll
    static void stop() throws Exception {
        chromium.close();
        nodes.close();
    }

    /** The browser logs the requests that are rejected before the sign-in, and the reader's watch of the default namespace. */
    @AfterEach
    void assertNoScriptErrors() {
        List<String> errors = chromium.errors();
        chromium.closePages();
        assertThat(errors).allMatch(error -> error.matches(".*status of 40[13].*"));
    }

    @Test
    void leadsWithHealthAndInstancesAndLinksToEachTab() {
        Page page = open(PAYMENTS, OPERATOR);
        assertThat(page.getByLabel("Summary")).containsText("Partly in service5 of 7 instances healthy in 2 zones");
        assertThat(page.locator(".notice")).containsText("by operator:root: power work (owner: platform team");
        assertThat(page.locator("table")).hasCount(1);
        assertThat(page.locator("tbody tr")).hasCount(7);
        assertThat(page.locator("tbody button")).hasCount(7);
        assertThat(page.locator("tbody tr").last()).isInViewport();
        assertThat(page.getByLabel("Summary")).containsText("Why");
        Chromium.saveScreenshots(page, "service-instances");

        openTab(page, "Traffic");
        assertThat(page.locator(".tab-bar [aria-current]")).isFocused();
        assertThat(page.getByLabel("Rollout")).containsText("target 5%");
        assertThat(page.getByLabel("Weights", exactly())).containsText("operator:rootpayments team");
        Chromium.saveScreenshots(page, "service-traffic");
        openTab(page, "History");
        page.reload();
        assertThat(page.getByLabel("History", exactly())).containsText("registered");
        Chromium.saveScreenshots(page, "service-history");
        page.goBack();
        assertThat(page.getByLabel("Rollout")).isVisible();

        page.navigate(url(PAYMENTS + "?tab=unknown&q=x2lk3"));
        assertThat(page.locator("tbody tr")).hasCount(1);
    }

    @Test
    void drawsFiftyCallersWithTheUnhealthyOnesFirst() {
        Page page = open(PAYMENTS + "?tab=dependencies", OPERATOR);
        Locator callers = page.getByLabel("Called by").locator("li");
        assertThat(callers).hasCount(8);
        assertThat(callers).containsText(new String[] {
            "✕refunds-worker0 / 2 healthy",
            "▲wallet-api1 / 2 healthy",
            "◑cart-batch",
            "●billing-api",
            "Show 43 more● 43"
        });
        assertThat(page.getByLabel("Calls", exactly()).locator("li")).hasText(new String[] {
            "✕fraud-checkno instances", "◑ledger1 / 2 healthy", "●currency-rates1 / 1 healthy"
        });
        assertThat(callers.last()).isInViewport();
        Chromium.saveScreenshots(page, "service-dependencies");

        page.getByText("Show 43 more").click();
        assertThat(page.locator(".rest a")).hasCount(43);
        page.setViewportSize(1366, 1400);
        Chromium.saveScreenshots(page, "service-dependencies-all");
        page.locator(".rest").getByText("wallet-web").click();
        assertThat(page.locator("h1")).hasText("wallet-web");
        assertThat(page.getByLabel("Calls", exactly())).hasText("◑payments5 / 7 healthy");
    }

    @Test
    void dialogsKeepTheirButtonsOnTheScreen() {
        Page page = open("overview", OPERATOR);
        page.getByLabel("Drain zone eu-1a").click();
        assertThat(page.getByLabel("Effect")).containsText("would have no healthy instance");
        assertThat(page.getByLabel("Effect")).not().containsText("loading…");
        assertWhollyVisible(page.getByLabel("I accept this outage"));
        assertWhollyVisible(page.getByLabel("Expires"));
        assertWhollyVisible(page.locator("dialog [type=submit]"));
        Chromium.saveScreenshots(page, "dialog-drain-zone");
        page.setViewportSize(390, 640);
        assertWhollyVisible(page.locator("dialog [type=submit]"));

        page.setViewportSize(1366, 640);
        page.navigate(url("tokens"));
        page.getByText("Create token…").click();
        page.getByLabel("Name", exactly()).fill("long");
        page.getByText("Add rule").click();
        page.getByText("Add rule").click();
        assertWhollyVisible(page.locator("dialog [type=submit]"));
        Chromium.saveScreenshots(page, "dialog-token");
    }

    @Test
    void aReaderSeesTheDrainOfAZoneAndASummaryThatAgreesWithTheTables() {
        Page page = open("overview", READER);
        assertThat(page.getByLabel("Other affected services")).containsText("shop/payments");
        assertThat(page.getByLabel("Summary").locator("h2")).containsText("Some instances are not in service");
        assertThat(page.getByLabel("Summary")).containsText("1 service with an instance that is not up: shop/payments");
        assertThat(page.getByLabel("Drains"))
                .containsText(Pattern.compile("zone eu-1c.*power work.*operator:root.*platform team"));
        assertThat(page.getByLabel("Undrain zone eu-1c")).isDisabled();
        assertThat(page.locator("main")).not().containsText("fraud-check");
        assertThat(page.locator(".chart .label")).hasText(new String[] {"Lost instances per minute"});
        Chromium.saveScreenshots(page, "overview-reader");

        page.navigate(url("overrides/shop"));
        assertThat(page.getByLabel("Overrides").locator("tbody [data-label=Instances]"))
                .hasText(new String[] {"2"});
    }

    @Test
    void theOverridesPageCountsAndSuggestsWithoutWatchingTheNamespace() {
        Page page = open("overrides/shop", OPERATOR);
        assertThat(row(page, "zone eu-1c").locator("[data-label=Instances]")).hasText("3");
        assertThat(row(page, "i1").locator("[data-label=Instances]")).hasText("1");
        Chromium.saveScreenshots(page, "overrides-shop");
        assertThat(page.waitForRequest(Pattern.compile("/v1/watch"), page::reload)
                        .url())
                .contains("selector=none");

        page.getByRole(AriaRole.BUTTON, UiLocators.named("Drain…")).click();
        assertThat(page.locator("#service-names [value=ledger]")).hasCount(1);
        page.locator("select[name=on]").selectOption("zone");
        assertThat(page.locator("#zone-names option")).hasCount(3);
    }

    private static void assertWhollyVisible(Locator element) {
        assertThat(element).isInViewport(new IsInViewportOptions().setRatio(1));
    }

    private static Page open(String route, String token) {
        Page page = chromium.open(ColorScheme.LIGHT, 1366, url(route));
        page.setViewportSize(1366, 768);
        page.locator("input[name=token]").fill(token);
        page.keyboard().press("Enter");
        assertThat(page.locator(".caller")).containsText("Sign out");
        return page;
    }

    private static String url(String route) {
        return nodes.http("n1") + "/ui/#/" + route;
    }

    private static void register(String service, String id, String zone, String version, String status)
            throws Exception {
        http.ok("POST", "n1", instances(service), """
                {"instance": {"key": {"instance_id": "%s"}, "zone": "%s", "metadata": {"version": "%s"}, "status": "%s",
                 "endpoints": [{"uri": "http://10.0.4.%d:8080"}], "lease": {"ttl_millis": 900000}}}""".formatted(id, zone, version, status, ++hosts));
    }

    private static void lookUp(String caller, String service) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(nodes.http("n1") + instances(service)))
                .header("authorization", "Bearer " + OPERATOR)
                .header("registry-reported-service", caller)
                .build();
        assertThat(CLIENT.send(request, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
    }

    private static String instances(String service) {
        return "/v1/namespaces/shop/services/" + service + "/instances";
    }
}
