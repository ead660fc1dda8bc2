package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.exactly;
import static io.serviceregistry.node.boot.UiLocators.openTab;
import static io.serviceregistry.node.boot.UiLocators.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.RequestOptions;
import io.serviceregistry.node.core.common.FeatureLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests drains and rollouts in a real browser against one node. Each test uses its own namespace, zones and hosts. */
@Tag("browser")
class TrafficInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static InProcessCluster nodes;
    private static Chromium chromium;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        nodes = new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP);
        chromium = new Chromium();
        awaitLevel(nodes, FeatureLevel.NEWEST);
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
    void aCanaryGoesToAllCallsAndBackForGood() throws Exception {
        String version = "2 (bêta), <b>";
        register("canary", "pay", "old", "a", "1");
        register("canary", "pay", "new", "a", version);
        Page page = open("services/canary/pay?tab=traffic");
        Locator canary = page.locator("[aria-label=Rollout] tbody tr").last();
        canary.getByText("Set share…").click();
        page.getByLabel("Share of the calls").fill("5,0 %");
        assertThat(effect(page)).containsText("1 matching instance would get 5.0%");
        submitForAnHour(page);
        assertThat(canary).containsText("5.0%target 5%");
        JsonNode before = override("weight-overrides", "canary");

        canary.getByText("Set share…").click();
        page.getByLabel("Share of the calls").fill("100");
        submit(page);
        openTab(page, "Instances");
        assertThat(row(page, "old")).containsText("DRAININGby share");
        assertThat(page.getByLabel("Undrain old")).hasCount(0);
        assertSameNote(before, override("weight-overrides", "canary"));

        openTab(page, "Traffic");
        canary.getByText("Stop calls…").click();
        assertThat(effect(page)).containsText(version + "\"100.0%0.0%0%version=10.0%100.0%");
        submit(page);
        register("canary", "pay", "returned", "a", version);
        assertThat(canary).containsText("0.0%calls stopped0 / 2");
        assertThat(override("weight-overrides", "canary")
                        .get("expires_at_millis")
                        .asLong())
                .isZero();

        page.getByLabel("Stop calls to version=1").click();
        assertThat(effect(page)).containsText("1 service would have no healthy instance");
        assertThat(page.locator("dialog [type=submit]")).isDisabled();
    }

    @Test
    void aDrainThatPromotesACanaryWarnsAndTheOverviewReportsIt() throws Exception {
        register("promoted", "pay", "old", "north", "1");
        register("promoted", "pay", "new", "south", "2");
        send(
                "POST",
                "/v1/namespaces/promoted/services/pay/traffic",
                "{\"selector\": \"version=2\", \"share_percent\": 5}");
        Page page = open("overview");
        page.getByLabel("Drain zone north").click();
        assertThat(effect(page)).containsText("promoted/pay: version=2 would get 100.0% instead of 5%");
        assertThat(page.getByLabel("Calls to promoted/pay")).containsText("version=195.0%0.0%");
        Chromium.saveScreenshots(page, "drain-canary");
        page.getByText("Leave it out").click();
        assertThat(effect(page)).containsText("No instances");
        page.getByLabel("Leave out").clear();
        assertThat(effect(page)).containsText("instead of 5%");
        submit(page);

        assertThat(page.getByLabel("Summary")).containsText("far above its share: promoted/pay");
        assertThat(page.getByLabel("Exceeded shares")).containsText("version=2 gets 100.0% instead of 5%");
        Chromium.saveScreenshots(page, "exceeded-share");
        page.getByLabel("Undrain zone north").click();
        submit(page);
        assertThat(page.getByLabel("Exceeded shares")).hasCount(0);
    }

    @Test
    void thePagesSayWhyAnInstanceGetsNoCalls() throws Exception {
        register("why", "pay", "p1", "lower", "1");
        register("why", "pay", "p2", "upper", "2");
        String service = "/v1/namespaces/why/services/pay";
        send("POST", service + "/traffic", """
                {"selector": "version=2", "share_percent": 100, "owner": "bo", "reason": "release 2"}""");
        send("POST", "/v1/overrides:drain", """
                {"group": {"namespace": "why", "zone": "lower"}, "owner": "ana", "reason": "power work"}""");
        Page page = open("services/why/pay");
        page.getByLabel("Summary")
                .getByText("Why 1 of 2 instances gets no calls")
                .click();
        Locator causes = page.getByLabel("Causes");
        String clearShare = "registryctl weight clear pay -n why --selector 'version=2'";

        assertThat(causes).containsText("Why 1 of 2 instances gets no calls");
        assertThat(causes.locator("pre")).hasText(new String[] {"registryctl undrain -n why --zone lower", clearShare});
        causes.scrollIntoViewIfNeeded();
        Chromium.saveScreenshots(page, "causes-of-service");

        UiLocators.follow(page, "p1");
        assertThat(causes).containsText(Pattern.compile("this instance.*deciding.*ana.*power work.*also.*100%.*bo"));
        Chromium.saveScreenshots(page, "causes-of-instance");
        page.getByLabel("Undrain zone lower").click();
        submit(page);
        assertThat(causes.locator("pre")).hasText(new String[] {clearShare});
        send("DELETE", service + "/weight-override?selector=version%3D2", "");
        assertThat(causes).hasCount(0);
    }

    @Test
    void aDrainOfAllNamespacesLeavesOutAServiceByItsPlainName() throws Exception {
        register("default", "archive", "a1", "arctic", "1");
        register("default", "viewer", "v1", "arctic", "1");
        register("default", "viewer", "v2", "tropic", "1");
        Page page = open("overview");
        page.getByLabel("Drain zone arctic").click();
        assertThat(effect(page)).containsText("would have no healthy instance");

        page.getByLabel("Leave out").fill("archive");

        assertThat(effect(page)).containsText("No service loses");
    }

    @Test
    void aZoneDrainLeavesOutAServiceThatRunsOnlyThere() throws Exception {
        register("shop", "web", "w1", "east", "1");
        register("shop", "web", "w2", "west", "1");
        register("shop", "ledger", "l1", "west", "1");
        register("staging", "web", "s1", "west", "1");
        Page page = open("overview");
        page.request()
                .get(
                        nodes.http("n1") + instances("shop", "ledger"),
                        RequestOptions.create().setHeader("registry-reported-service", "billing"));
        page.getByLabel("Drain zone west").click();
        assertThat(effect(page)).containsText("2 services would have no healthy instance");
        page.locator("select[name=namespace]").selectOption("shop");
        assertThat(effect(page))
                .containsText(
                        Pattern.compile("shop/ledger.*billing \\(self-reported\\).*1 instance in namespace staging"));
        assertThat(page.locator("dialog [type=submit]")).isDisabled();
        Chromium.saveScreenshots(page, "drain-zone");
        page.getByText("Leave it out").click();
        assertThat(effect(page)).containsText("No service loses");
        submitForAnHour(page);
        JsonNode before = override("overrides", "shop");

        page.getByLabel("Edit the drain of zone west").click();
        page.getByLabel("Owner").fill("bo");
        submit(page);
        assertSameNote(before, override("overrides", "shop"));
        assertThat(send("GET", instances("shop", "ledger"), "").get("instances"))
                .hasSize(1);

        page.getByLabel("Edit the drain of zone west").click();
        assertThat(page.getByLabel("Leave out")).hasValue("shop/ledger");
        page.getByLabel("Leave out").clear();
        UiLocators.drainDespiteOutage(page);
        assertThat(page.getByLabel("Summary")).containsText("by a drain: shop/ledger");

        page.getByLabel("Edit the drain of zone west").click();
        assertThat(effect(page)).containsText("This drain keeps 1 service without a healthy instanceshop/ledger");
        Chromium.saveScreenshots(page, "edit-drain");
        page.getByText("Leave it out").click();
        assertThat(effect(page)).containsText("No service loses");
        submit(page);
        assertThat(send("GET", instances("shop", "ledger"), "").get("instances"))
                .hasSize(1);
        page.getByLabel("Undrain zone west").click();
        submit(page);
        assertThat(page.getByLabel("Summary")).not().containsText("ledger");
    }

    @Test
    void anOpenEditDoesNotUndoARollback() throws Exception {
        register("undo", "pay", "old", "a", "1");
        register("undo", "pay", "new", "a", "2");
        share("undo", "\"share_percent\": 50, \"reason\": \"canary\"");
        Page page = open("services/undo/pay?tab=traffic");
        page.getByLabel("Edit the weight of pay where version=2").click();
        page.getByLabel("Reason").fill("second step");
        assertThat(effect(page)).containsText("would get 50.0%");
        // The rollback follows the last dry run, so that only the node can detect it.
        page.route("**/traffic", route -> {
            if (!route.request().postData().contains("dry_run")) {
                page.request()
                        .post(
                                route.request().url(),
                                RequestOptions.create()
                                        .setData(Map.of(
                                                "selector", "version=2", "share_percent", 0, "reason", "ROLLBACK")));
                page.unroute("**/traffic");
            }
            route.resume();
        });
        UiLocators.submit(page);

        assertThat(page.getByLabel("Conflict")).containsText("Share50%0%ReasoncanaryROLLBACK");
        assertThat(override("weight-overrides", "undo").get("reason").asText()).isEqualTo("ROLLBACK");
        assertThat(chromium.errors()).hasSize(1);
        Chromium.saveScreenshots(page, "conflict-share");
        page.getByText("Continue from the current state").click();
        assertThat(page.getByLabel("Share of the calls")).hasValue("0");
        assertThat(page.getByLabel("Reason")).hasValue("second step");
        submit(page);
        assertThat(send("GET", instances("undo", "pay"), "").get("instances")).hasSize(1);
    }

    @Test
    void aClusterThatIsBeingUpgradedStillDrainsAndDetectsAChange(@TempDir Path directory) throws Exception {
        NodeTestHooks earlier = new NodeTestHooks() {
            @Override
            public int supportedLevel() {
                return FeatureLevel.CONDITIONAL_OVERRIDES - 1;
            }
        };
        try (InProcessCluster old = new InProcessCluster(
                1, directory, id -> InProcessCluster.QUICK_STOP, id -> earlier, "upgrading", Optional.empty())) {
            awaitLevel(old, FeatureLevel.CONDITIONAL_OVERRIDES - 1);
            ClusterHttpClient http = new ClusterHttpClient(old);
            Page page = chromium.open(old.http("n1") + "/ui/#/overrides");
            page.locator("header.page button").click();
            page.locator("dialog input[name=service]").fill("pay");
            assertThat(effect(page)).containsText("Until the upgrade of the cluster is complete");
            http.ok(
                    "POST",
                    "n1",
                    "/v1/overrides:drain",
                    "{\"group\": {\"service\": \"pay\"}, \"reason\": \"bad disk\"}");
            UiLocators.submit(page);
            assertThat(page.getByLabel("Conflict")).containsText("bad disk");

            page.getByText("Continue from the current state").click();
            page.getByLabel("Owner").fill("ana");
            submit(page);
            assertThat(http.ok("GET", "n1", "/v1/overrides", "")
                            .at("/overrides/0")
                            .toString())
                    .contains("bad disk", "ana");
            chromium.closePages();
        }
    }

    @Test
    void aNewDrainShowsAndKeepsTheOneThatAnotherHides() throws Exception {
        register("hidden", "web", "w1", "shed", "1");
        register("hidden", "web", "w2", "a", "1");
        send(
                "PUT",
                instances("hidden", "web") + "/w1/override",
                "{\"status\": \"draining\", \"reason\": \"bad disk\", \"owner\": \"carl\"}");
        send(
                "POST",
                "/v1/overrides:drain",
                "{\"group\": {\"namespace\": \"hidden\", \"host\": \"shed.example.com\"}, \"status\": \"out_of_service\"}");
        Page page = open("services/hidden/web/w1");
        page.getByLabel("Drain w1", exactly()).click();

        assertThat(page.locator("dialog"))
                .containsText(Pattern.compile("This replaces an existing drain.*bad disk.*carl.*never"));
        submit(page);
        assertThat(override("overrides", "hidden").toString()).contains("w1", "bad disk", "carl");
    }

    @Test
    void aTypedSelectorKeepsTheOwnerOfItsShare() throws Exception {
        register("typed", "pay", "old", "a", "1");
        register("typed", "pay", "new", "a", "2");
        share("typed", "\"share_percent\": 50, \"owner\": \"carl\"");
        Page page = open("services/typed/pay?tab=traffic");
        page.getByText("Set share…").first().click();
        page.getByLabel("Selector").fill("version = 2");
        page.locator("dialog [name=share]").fill("20");
        assertThat(effect(page)).containsText("would get 20.0%");
        submit(page);
        assertThat(override("weight-overrides", "typed").get("owner").asText()).isEqualTo("carl");

        page.getByText("Set weights…").click();
        page.locator("dialog [name=weight]").fill("0");
        assertThat(page.locator("dialog [name=weight]:invalid")).isVisible();
    }

    @Test
    void aTypedShareIsStillPreviewedAfterTheSelectorIsCorrected() throws Exception {
        register("retyped", "pay", "old", "a", "1");
        register("retyped", "pay", "new", "a", "2");
        register("retyped", "pay", "next", "a", "3");
        share("retyped", "\"share_percent\": 10");
        Page page = open("services/retyped/pay?tab=traffic");
        page.getByText("Set share…").first().click();
        page.getByLabel("Selector").fill("version=2");
        page.locator("dialog [name=share]").fill("10");
        assertThat(page.locator("dialog")).containsText("This replaces an existing override");

        page.getByLabel("Selector").fill("version=3");

        assertThat(page.locator("dialog")).not().containsText("This replaces an existing override");
        assertThat(effect(page).locator("tr:has-text('version=3') td").last()).hasText("10%");
    }

    @Test
    void theWarmUpIsNamedWhereverItLowersAShare() throws Exception {
        register("warm", "pay", "old", "a", "1");
        send("POST", instances("warm", "pay"), """
                {"instance": {"key": {"instance_id": "new"}, "metadata": {"version": "2", "registry-warmup-millis": "3600000"}, "lease": {"no_ttl": true}}}""");
        Page page = open("services/warm/pay?tab=traffic");
        page.getByLabel("Set share of version=2").click();
        page.locator("dialog [name=share]").fill("50");
        assertThat(effect(page)).containsText("These are the shares after the warm-up");
        submit(page);

        assertThat(page.locator(".toast")).containsText("will get 50.0% of the calls when the warm-up ends");
        assertThat(page.getByLabel("Rollout", exactly())).containsText("target 50%50.0% after the warm-up");
        Chromium.saveScreenshots(page, "warm-up");
    }

    @Test
    void aDrainedIpv6HostCanBeUndrainedOnItsPage() throws Exception {
        send("POST", instances("six", "web"), """
                {"instance": {"key": {"instance_id": "w1"}, "endpoints": [{"uri": "http://[2001:db8::1]:8815"}], "lease": {"no_ttl": true}}}""");
        send("POST", "/v1/overrides:drain", "{\"group\": {\"host\": \"2001:db8::1\"}}");
        Page page = open("hosts");
        assertThat(row(page, "2001:db8::1")).containsText("Edit…");
        UiLocators.follow(page, "2001:db8::1");
        page.getByText("Undrain…").click();
        assertThat(effect(page)).containsText("1 instance would get calls again");
        submit(page);
        assertThat(send("GET", instances("six", "web"), "").get("instances")).hasSize(1);
    }

    @Test
    void anInstanceHoldsOrOnlyClaimsAnExclusiveTag() throws Exception {
        for (String id : List.of("db1", "db2")) {
            send("POST", instances("tags", "db"), """
                    {"instance": {"key": {"instance_id": "%s"}, "exclusive_tags": ["primary"], "lease": {"no_ttl": true}}}""".formatted(id));
        }
        Page page = open("services/tags/db/db2");
        Locator tags = page.locator(".card:has(h2:text-is('Tags'))");
        assertThat(tags).containsText("Only claims this exclusive tag. Its holder is db1.");
        Chromium.saveScreenshots(page, "exclusive-tag");
        send("DELETE", instances("tags", "db") + "/db1", "");
        assertThat(tags).containsText("Holds this exclusive tag");
    }

    @Test
    void theFormOfAHostCoversAllNamespaces() {
        Page page = open("overrides");
        page.locator("header.page button").click();
        page.locator("select[name=on]").selectOption("host");
        assertThat(page.locator("dialog select[name=namespace]")).hasValue("*");
        page.locator("select[name=on]").selectOption("service");
        assertThat(page.locator("dialog select[name=namespace]")).hasValue("default");
        assertThat(page.locator("dialog select[name=namespace]")).not().containsText("All namespaces");
    }

    @Test
    void aConfirmationCoversOnlyTheOutageThatWasShown() throws Exception {
        register("racks", "first", "f1", "rack", "1");
        Page page = open("hosts?host=rack.example.com");
        page.getByText("Drain…").click();
        page.getByLabel("I accept").check();
        register("racks", "second", "s1", "rack", "1");
        UiLocators.submit(page);
        assertThat(effect(page)).containsText("2 services would have no healthy instance");
        assertThat(page.getByLabel("I accept")).not().isChecked();
        assertThat(send("GET", instances("racks", "second"), "").get("instances"))
                .hasSize(1);

        UiLocators.drainDespiteOutage(page);
        Pattern whileOccupied = Pattern.compile("all namespaces.*4h.* after its last instance");
        assertThat(page.getByLabel("Drains")).containsText(whileOccupied);
        page.getByLabel("Drains").getByText("Edit…").click();
        page.getByLabel("Owner").fill("editor");
        submit(page);
        assertThat(page.getByLabel("Drains")).containsText("editor");
        assertThat(page.getByLabel("Drains")).containsText(whileOccupied);
        page.getByText("Undrain…").click();
        submit(page);
    }

    @Test
    void theNodeRejectsAnOutageThatArisesAfterTheLastDryRun() throws Exception {
        register("race", "web", "w1", "a", "1");
        register("race", "web", "w2", "a", "1");
        Page page = open("services/race/web");
        page.route("**/overrides:drain", route -> {
            if (!route.request().postData().contains("dry_run")) {
                page.request().delete(nodes.http("n1") + instances("race", "web") + "/w2");
            }
            route.resume();
        });
        page.getByLabel("Drain w1").click();
        UiLocators.submit(page);
        assertThat(page.locator("dialog"))
                .containsText(Pattern.compile("I accept.*would leave a service without a healthy instance"));
        assertThat(chromium.errors()).hasSize(1);
    }

    @Test
    void idsAddressesAndButtonsFitEveryWidth() throws Exception {
        register("widths", "pay", "payments-7f9c4d5b68-x2lk1", "eu-central-1a", "2.14.0");
        register("widths", "pay", "p2", "eu-central-1a", "2.13.1");
        send("PUT", instances("widths", "pay") + "/p2/override", "{\"status\": \"out_of_service\"}");
        for (String status : List.of("up", "starting", "draining", "down")) {
            send("POST", instances("widths", "pay"), """
                    {"instance": {"key": {"instance_id": "%s"}, "status": "%s", "metadata": {"version": "2.13.1"}, "lease": {"no_ttl": true},
                     "checks": [{"name": "disk", "status": "%s"}]}}""".formatted(
                            status, status, status.equals("down") ? "critical" : "passing"));
        }
        Page page = open("services/widths/pay");
        assertThat(page.getByLabel("Undrain p2")).isVisible();
        assertFitsEveryWidth(page, "Instances");
        openTab(page, "Traffic");
        assertFitsEveryWidth(page, "Rollout");
        openTab(page, "History");
        assertFitsEveryWidth(page, "History");
    }

    private static void assertFitsEveryWidth(Page page, String table) {
        assertThat(page.getByLabel(table, exactly())).isVisible();
        for (int width : List.of(390, 768, 900, 1200, 1280, 1366)) {
            page.setViewportSize(width, 900);
            assertThat((List<?>) page.evaluate("""
                    [...document.querySelectorAll('html, .name, .scroll')]
                        .filter(each => each.scrollWidth > each.clientWidth).map(each => `${each.className}: ${each.scrollWidth}`)"""))
                    .as("%s cut off at %d px", table, width)
                    .isEmpty();
        }
    }

    private static void assertSameNote(JsonNode before, JsonNode after) {
        assertThat(after.get("reason").asText()).isEqualTo("planned");
        assertThat(after.get("expires_at_millis").asLong())
                .isPositive()
                .isCloseTo(before.get("expires_at_millis").asLong(), within(TIMEOUT.toMillis()));
    }

    private static void submitForAnHour(Page page) {
        page.getByLabel("Reason").fill("planned");
        page.getByLabel("Expires").selectOption("3600000");
        submit(page);
    }

    private static void submit(Page page) {
        assertThat(page.locator("dialog form")).not().containsText("Checking the effect");
        UiLocators.submit(page);
        assertThat(page.locator("dialog")).isEmpty();
    }

    private static Locator effect(Page page) {
        return page.getByLabel("Effect");
    }

    private static void awaitLevel(InProcessCluster of, int level) {
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(of.status("n1").getFeatureLevel()).isEqualTo(level));
    }

    private Page open(String route) {
        return chromium.open(nodes.http("n1") + "/ui/#/" + route);
    }

    private JsonNode override(String list, String namespace) throws Exception {
        return send("GET", "/v1/" + list + "?namespace=" + namespace, "").at("/overrides/0");
    }

    private void register(String namespace, String service, String id, String zone, String version) throws Exception {
        send("POST", instances(namespace, service), """
                {"instance": {"key": {"instance_id": "%s"}, "zone": "%s", "endpoints": [{"uri": "http://%s.example.com:8080"}],
                 "metadata": {"version": "%s"}, "lease": {"ttl_millis": 900000}}}""".formatted(id, zone, zone, version));
    }

    private void share(String namespace, String fields) throws Exception {
        send(
                "POST",
                "/v1/namespaces/" + namespace + "/services/pay/traffic",
                "{\"selector\": \"version=2\", " + fields + '}');
    }

    private static String instances(String namespace, String service) {
        return "/v1/namespaces/" + namespace + "/services/" + service + "/instances";
    }

    private JsonNode send(String method, String path, String body) throws Exception {
        return new ClusterHttpClient(nodes).ok(method, "n1", path, body);
    }
}
