package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.TBODY;
import static io.serviceregistry.node.boot.UiLocators.exactly;
import static io.serviceregistry.node.boot.UiLocators.follow;
import static io.serviceregistry.node.boot.UiLocators.load;
import static io.serviceregistry.node.boot.UiLocators.named;
import static io.serviceregistry.node.boot.UiLocators.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.SelectOption;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a link opens the set that it names, that the URL keeps every filter, and that search finds what the pages show. */
@Tag("browser")
class LinksInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String NO_TTL = "\"lease\": {\"no_ttl\": true}";
    private static final String FILTERS =
            "main :is(input, select, .chip-button):not(label:has-text('Namespace') select)";
    private static final String FILTER_VALUES =
            "all => all.map(each => each.ariaPressed ?? (each.type === 'checkbox' ? each.checked : each.value))";

    @TempDir
    private static Path directory;

    private static InProcessCluster nodes;
    private static ClusterHttpClient http;
    private static Chromium chromium;

    /** Registers an instance in every status. No test changes them. */
    @BeforeAll
    static void start() throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        Path operators = Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        nodes = new InProcessCluster(
                1,
                directory,
                InProcessCluster.QUICK_STOP
                        + "storm: {max-hold: 1h}\nkv: {enabled: true}\nauth: {operators: %s}".formatted(operators));
        http = new ClusterHttpClient(nodes);
        chromium = new Chromium();
        await().atMost(TIMEOUT).until(() -> nodes.status("n1").getFeatureLevel() >= 14);
        for (int i = 1; i <= 20; i++) {
            register("shop", "pay", "p" + i, at("10.0.0." + i) + "\"metadata\": {\"version\": \"1\"}, " + NO_TTL);
        }
        for (String status : List.of("starting", "draining", "out_of_service", "down")) {
            register("shop", "payroll", status, "\"status\": \"%s\", %s".formatted(status, NO_TTL));
        }
        register("shop", "payroll", "warn", "\"checks\": [{\"name\": \"c\", \"status\": \"warning\"}], " + NO_TTL);
        register("shop", "payroll", "ill", "\"checks\": [{\"name\": \"c\", \"status\": \"critical\"}], " + NO_TTL);
        register("shop", "pay", "gone", at("10.3.0.6") + NO_TTL);
        register(
                "shop",
                "pay",
                "late",
                "\"zone\": \"z1\", \"lease\": {\"ttl_millis\": 1000, \"remove_after_millis\": 3600000}");
        awaitTotal("status:lapsed", 1);
        http.ok("DELETE", "n1", "/v1/namespaces/shop/services/pay/instances/gone?crashed=true", "");
        for (int i = 1; i <= 6; i++) {
            register(
                    "shop",
                    "storm",
                    "s" + i,
                    "\"zone\": \"z2\", \"lease\": {\"ttl_millis\": 5000, \"remove_after_millis\": 3600000}");
        }
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(http.ok("GET", "n1", "/v1/holds", "").findValuesAsText("held_instances"))
                                .containsExactly("6"));
    }

    @AfterAll
    static void stop() throws Exception {
        chromium.close();
        nodes.close();
    }

    @AfterEach
    void assertNoScriptErrors() {
        chromium.closePages();
        assertThat(chromium.errors()).allMatch(error -> error.startsWith("Failed to load resource"));
    }

    @Test
    void searchFindsHeldAndLapsedInstancesAsExpired() {
        awaitTotal("status:expired", 7);
    }

    @Test
    void everyFilterOfEveryPageSurvivesBackAndASharedLink() {
        Page page = chromium.open(nodes.http("n1") + "/ui/");
        Page colleague = chromium.open(nodes.http("n1") + "/ui/");
        Stream.of(page, colleague)
                .forEach(each ->
                        each.setExtraHTTPHeaders(Map.of("authorization", "Bearer " + AuthFixtures.token("root"))));
        List<String> filtered = new ArrayList<>();
        for (String route : UiLocators.allRoutes(page, "shop", "pay", "p1", "10.0.0.1")) {
            load(page, route);
            Object unset = page.locator(FILTERS).evaluateAll(FILTER_VALUES);
            if (page.locator(FILTERS).count() == 0) {
                continue;
            }
            page.locator(FILTERS).and(page.locator("input, select")).all().forEach(LinksInABrowser::change);
            page.locator(".chip-button").all().stream().limit(1).forEach(Locator::click);
            page.evaluate("new Promise(requestAnimationFrame)");
            Object values = page.locator(FILTERS).evaluateAll(FILTER_VALUES);
            assertThat(values).as(route).isNotEqualTo(unset);

            load(colleague, (String) page.evaluate("location.hash"));
            assertThat(colleague.locator(FILTERS).evaluateAll(FILTER_VALUES))
                    .as(route)
                    .isEqualTo(values);
            follow(page, "Cluster");
            page.goBack();
            await().pollInSameThread()
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(page.locator(FILTERS).evaluateAll(FILTER_VALUES))
                            .as(route)
                            .isEqualTo(values));
            filtered.add(route);
        }
        assertThat(filtered)
                .contains(
                        "#/overview/shop",
                        "#/services/shop",
                        "#/losses/shop",
                        "#/keys/shop",
                        "#/tokens/shop",
                        "#/services/shop/pay?tab=traffic",
                        "#/services/shop/pay/p1");
    }

    private static void change(Locator filter) {
        switch ((String) filter.evaluate("each => each.type")) {
            case "checkbox" -> filter.check();
            case "select-one" ->
                filter.selectOption(new SelectOption()
                        .setIndex(filter.evaluate("each => each.selectedIndex").equals(1) ? 0 : 1));
            case "datetime-local" -> filter.fill("2026-03-01T14:00");
            default -> filter.fill("p&=1");
        }
    }

    @Test
    void aTimeInALinkMeansTheSameInEveryTimeZone() {
        Page page = chromium.open(nodes.http("n1") + "/ui/#/history");
        page.getByRole(AriaRole.BUTTON, named("UTC")).click();
        page.getByLabel("From (UTC+05:30)").fill("2026-03-01T14:00");

        Page colleague = chromium.open(page.url());
        assertThat(colleague.getByLabel("From (UTC)")).hasValue("2026-03-01T08:30");
        colleague.getByLabel("Until (UTC)").fill("2026-03-01T08:29");
        assertThat(colleague.locator(".notice")).containsText("“From” is later than “Until”");
    }

    @Test
    void everyLinkOfTheOverviewOpensAsManyInstancesAsItNames() {
        Page page = chromium.open(nodes.http("n1") + "/ui/");
        Locator links = page.getByLabel("Summary")
                .getByRole(AriaRole.LINK)
                .filter(new Locator.FilterOptions().setHasText(Pattern.compile("^[0-9]+ .*instance")));
        assertThat(links).hasCount(8); // lost, held, expired, down, warning, draining, out of service and starting
        for (int i = 0; i < 8; i++) {
            int named = Integer.parseInt(links.nth(i).textContent().replaceAll(" .*", ""));
            links.nth(i).click();
            assertThat(page.locator("p.count")).containsText(Pattern.compile("^" + named + " instance"));
            page.goBack();
        }
        row(page, "no zone").getByText("Lost instances").click();
        assertThat(page.getByLabel("Lost instances").locator("tbody th")).hasText(new String[] {"gone"});
        page.goBack();
        row(page, "z1").getByText("Lost instances").click();
        assertThat(page.getByLabel("Lost instances").locator("tbody th")).hasText(new String[] {"late"});
    }

    @Test
    void theEventsOfAServiceOmitThoseOfALongerName() {
        Page page = chromium.open(nodes.http("n1") + "/ui/#/services/shop/pay?tab=history");
        page.getByText("View events").click();
        assertThat(page.getByLabel("Events", exactly())).containsText("p20");
        assertThat(page.getByLabel("Events", exactly())).not().containsText("payroll");
        page.getByLabel("Instance", exactly()).fill("\"p1\"");
        assertThat(page.locator(TBODY + " tr")).hasCount(1);

        page.getByText("Stored history").first().click();
        assertThat(page.getByLabel("History", exactly())).containsText("shop/storm");
        page.getByLabel("Service", exactly()).fill("payroll");
        assertThat(page.getByLabel("History", exactly()).locator("tbody tr")).hasCount(6);
    }

    @Test
    void searchFindsEveryStatusThatTheServicesPageCounts() {
        Page page = chromium.open(nodes.http("n1") + "/ui/#/services/shop");
        Locator chips = page.locator("header.page .chip");
        assertThat(chips).hasCount(9);
        List<String> shown = chips.allTextContents();
        follow(page, "Search");
        for (String chip : shown) {
            String status = chip.replaceAll("[^A-Z ]", "");
            int count = Integer.parseInt(chip.replaceAll("[^0-9]", ""));
            for (String query : List.of("status:\"" + status + '"', "status:" + status)) {
                search(page, query);
                assertThat(page.locator("main tbody tr").count()).as(query).isEqualTo(count);
            }
        }
        for (String query : List.of("gone", "host:\"10.3.0.6\"", "status:crashed")) {
            search(page, query);
            assertThat(page.getByLabel("Lost instances").locator("tbody th")).hasText(new String[] {"gone"});
        }
        search(page, "status:critical");
        assertThat(page.locator("main tbody th")).hasText(new String[] {"ill"});
        search(page, "pay zone:\"\" id:g");
        Chromium.saveScreenshots(page, "search-lost");
    }

    @Test
    void aLongNameHidesNoOtherColumnOfTheSearch() throws Exception {
        String name = "n".repeat(35) + '-' + "m".repeat(34);
        register(
                "wide",
                name,
                "w1",
                at("wide-1.internal") + "\"zone\": \"%s\", \"tags\": [\"blue\"], %s".formatted("z".repeat(60), NO_TTL));
        Page page = chromium.open(ColorScheme.LIGHT, 1280, nodes.http("n1") + "/ui/#/search?q=namespace:wide");
        assertThat(row(page, "w1")).containsText("http://wide-1.internal:8080");
        Chromium.saveScreenshots(page, "search-long");
        assertThat(page.locator(".scroll, td[data-label=Address]")
                        .evaluateAll("all => all.every(each => each.scrollWidth <= each.clientWidth)"))
                .isEqualTo(true);
    }

    @Test
    void anInvalidNameInTheUrlIsNoConnectionProblem() {
        Page page = chromium.open(nodes.http("n1") + "/ui/#/services/shop/a%20b");
        assertThat(page.locator("h1")).hasText("Page not found");
        assertThat(page.locator("main")).containsText("invalid name");
        assertThat(page.locator(".connection")).containsText("Live from n1");
        follow(page, "Services");
        assertThat(row(page, "pay")).isVisible();
    }

    private static void search(Page page, String query) {
        page.getByRole(AriaRole.SEARCHBOX).fill(query);
        page.evaluate("new Promise(requestAnimationFrame)");
        assertThat(page.locator("main [aria-busy=false]")).isVisible();
        assertThat(page.locator("main")).not().containsText("Loading");
    }

    private static void awaitTotal(String query, int total) {
        await().atMost(TIMEOUT)
                .until(() -> http.ok("GET", "n1", "/v1/ui/search?q=" + query, "")
                                .get("total")
                                .asInt()
                        == total);
    }

    private static String at(String host) {
        return "\"endpoints\": [{\"uri\": \"http://%s:8080\"}], ".formatted(host);
    }

    private static void register(String namespace, String service, String id, String more) throws Exception {
        http.ok("POST", "n1", "/v1/namespaces/%s/services/%s/instances".formatted(namespace, service), """
                {"instance": {"key": {"instance_id": "%s"}, %s}}""".formatted(
                        id, more));
    }
}
