package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.serviceregistry.node.core.common.FeatureLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the preview of every dialog that has one with what lookups return after the change. Each test uses its own namespace. */
@Tag("browser")
class PreviewsInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String TRAFFIC_TAB = "?tab=traffic";

    /**
     * A change of a service with the instances a1 and a2 of version 1, and b1 and b2 of version 2.
     *
     * @param share the share that version 2 has at first
     * @param drained true if version 2 is drained at first
     * @param route the page, relative to that of the service
     * @param expected the share of version 2 after the change
     */
    private record Change(String form, int share, boolean drained, String route, Consumer<Page> open, double expected) {
        @Override
        public String toString() {
            return form;
        }
    }

    private static InProcessCluster nodes;
    private static Chromium chromium;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        nodes = new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP);
        chromium = new Chromium();
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(nodes.status("n1").getFeatureLevel()).isEqualTo(FeatureLevel.NEWEST));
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

    static List<Change> changes() {
        return List.of(
                new Change(
                        "override",
                        20,
                        false,
                        TRAFFIC_TAB,
                        page -> page.getByLabel("Drain service pay where version=2")
                                .click(),
                        0),
                new Change(
                        "clear",
                        100,
                        true,
                        TRAFFIC_TAB,
                        page -> page.getByLabel("Undrain service pay where version=2")
                                .click(),
                        100),
                new Change(
                        "share",
                        5,
                        false,
                        TRAFFIC_TAB,
                        page -> {
                            page.getByLabel("Set share of version=2").click();
                            page.locator("dialog [name=share]").fill("50");
                            assertThat(effect(page)).containsText("would get 50.0%");
                        },
                        50),
                new Change(
                        "rollBack",
                        50,
                        false,
                        TRAFFIC_TAB,
                        page -> page.getByLabel("Stop calls to version=2").click(),
                        0),
                new Change(
                        "clearWeight",
                        5,
                        false,
                        TRAFFIC_TAB,
                        page -> page.getByLabel("Clear the weight of pay where version=2")
                                .click(),
                        50),
                new Change("weight", 5, false, "/a1", PreviewsInABrowser::halveTheWeight, 5));
    }

    private static void halveTheWeight(Page page) {
        assertThat(page.getByLabel("Weight of a1")).hasText("1,000");
        page.getByLabel("Weight of a1").click();
        assertThat(effect(page)).containsText("would get 47.5%");
        assertThat(page.locator("dialog [name=weight]")).hasValue("100");
        page.locator("dialog [name=weight]").fill("50");
        assertThat(effect(page)).containsText("lookups return this one as 500.");
    }

    @Test
    void everyDialogThatMovesCallsHasAPreviewAndATest() {
        Object forms = open("overview").evaluate("""
                Promise.all(['override', 'weight', 'hold'].map(name => import(`./view/${name}-forms.js`)))
                    .then(modules => modules.flatMap(Object.values).filter(each => typeof each === 'object').flatMap(Object.entries)
                        .map(([name, form]) => (form.dryRun ? name : `${name} has no preview`)).sort())""");

        assertThat(forms)
                .isEqualTo(Stream.concat(changes().stream().map(Change::form), Stream.of("extend", "release"))
                        .sorted()
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("changes")
    void lookupsReturnTheSharesOfThePreview(Change change) throws Exception {
        String namespace =
                "form-" + changes().stream().map(Change::form).toList().indexOf(change.form());
        for (String id : List.of("a1", "a2", "b1", "b2")) {
            register(
                    namespace,
                    "pay",
                    id,
                    "\"lease\": {\"no_ttl\": true}, \"metadata\": {\"version\": \"%d\"}"
                            .formatted(id.startsWith("a") ? 1 : 2));
        }
        send(
                "POST",
                service(namespace, "pay") + "/traffic",
                "{\"selector\": \"version=2\", \"share_percent\": %d}".formatted(change.share()));
        if (change.drained()) {
            drain(namespace, "\"service\": \"pay\", \"selector\": \"version=2\"");
        }
        Page page = open("services/" + namespace + "/pay" + change.route());
        change.open().accept(page);
        Locator rows = page.getByLabel("Calls to " + namespace + "/pay").locator("tbody tr");
        assertThat(rows.first()).isVisible();
        Map<String, Double> previewed = new TreeMap<>();
        for (Locator row : rows.all()) {
            previewed.put(
                    row.locator("th").textContent(),
                    Double.valueOf(row.locator("td").nth(1).textContent().replace("%", "")));
        }
        Chromium.saveScreenshots(page, "preview-" + change.form());
        UiLocators.submit(page);
        assertThat(page.locator("dialog")).isEmpty();

        assertThat(previewed.get("version=2")).isCloseTo(change.expected(), within(0.2));
        await().atMost(TIMEOUT).untilAsserted(() -> {
            JsonNode instances = lookUp(namespace, "pay");
            assertThat(previewed)
                    .allSatisfy((group, percent) ->
                            assertThat(shareOf(group, instances)).as(group).isCloseTo(percent, within(0.051)));
        });
    }

    @Test
    void theEndOfSelfPreservationNamesEveryServiceThatItEmpties() throws Exception {
        List<String> services = List.of("critical", "drained", "solo", "spared");
        register(
                "ops",
                "critical",
                "live",
                "\"lease\": {\"no_ttl\": true}, \"checks\": [{\"name\": \"disk\", \"status\": \"critical\"}]");
        register("ops", "drained", "live", "\"lease\": {\"no_ttl\": true}");
        register("ops", "spared", "live", "\"lease\": {\"no_ttl\": true}");
        drain("ops", "\"service\": \"drained\", \"instance_id\": \"live\"");
        preserve("ops", services);
        Page page = open("overview");
        assertThat(page.getByLabel("Services in self-preservation").getByText(Pattern.compile("spared")))
                .isVisible();
        page.locator("select[name=zone]").selectOption("ops");
        page.evaluate("new Promise(requestAnimationFrame)");
        page.getByRole(AriaRole.BUTTON, UiLocators.named("End all…")).click();
        assertThat(effect(page)).containsText("3 services would have no healthy instance");
        List<String> named = effect(page).locator("li > b").allTextContents();
        Chromium.saveScreenshots(page, "preview-release");
        UiLocators.drainDespiteOutage(page);
        assertThat(page.locator(".toast")).containsText("Ended self-preservation of 4 services");

        for (String service : services) {
            assertThat(lookUp("ops", service).isEmpty()).as(service).isEqualTo(named.contains("ops/" + service));
        }
    }

    @Test
    void theNodeKeepsSelfPreservationIfTheLastLiveInstanceLeavesAfterThePreview() throws Exception {
        register("late", "queue", "live", "\"lease\": {\"no_ttl\": true}");
        preserve("late", List.of("queue"));
        Page page = open("services/late/queue");
        page.route("**/hold?*", route -> {
            page.request().delete(nodes.http("n1") + service("late", "queue") + "/instances/live");
            route.resume();
        });
        page.getByText("End self-preservation…").click();
        assertThat(effect(page)).containsText("No service loses");
        UiLocators.submit(page);

        assertThat(page.locator(".conflict")).containsText("Only held instances of late/queue get calls now");
        assertThat(lookUp("late", "queue")).hasSize(5);
        assertThat(chromium.errors()).hasSize(1);
    }

    @Test
    void anExtensionStatesTheResultingLimit() throws Exception {
        preserve("feeds", List.of("feed"));
        Page page = open("services/feeds/feed");
        extend(page, "14400000", "self-preservation of feed to 4h from now");
        extend(page, "1800000", "No change for feed, whose self-preservation already lasts up to");

        assertThat(send("GET", "/v1/holds?namespace=feeds", "")
                        .at("/holds/0/remaining_millis")
                        .asLong())
                .isGreaterThan(Duration.ofHours(3).toMillis());
    }

    private static void extend(Page page, String millis, String result) {
        page.getByText("Extend…").click();
        page.getByLabel("Time limit").selectOption(millis);
        assertThat(effect(page)).containsText(result);
        UiLocators.submit(page);
        assertThat(page.locator(".toast")).containsText(result);
    }

    /** Lets five leases of each service expire. They are in a zone that has the name of the namespace, and no other instance. */
    private void preserve(String namespace, List<String> services) throws Exception {
        for (int i = 0; i < 5 * services.size(); i++) {
            register(
                    namespace,
                    services.get(i % services.size()),
                    "held" + i,
                    "\"zone\": \"%s\", \"lease\": {\"ttl_millis\": 5000, \"remove_after_millis\": 600000}"
                            .formatted(namespace));
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(send("GET", "/v1/holds?namespace=" + namespace, "")
                                .findValuesAsText("held_instances"))
                        .hasSameSizeAs(services)
                        .containsOnly("5"));
    }

    private static double shareOf(String group, JsonNode instances) {
        double selected = 0;
        double all = 0;
        for (JsonNode spec : instances.findValues("spec")) {
            List<String> groups = List.of(
                    "version=" + spec.at("/metadata/version").asText(),
                    "instance " + spec.at("/key/instance_id").asText());
            // The only other group in this test is what remains of version 1 beside the instance a1.
            boolean isMember =
                    group.equals("other instances") ? groups.contains("instance a2") : groups.contains(group);
            selected += isMember ? spec.get("weight").asInt() : 0;
            all += spec.get("weight").asInt();
        }
        return 100 * selected / all;
    }

    private static Locator effect(Page page) {
        return page.getByLabel("Effect");
    }

    private Page open(String route) {
        return chromium.open(nodes.http("n1") + "/ui/#/" + route);
    }

    private JsonNode lookUp(String namespace, String service) throws Exception {
        return send("GET", service(namespace, service) + "/instances", "").get("instances");
    }

    private void drain(String namespace, String criteria) throws Exception {
        send("POST", "/v1/overrides:drain", "{\"group\": {\"namespace\": \"%s\", %s}}".formatted(namespace, criteria));
    }

    private void register(String namespace, String service, String id, String fields) throws Exception {
        send("POST", service(namespace, service) + "/instances", """
                {"instance": {"key": {"instance_id": "%s"}, "endpoints": [{"uri": "http://%s.%s.example.com"}], %s}}""".formatted(id, id, service, fields));
    }

    private static String service(String namespace, String service) {
        return "/v1/namespaces/" + namespace + "/services/" + service;
    }

    private JsonNode send(String method, String path, String body) throws Exception {
        return new ClusterHttpClient(nodes).ok(method, "n1", path, body);
    }
}
