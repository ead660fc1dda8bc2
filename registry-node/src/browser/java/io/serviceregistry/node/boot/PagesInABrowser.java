package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.TBODY;
import static io.serviceregistry.node.boot.UiLocators.exactly;
import static io.serviceregistry.node.boot.UiLocators.follow;
import static io.serviceregistry.node.boot.UiLocators.named;
import static io.serviceregistry.node.boot.UiLocators.openTab;
import static io.serviceregistry.node.boot.UiLocators.row;
import static io.serviceregistry.node.boot.UiLocators.tile;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.proto.v1.NodeRole;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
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
 * Tests the web UI in a real browser against three nodes. Each test uses its own services. Screenshots of the pages
 * are saved in {@code target/ui-screenshots}.
 */
@Tag("browser")
class PagesInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SETTINGS = "stop:\n  drain: 100ms\n  leadership: 500ms\n";

    private static final String NO_TTL = "\"lease\": {\"no_ttl\": true}";
    private static final String DOWN = "\"status\": \"down\", " + NO_TTL;

    @TempDir
    private static Path directory;

    private static InProcessCluster nodes;
    private static Chromium chromium;

    private final HttpClient client = HttpClient.newHttpClient();

    @BeforeAll
    static void start() throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        nodes = new InProcessCluster(3, directory, SETTINGS);
        chromium = new Chromium();
        awaitReady();
    }

    @AfterAll
    static void stop() throws Exception {
        chromium.close();
        nodes.close();
    }

    @AfterEach
    void assertNoBrowserErrors() {
        List<String> errors = chromium.errors();
        chromium.closePages();
        assertThat(errors).isEmpty();
    }

    @Test
    void showsRegistrationsAndExpiriesWithoutReload() throws Exception {
        Page page = chromium.open(nodes.http("n1") + "/ui/#/services");
        assertThat(page.locator(".connection")).containsText("Live from n1");
        mark(page);
        register(
                "n2",
                "arrivals",
                "a1",
                "\"zone\": \"z1\", \"lease\": {\"ttl_millis\": 1000, \"remove_after_millis\": 600000}");
        assertThat(row(page, "arrivals")).containsText("LAPSED");
        register("n3", "arrivals", "a2", "\"lease\": {\"no_ttl\": true}");
        assertThat(row(page, "arrivals")).containsText("1 / 2");
        follow(page, "arrivals");
        assertThat(row(page, "a1")).containsText("expired");
        assertThat(row(page, "a2")).containsText("no TTL");
        follow(page, "Events");
        page.getByLabel("Service", exactly()).fill("arrivals");
        assertThat(page.locator(TBODY + " tr")).hasCount(3);
        assertThat(page.locator(TBODY + " tr").nth(1)).containsText(Pattern.compile("a1.*UP.*LAPSED.*lease expired"));
        assertIsTheSameDocument(page);
    }

    @Test
    void checksAreShownWithOutputAndAgeAndWithoutSecrets() throws Exception {
        String checked = """
                "endpoints": [{"uri": "%s"}], %s, "checks": [{"name": "queue", "status": "passing"},
                  {"name": "ready", "remove_after_millis": 5400000,
                   "probe": {"kind": "http", "path": "/readyz", "headers": {"X-Key": "s3cret"}}}]""".formatted(nodes.http("n1"), NO_TTL);
        // Rejected until the cluster has raised its feature level.
        await().atMost(TIMEOUT).untilAsserted(() -> register("n1", "checked", "c1", checked));
        Page page = chromium.open(nodes.http("n2") + "/ui/#/services/default/checked");
        assertThat(row(page, "c1")).containsText("1 critical check");
        Chromium.saveScreenshots(page, "checks-of-a-service");
        follow(page, "c1");
        assertThat(row(page, "ready")).containsText(Pattern.compile("HTTP GET /readyz every 10s.*critical for 1h 30m"));

        send(
                "PATCH",
                "n3",
                path("checked") + "/c1/checks/queue",
                "{\"status\": \"warning\", \"output\": \"1,204 messages behind\"}");
        assertThat(row(page, "queue"))
                .containsText(Pattern.compile("WARNING.*[0-9]s ago.*1,204 messages behind.*the client"));
        assertThat(page.getByLabel("History", exactly()))
                .containsText("check queue PASSING to WARNING: 1,204 messages behind");
        assertThat(page.content()).doesNotContain("s3cret");
        Chromium.saveScreenshots(page, "checks");
    }

    @Test
    void failsOverAndShowsTheNewLeader() throws Exception {
        String former = leader();
        String other = nodes.others(former).get(0);
        Page page = chromium.open(nodes.http(former) + "/ui/#/cluster");
        assertThat(page.locator(".connection")).containsText("Live from " + former);
        assertThat(tile(page, "Leader")).containsText(former);
        assertThat(tile(page, "State")).containsText("consistent");
        mark(page);
        nodes.stop(former);
        try {
            assertThat(page.locator(".connection")).containsText(Pattern.compile("Live from (?!" + former + ")"));
            assertThat(tile(page, "Leader")).containsText(Pattern.compile("n[1-3]term"));
            assertThat(tile(page, "Leader")).not().containsText(former + "term");
            assertThat(row(page, former)).containsText("unreachable");
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(nodes.status(other).getReady()).isTrue());
            register(other, "survivors", "s1", "\"lease\": {\"no_ttl\": true}");
            follow(page, "Services");
            assertThat(row(page, "survivors")).containsText("1 / 1");
            // Without access control, only the node that served the page accepts its writes.
            follow(page, "survivors");
            page.getByLabel("Drain s1", exactly()).click();
            assertThat(page.getByRole(AriaRole.ALERT)).containsText(former + ", which is unreachable");
            Chromium.saveScreenshots(page, "node-gone");
            assertIsTheSameDocument(page);
            page.getByRole(AriaRole.ALERT).getByRole(AriaRole.LINK).click();
            assertThat(page).hasURL(Pattern.compile("^(?!" + nodes.http(former) + ").*/services/default/survivors$"));
            page.getByLabel("Drain s1", exactly()).click();
            UiLocators.drainDespiteOutage(page);
            assertThat(row(page, "s1")).containsText("DRAINING");
        } finally {
            nodes.start(former);
            awaitReady();
        }
        chromium.closePages();
        assertThat(chromium.errors()).allMatch(error -> error.startsWith("Failed to load resource"));
    }

    @Test
    void showsEventsFromBeforeThePageWasOpened() throws Exception {
        register("n1", "witness", "w1", "\"lease\": {\"ttl_millis\": 1000, \"remove_after_millis\": 600000}");
        register("n2", "witness", "w2", "\"lease\": {\"no_ttl\": true}");
        String former = leader();
        nodes.stop(former);
        String other = nodes.others(former).get(0);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.status(other).getReady()).isTrue());
        Page page = chromium.open(nodes.http(other) + "/ui/#/events");
        try {
            assertThat(page.locator(TBODY)).containsText("Node " + former + " was shut down");
            assertThat(page.locator(TBODY))
                    .containsText(Pattern.compile("Node (?!" + former + ")n[1-3] was elected leader"));
            assertThat(page.locator(TBODY)).containsText("w1");
        } finally {
            nodes.start(former);
            awaitReady();
        }
        assertThat(page.locator(TBODY)).containsText("Node " + former + " started");
        Chromium.saveScreenshots(page, "events-node-lost");
        page.getByLabel("Service", exactly()).fill("witn");
        assertThat(page.locator(TBODY + " tr")).hasCount(3);
        page.getByLabel("Instance", exactly()).fill("w1");
        assertThat(page.locator(TBODY + " tr")).hasCount(2);
        page.locator("select[name=reason]").selectOption("LAPSED");
        assertThat(page.locator(TBODY + " tr")).hasCount(1);
        assertThat(page.locator(TBODY + " tr")).containsText(Pattern.compile("w1.*UP.*LAPSED.*lease expired"));
        page.locator("select[name=within]").selectOption("900000");
        assertThat(page.locator(TBODY + " tr")).hasCount(1);
        chromium.closePages();
        assertThat(chromium.errors()).allMatch(error -> error.startsWith("Failed to load resource"));
    }

    @Test
    void aLateResponseRemovesNoEventsFromTheTable() {
        Page page = chromium.open(nodes.http("n1") + "/ui/#/events/quiet");
        Locator started = page.getByLabel("Events", exactly())
                .getByText("Node n1 started")
                .first();
        assertThat(page.locator(".note")).containsText(Pattern.compile("n1 since.*n2 since.*n3 since"));
        started.evaluate("cell => window.cell = cell");

        page.route("**/v1/cluster-events", Route::abort);
        for (int i = 0; i < 3; i++) {
            page.waitForRequest("**/v1/changes?*", () -> {});
        }

        assertThat(page.evaluate("cell.isConnected")).as("the same row").isEqualTo(true);
        assertThat(page.locator(".note").textContent()).containsPattern("n1 since.*n2 since.*n3 since");
        chromium.closePages();
        assertThat(chromium.errors()).allMatch(error -> error.startsWith("Failed to load resource"));
    }

    /** Preact 10.28.0 does not insert a new row that follows a row which has moved up by two places. */
    @Test
    void aListShowsEveryRowAfterAnyChange() {
        Page page = chromium.open(nodes.http("n1") + "/ui/");
        assertThat((List<?>) page.evaluate("""
                async () => {
                  const {el, render} = await import('/ui/dom.js');
                  const listsOf = keys => [[], ...keys.flatMap(key => listsOf(keys.filter(each => each !== key)).map(rest => [key, ...rest]))];
                  const lists = listsOf([...'abcd']);
                  return lists.flatMap(before => lists.flatMap(after => {
                    const root = document.createElement('div');
                    [before, after].forEach(keys => render(el.ul(null, keys.map(key => el.li({key}, key))), root));
                    return root.textContent === after.join('') ? [] : [`${before} to ${after} shows ${root.textContent}`];
                  })).slice(0, 5);
                }""")).isEmpty();
    }

    @Test
    void showsTheAgeOfTheDataAndNothingGreenWithoutAMajority() throws Exception {
        register("n1", "stranded", "s1", "\"lease\": {\"no_ttl\": true}");
        Page page = chromium.open(nodes.http("n1") + "/ui/#/cluster");
        assertThat(tile(page, "Members")).containsText("3 of 3");
        assertThat(page.locator(".alarm")).hasCount(0);
        nodes.stop("n2");
        nodes.stop("n3");
        try {
            assertThat(page.getByRole(AriaRole.ALERT))
                    .hasText(
                            "No majority: 2 of 3 nodes are unreachable (n2, n3). Writes fail until one more node is available.");
            assertThat(page.locator(".alarm .age"))
                    .containsText(Pattern.compile("The data shown is [3-9]s old|[0-9]{2}s old|[0-9]m"));
            assertThat(page.locator(".connection")).containsText(Pattern.compile("No majority.*data is .* old"));
            assertThat(page.locator(".notice")).hasCount(1);
            assertThat(textsInColor(page, GREEN)).isEmpty();
            Chromium.saveScreenshots(page, "no-majority");
            follow(page, "Services");
            assertThat(row(page, "stranded")).isVisible();
            // A page that is opened during the outage gets the age from the node, and does not count from zero.
            page.navigate(nodes.http("n1") + "/ui/#/search?q=stranded");
            page.reload();
            assertThat(row(page, "stranded")).isVisible();
            assertThat(page.locator(".alarm .age").textContent()).matches("The data shown is (?![12]s).* old .*");
            assertThat(textsInColor(page, GREEN)).isEmpty();
        } finally {
            Thread third = new Thread(() -> startQuietly("n3"));
            third.start();
            startQuietly("n2");
            third.join();
            awaitReady();
        }
        assertThat(page.locator(".alarm")).hasCount(0);
        chromium.closePages();
        assertThat(chromium.errors()).allMatch(error -> error.startsWith("Failed to load resource"));
    }

    private static void startQuietly(String node) {
        try {
            nodes.start(node);
        } catch (StartException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void aHealthyClusterShowsNothingAmber() throws Exception {
        awaitReady();
        Page page = chromium.open(nodes.http("n1") + "/ui/#/cluster/nobody");
        assertThat(tile(page, "Members")).containsText("3 of 3");
        assertThat(tile(page, "Access control")).containsText("not enforced");
        assertThat(page.locator(".caller")).hasCount(0);
        // Hides the unhealthy services that other tests have registered.
        page.evaluate("[...document.querySelectorAll('section > section')].filter(each =>"
                + " /^Namespaces/.test(each.innerText)).forEach(each => each.hidden = true)");
        assertThat(textsInColor(page, AMBER)).isEmpty();
        assertThat(page.getByRole(AriaRole.TABLE, new Page.GetByRoleOptions().setName("Members")))
                .not()
                .containsText("checked since");
    }

    private static final String GREEN = "--good";
    private static final String AMBER = "--warn";

    /** Returns the visible texts that have the given color of the light theme. */
    private static List<?> textsInColor(Page page, String name) {
        return (List<?>) page.evaluate("""
            name => {
              const probe = document.createElement('i');
              document.documentElement.append(probe);
              probe.style.color = `var(${name})`;
              const wanted = getComputedStyle(probe).color;
              probe.remove();
              return [...document.querySelectorAll('body *')]
                  .filter(each => each.checkVisibility() && each.innerText && getComputedStyle(each).color === wanted)
                  .map(each => each.innerText);
            }""", name);
    }

    @Test
    void listsTheWorstServicesFirstAndSortsByColumn() throws Exception {
        for (int i = 1; i <= 3; i++) {
            register("n1", "limping", "l" + i, i == 1 ? DOWN : NO_TTL, "trouble");
            register("n1", "dead", "d" + i, DOWN, "trouble");
            register("n1", "fine", "f" + i, NO_TTL, "trouble");
        }
        register("n1", "bleeding", "b1", DOWN, "trouble");
        register("n1", "bleeding", "b2", DOWN, "trouble");
        register("n1", "bleeding", "b3", NO_TTL, "trouble");
        Page page = chromium.open(nodes.http("n2") + "/ui/");
        Locator unhealthy = page.getByLabel("Other affected services", exactly());
        assertThat(unhealthy).isVisible();
        // Other tests leave unhealthy services too.
        page.getByLabel("Show more: Other affected services").all().forEach(Locator::click);
        assertThat(unhealthy.getByText("trouble/")).hasText(new String[] {"trouble/bleeding", "trouble/limping"});
        follow(page, "Cluster");
        page.getByRole(AriaRole.LINK, named("trouble")).click();
        assertThat(page.locator("h1")).hasText("Services");
        Locator names = page.locator(TBODY + " th");
        assertThat(names).hasText(new String[] {"bleeding", "dead", "fine", "limping"});
        page.getByRole(AriaRole.BUTTON, named("Healthy")).click();
        assertThat(names).hasText(new String[] {"dead", "bleeding", "limping", "fine"});
        page.getByRole(AriaRole.BUTTON, named("Healthy")).click();
        assertThat(names).hasText(new String[] {"fine", "limping", "bleeding", "dead"});
        assertThat(page.locator("th[aria-sort=descending]")).hasText(Pattern.compile("Healthy"));
        page.getByRole(AriaRole.GROUP).getByText("UP").click();
        assertThat(names).hasText(new String[] {"fine", "limping", "bleeding"});
        follow(page, "bleeding");
        page.getByRole(AriaRole.GROUP).getByText("DOWN").click();
        assertThat(names).hasCount(2);
    }

    @Test
    void overridesServicesAndZonesAndWarnsOfAnEmptyScope() throws Exception {
        register("n1", "wide", "x1", "\"zone\": \"attic\", " + NO_TTL, "overruled");
        Page page = chromium.open(nodes.http("n3") + "/ui/#/overrides/overruled");
        assertThat(page.locator(".empty")).containsText("No status overrides");
        page.getByRole(AriaRole.BUTTON, named("Drain…")).click();
        page.getByLabel("Service", exactly()).fill("wide");
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("Applies to 1 registered instance");
        UiLocators.drainDespiteOutage(page);
        assertThat(row(page, "service wide")).containsText(Pattern.compile("service.*DRAINING.*1"));
        page.getByRole(AriaRole.BUTTON, named("Drain…")).click();
        page.locator("select[name=on]").selectOption("zone");
        page.getByLabel("Zone", exactly()).fill("cellar");
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("No instances are currently registered");
        UiLocators.submit(page);
        assertThat(page.locator(".toast")).containsText("Drained zone cellar, which has no registered instances");
        assertThat(row(page, "zone cellar")).containsText(Pattern.compile("zone.*none"));
        Chromium.saveScreenshots(page, "overrides");
        page.getByLabel("Undrain zone cellar").click();
        page.getByRole(AriaRole.BUTTON, named("Undrain")).click();
        assertThat(row(page, "zone cellar")).hasCount(0);
        page.getByRole(AriaRole.LINK, named("service wide")).click();
        assertThat(row(page, "x1")).containsText("by service");
    }

    @Test
    void anEmptyNamespaceShowsHowToRegister() {
        Page page = chromium.open(nodes.http("n1") + "/ui/#/services/unused");
        assertThat(page.locator(".empty")).containsText("curl " + nodes.http("n1") + "/register");
    }

    @Test
    void aHiddenTabClosesItsWatch() throws Exception {
        Page page = chromium.open(nodes.http("n1") + "/ui/#/services");
        assertThat(page.locator(".connection")).containsText("Live from n1");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(openWatches("n1")).isEqualTo("1.0"));
        hide(page, true);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(openWatches("n1")).isEqualTo("0.0"));
        register("n2", "unseen", "u1", "\"lease\": {\"no_ttl\": true}");
        hide(page, false);
        assertThat(page.locator(".connection")).containsText("Live from n1");
        assertThat(row(page, "unseen")).containsText("1 / 1");
    }

    /** Simulates hiding the tab, because a headless browser treats all its pages as visible. */
    private static void hide(Page page, boolean hidden) {
        page.evaluate(
                "hidden => { Object.defineProperty(document, 'hidden', {value: hidden, configurable: true});"
                        + " document.dispatchEvent(new Event('visibilitychange')); }",
                hidden);
    }

    private String openWatches(String node) throws Exception {
        return send("GET", node, "/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith("registry_watch_streams"))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .findFirst()
                .orElseThrow();
    }

    /** Verifies with a real EventSource the reconnection behavior that other tests assume. */
    @Test
    void theBrowsersOwnEventSourceOutlivesARestartOfItsNode() throws Exception {
        register("n2", "restarts", "r1", "\"lease\": {\"no_ttl\": true}");
        Page page = chromium.open(nodes.http("n1") + "/openapi.json");
        page.evaluate("""
                window.heard = [];
                window.source = new EventSource('/v1/watch?filter=all&services=restarts');
                ['synced', 'changes'].forEach(type => source.addEventListener(type, event => heard.push(event.data)));""");
        page.waitForFunction("heard.length === 1");
        nodes.stop("n1");
        register("n2", "restarts", "r2", "\"lease\": {\"no_ttl\": true}");
        nodes.start("n1");
        awaitReady();
        page.waitForFunction("heard.some(data => data.includes('\"r2\"'))");
        assertThat(page.evaluate("source.readyState")).isEqualTo(1);
        chromium.closePages();
        assertThat(chromium.errors()).allMatch(error -> error.startsWith("Failed to load resource"));
    }

    @Test
    void anOverrideIsSetAndCleared() throws Exception {
        register("n1", "overrides", "o1", "\"lease\": {\"ttl_millis\": 600000}, \"tags\": [\"blue\", \"v2\"]");
        Page page = chromium.open(nodes.http("n2") + "/ui/#/services/default/overrides");
        page.getByLabel("Drain o1", exactly()).click();
        page.getByRole(AriaRole.DIALOG).getByLabel("Status").selectOption("EFFECTIVE_STATUS_OUT_OF_SERVICE");
        page.getByLabel("Reason").fill("kernel upgrade");
        page.getByLabel("Owner").fill("ana");
        UiLocators.drainDespiteOutage(page);
        assertThat(row(page, "o1")).containsText("OUT OF SERVICE");
        assertThat(page.locator(".toast")).containsText("Drained o1 (revision");
        assertThat(get("n3", "overrides", "o1")).contains("\"reason\":\"kernel upgrade\",\"owner\":\"ana\"");
        follow(page, "o1");
        assertThat(page.locator(".notice"))
                .containsText("Status overridden to OUT OF SERVICE: kernel upgrade (owner: ana, no expiry)");
        page.getByLabel("Undrain o1").click();
        assertThat(page.getByLabel("Effect")).containsText("1 instance would get calls again");
        // Another client clears the override first.
        assertThat(send("DELETE", "n3", path("overrides") + "/o1/override", "").statusCode())
                .isEqualTo(200);
        page.getByRole(AriaRole.BUTTON, named("Undrain")).click();
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("The override was cleared");
        page.keyboard().press("Escape");
        assertThat(page.locator("h1 ~ .chip")).hasText(Pattern.compile("UP"));
    }

    @Test
    void aWeightOverrideChangesTheShares() throws Exception {
        register("n1", "weights", "w1", "\"lease\": {\"ttl_millis\": 600000}");
        register("n1", "weights", "w2", "\"lease\": {\"ttl_millis\": 600000}, \"tags\": [\"canary\"]");
        Page page = chromium.open(nodes.http("n2") + "/ui/#/services/default/weights");
        var dialog = page.getByRole(AriaRole.DIALOG);

        openTab(page, "Traffic");
        page.getByText("Set weights…").click();
        dialog.getByLabel("Selector").fill("canary");
        dialog.locator("input[name=weight]").fill("25");
        page.keyboard().press("Enter");
        assertThat(row(page, "weight 25")).isVisible();
        openTab(page, "Instances");
        assertThat(row(page, "100 →")).containsText("20.0%");

        follow(page, "w1");
        page.getByLabel("Weight of w1").click();
        dialog.locator("input[name=weight]").fill("75");
        assertThat(dialog).containsText("would get 75.0% of the calls");
        page.keyboard().press("Enter");
        assertThat(page.getByLabel("Weight of w1")).hasText("75");
        follow(page, "weights");
        assertThat(row(page, "75.0%")).containsText("w1");

        openTab(page, "Traffic");
        page.getByLabel("Clear the weight of weights where canary").click();
        page.getByRole(AriaRole.BUTTON, named("Clear")).click();
        openTab(page, "Instances");
        assertThat(row(page, "57.1%")).containsText("w2");
    }

    @Test
    void showsAndEndsSelfPreservation() throws Exception {
        // Uses a separate zone, so that all its leases expire regardless of the instances of other tests.
        for (int i = 1; i <= 6; i++) {
            register(
                    "n1",
                    "storm",
                    "h" + i,
                    "\"zone\": \"stormy\", \"lease\": {\"ttl_millis\": 5000, \"remove_after_millis\": 600000}");
        }
        for (String zone : List.of("stormy", "windy")) {
            register("n1", "gale", zone, """
                    "zone": "%s", "lease": {"ttl_millis": 5000, "remove_after_millis": 600000}""".formatted(zone));
        }
        Page page = chromium.open(nodes.http("n3") + "/ui/");
        Locator holds =
                page.getByLabel("Services in self-preservation", exactly()).locator("tr:has-text('stormy')");
        assertThat(holds).hasCount(2);
        assertThat(holds).containsText(new String[] {"stormy, windy"});
        page.locator("select[name=zone]").selectOption("stormy");
        page.evaluate("new Promise(requestAnimationFrame)");
        page.getByRole(AriaRole.BUTTON, named("End all…")).click();
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("Skips 1 service with held instances in another zone");
        UiLocators.drainDespiteOutage(page);
        assertThat(page.locator(".toast")).containsText("Ended self-preservation of storm");
        assertThat(holds.locator("th")).hasText(new String[] {"gale"});

        holds.getByText("End self-preservation").click();
        UiLocators.drainDespiteOutage(page);
        assertThat(holds).hasCount(0);
    }

    @Test
    void rendersUserInputAsText() throws Exception {
        String evil = "<script>window.ran=1</script><img src=x onerror=window.ran=1>";
        String id = "<img/src=x/onerror=window.ran=1>";
        register("n1", "evil", id, """
                "lease": {"no_ttl": true}, "metadata": {"<script>window.ran=1</script>": "%1$s"}, "tags": ["<img/src=x/onerror=window.ran=1>"],
                "checks": [{"name": "c", "status": "warning", "output": "%1$s"}], "endpoints": [{"uri": "javascript://h:1/%%0Awindow.ran=1"}]""".formatted(evil));
        String key = path("evil") + "/%3Cimg%2Fsrc=x%2Fonerror=window.ran=1%3E";
        assertThat(send("PUT", "n1", key + "/override", """
                {"status": "draining", "reason": "%1$s", "owner": "%1$s"}""".formatted(evil)).statusCode())
                .isEqualTo(200);
        Page page = chromium.open(nodes.http("n1") + "/ui/#/services/default/evil");
        assertThat(row(page, id)).containsText("javascript://h:1/");
        assertThat(page.locator("a[href^=javascript]")).hasCount(0);
        follow(page, id);
        assertThat(page.locator("h1")).hasText(id);
        assertThat(page.locator(".notice")).containsText(": " + evil + " (owner: " + evil);
        assertThat(page.getByText(evil, new Page.GetByTextOptions().setExact(true)))
                .hasCount(4);
        page.getByLabel("Edit the drain of " + id).click();
        assertThat(page.locator(".subject")).containsText(id);
        page.keyboard().press("Escape");
        follow(page, "Events");
        assertThat(send("DELETE", "n1", key + "/override", "").statusCode()).isEqualTo(200);
        assertThat(page.locator(TBODY + " tr").first()).containsText(id);
        follow(page, "Search");
        page.getByRole(AriaRole.SEARCHBOX).fill("service:evil onerror");
        assertThat(row(page, id)).containsText(evil);
        assertThat(page.locator("a[href^=javascript]")).hasCount(0);
        page.evaluate("host => location.hash = '/hosts?host=' + encodeURIComponent(host)", evil);
        assertThat(page.locator("h1")).hasText(evil);
        assertThat(page.evaluate("window.ran === undefined")).isEqualTo(true);
        assertThat(page.locator("body script")).hasCount(0);
        assertThat(page.locator("img")).hasCount(1); // the logo
    }

    @Test
    void worksWithTheKeyboardAlone() throws Exception {
        register("n1", "keys", "k2", NO_TTL);
        register("n1", "keys", "k1", "\"lease\": {\"no_ttl\": true}");
        Page page = chromium.open(nodes.http("n1") + "/ui/#/services");
        assertThat(row(page, "keys")).isVisible();
        page.keyboard().press("Tab");
        assertThat(page.locator(".skip")).isFocused();
        page.keyboard().press("Enter");
        assertThat(page.locator("main")).isFocused();
        tabTo(page, page.getByRole(AriaRole.LINK, named("keys")));
        page.keyboard().press("Enter");
        assertThat(page.locator("h1")).hasText("keys");
        assertThat(page.locator("h1")).isFocused();
        Locator override = row(page, "k1").locator(".actions button").last();
        tabTo(page, override);
        page.keyboard().press("Enter");
        assertThat(page.getByRole(AriaRole.DIALOG).getByLabel("Status")).isFocused();
        tabTo(page, page.getByText("Cancel"));
        page.keyboard().press("Escape");
        assertThat(page.getByRole(AriaRole.DIALOG)).hasCount(0);
        assertThat(override).isFocused();
        for (int i = 0; i < 30; i++) { // the close event may arrive after the next dialog has opened
            page.keyboard().press("Enter");
            assertThat(page.getByRole(AriaRole.DIALOG).getByLabel("Status")).isFocused();
            page.keyboard().press("Escape");
        }
        page.keyboard().press("Enter");
        assertThat(page.getByRole(AriaRole.DIALOG).getByLabel("Status")).isFocused();
        page.keyboard().press("Tab");
        page.keyboard().type("by hand");
        page.keyboard().press("Enter");
        assertThat(row(page, "k1")).containsText("DRAINING");
        assertThat(override).isFocused();
    }

    @Test
    void followsTheSystemThemeUntilTheUserSelectsOne() throws Exception {
        register("n1", "colours", "c1", "\"lease\": {\"no_ttl\": true}");
        Page page = chromium.open(ColorScheme.DARK, 1400, nodes.http("n1") + "/ui/#/services");
        assertThat(row(page, "colours")).isVisible();
        assertThat(page.locator("html")).hasCSS("background-color", "rgb(15, 18, 23)");
        page.getByLabel("Theme: auto").click();
        assertThat(page.locator("html")).hasCSS("background-color", "rgb(246, 247, 249)");
        page.reload();
        assertThat(page.locator("html")).hasCSS("background-color", "rgb(246, 247, 249)");
        assertThat(row(page, "colours")).isVisible();
    }

    /** Saves screenshots for review. The other tests assert the content. */
    @Test
    void savesScreenshots() throws Exception {
        String[] zones = {"eu-west-1a", "eu-west-1b", "eu-west-1c"};
        for (String service : List.of("checkout", "inventory", "ledger", "payments", "search")) {
            for (int i = 0; i < 3; i++) {
                register("n" + (i + 1), service, service + '-' + i, """
                        "endpoints": [{"name": "http", "uri": "http://10.0.%1$d.7:8080"}, {"name": "admin", "uri": "http://10.0.%1$d.7:9090"}],
                        "metadata": {"version": "2.4.%1$d", "commit": "3f9c1ab"}, "tags": ["blue", "v2"], "zone": "%2$s",
                        "checks": [{"name": "database", "status": "passing", "output": "12 ms"},
                                   {"name": "queue", "status": "%3$s", "output": "1,204 messages behind"}],
                        "lease": {"ttl_millis": 600000}""".formatted(
                                i, zones[i], i == 2 ? "warning" : "passing"));
            }
        }
        Page page = chromium.open(nodes.http("n1") + "/ui/#/cluster");
        assertThat(tile(page, "State")).containsText("consistent");
        Chromium.saveScreenshots(page, "cluster");
        follow(page, "Services");
        assertThat(row(page, "payments")).isVisible();
        register(
                "n2",
                "search",
                "search-3",
                "\"status\": \"starting\", \"lease\": {\"ttl_millis\": 1000, \"remove_after_millis\": 600000}");
        follow(page, "payments");
        page.getByLabel("Drain payments-1", exactly()).click();
        page.getByLabel("Reason").fill("kernel upgrade");
        page.getByLabel("Owner").fill("ana");
        Chromium.saveScreenshots(page, "dialog");
        page.setViewportSize(390, 900);
        assertThat(page.locator("dialog").evaluate("dialog => dialog.scrollWidth - dialog.clientWidth"))
                .as("cut off on a phone")
                .isEqualTo(0);
        page.setViewportSize(1400, 900);
        UiLocators.submit(page);
        assertThat(row(page, "payments-1")).containsText("DRAINING");
        page.getByLabel("Dismiss").click();
        assertThat(row(page, "payments-1").locator(".bar")).isVisible();
        Chromium.saveScreenshots(page, "service");
        follow(page, "payments-1");
        assertThat(page.locator(".notice")).containsText("kernel upgrade");
        Chromium.saveScreenshots(page, "instance");
        follow(page, "Events");
        assertThat(page.locator(TBODY)).containsText("LAPSED");
        Chromium.saveScreenshots(page, "events");
        follow(page, "Services");
        assertThat(row(page, "search")).containsText("LAPSED");
        Chromium.saveScreenshots(page, "services");
    }

    @Test
    void showsLongListsInPages() throws Exception {
        for (int i = 100; i < 350; i++) {
            register("n" + (1 + i % 3), "many", "m" + i, "\"lease\": {\"no_ttl\": true}");
        }
        Page page = chromium.open(nodes.http("n1") + "/ui/#/services/default/many");
        assertThat(page.getByLabel("Summary")).containsText("250 of 250 instances healthy");
        assertThat(page.locator(TBODY + " tr")).hasCount(200);
        page.getByText("Show 50 more").click();
        assertThat(page.locator(TBODY + " tr")).hasCount(250);
        page.getByLabel("Filter", exactly()).fill("m34");
        assertThat(page.locator(TBODY + " tr")).hasCount(10);
    }

    @Test
    void loadsOnlyTheServicesThatItShowsButFiltersAll() throws Exception {
        for (int i = 100; i < 310; i++) {
            register("n1", "s" + i, "i1", "\"tags\": [\"tag-" + i + "\"], " + NO_TTL, "crowded");
        }
        Page page = chromium.open(nodes.http("n1") + "/ui/#/services/crowded");
        assertThat(page.locator("h1 ~ .chips")).containsText("210");
        assertThat(page.locator(TBODY + " tr")).hasCount(200);
        page.getByLabel("Filter", exactly()).fill("TAG-309");
        assertThat(page.locator(TBODY + " th")).hasText(new String[] {"s309"});
        assertThat(page.locator("header.page")).containsText("1 of 210 services");
        page.getByLabel("Filter", exactly()).fill("");
        page.getByText("Show 10 more").click();
        assertThat(page.locator(TBODY + " tr")).hasCount(210);
        assertThat(page.waitForRequest(Pattern.compile("/v1/watch"), page::reload)
                        .url())
                .as("a watch of no instances")
                .contains("selector=none");
    }

    @Test
    void rejectsWritesFromThePageOfAnotherNode() throws Exception {
        Page page = chromium.open(nodes.http("n1") + "/ui/");
        assertThat(page.locator(".connection")).containsText("Live");
        String put = nodes.http("n2") + path("foreign") + "/f1/override";
        assertThat(page.evaluate(
                        "url => fetch(url, {method: 'PUT', headers: {'content-type': 'application/json'}, "
                                + "body: '{\"status\": \"down\"}'}).then(() => 'done', () => 'refused')",
                        put))
                .isEqualTo("refused");
        assertThat(page.evaluate(
                        "url => fetch(url, {method: 'POST', mode: 'no-cors', body: new Blob(["
                                + "'{\"service\":\"foreign\",\"address\":\"http://h:1\"}'])}).then(() => 'sent', () => 'refused')",
                        nodes.http("n2") + "/register"))
                .isEqualTo("sent");
        assertThat(page.evaluate(
                        "url => fetch(url).then(response => response.status)", nodes.http("n2") + "/v1/status"))
                .isEqualTo(200);
        // The revision proves nothing, because the leases of other tests expire at any time.
        assertThat(send("GET", "n2", "/v1/overrides", "").body()).doesNotContain("foreign");
        assertThat(send("GET", "n2", "/v1/namespaces/default/services", "").body())
                .doesNotContain("foreign");
        assertThat(chromium.errors())
                .isNotEmpty()
                .allMatch(error -> error.contains("CORS policy") || error.startsWith("Failed to load resource"));
    }

    private static void awaitReady() {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(nodes.ids()).allMatch(id -> nodes.status(id).getReady()));
    }

    private static String leader() {
        return nodes.ids().stream()
                .filter(id -> nodes.status(id).getHeader().getRole() == NodeRole.NODE_ROLE_LEADER)
                .findFirst()
                .orElseThrow();
    }

    private static void mark(Page page) {
        page.evaluate("window.marked = true");
    }

    private static void assertIsTheSameDocument(Page page) {
        assertThat(page.evaluate("window.marked")).isEqualTo(true);
    }

    private static void tabTo(Page page, Locator target) {
        for (int i = 0; i < 200; i++) {
            page.keyboard().press("Tab");
            if (Boolean.TRUE.equals(target.evaluate("element => element === document.activeElement"))) {
                return;
            }
        }
        throw new AssertionError(target + " cannot be reached with the Tab key");
    }

    private static String path(String service) {
        return path("default", service);
    }

    private static String path(String namespace, String service) {
        return "/v1/namespaces/" + namespace + "/services/" + service + "/instances";
    }

    private void register(String node, String service, String id, String more) throws Exception {
        register(node, service, id, more, "default");
    }

    private void register(String node, String service, String id, String more, String namespace) throws Exception {
        HttpResponse<String> response = send("POST", node, path(namespace, service), """
                {"instance": {"key": {"instance_id": "%s"}, %s}}""".formatted(id, more));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private String get(String node, String service, String id) throws Exception {
        return send("GET", node, path(service) + '/' + id, "").body();
    }

    private HttpResponse<String> send(String method, String node, String path, String body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(nodes.http(node) + path))
                .timeout(Duration.ofSeconds(30))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (!body.isEmpty()) {
            request.header("content-type", "application/json");
        }
        return client.send(request.build(), BodyHandlers.ofString());
    }
}
