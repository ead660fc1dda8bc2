package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.exactly;
import static io.serviceregistry.node.boot.UiLocators.follow;
import static io.serviceregistry.node.boot.UiLocators.load;
import static io.serviceregistry.node.boot.UiLocators.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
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

/** Tests that the pages mark what the registry has guessed, and show the crashes, changes and tag holders that it knows. */
@Tag("browser")
class EvidenceInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String NO_TTL = "\"lease\": {\"no_ttl\": true}";

    @TempDir
    private static Path directory;

    private static InProcessCluster nodes;
    private static ClusterHttpClient http;
    private static Chromium chromium;

    @BeforeAll
    static void start() throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        nodes = new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP);
        http = new ClusterHttpClient(nodes);
        chromium = new Chromium();
        await().atMost(TIMEOUT).until(() -> nodes.status("n1").getFeatureLevel() >= 14);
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
    void theGraphMarksGuessesAndRatesNeighborsAsTheirOwnPagesDo() throws Exception {
        register("default", "portal", "p1", "\"endpoints\": [{\"uri\": \"http://portal-1.internal:8080\"}], " + NO_TTL);
        for (String service : List.of("cart", "web", "dead")) {
            register("shop", service, "i1", NO_TTL);
        }
        register("shop", "web", "i2", NO_TTL);
        crash("shop", "web", "i2", "");
        crash("shop", "dead", "i1", "");
        try (HttpClient client = HttpClient.newHttpClient()) {
            for (String caller : List.of("portal", "web", "dead", "batch")) {
                client.send(
                        HttpRequest.newBuilder(
                                        URI.create(nodes.http("n1") + "/v1/namespaces/shop/services/cart/instances"))
                                .header("registry-reported-service", caller)
                                .build(),
                        BodyHandlers.discarding());
            }
        }

        Page page = chromium.open(nodes.http("n1") + "/ui/#/services/shop/cart?tab=dependencies");
        assertThat(page.getByLabel("Called by").locator(".box")).hasText(new String[] {
            "✕deadno instances", "▲web1 / 1 healthy, 1 lost", "?batchnot registered", "●default/portal1 / 1 healthy"
        });
        assertThat(page.locator(".box.guess")).containsText("default/portal");
        assertThat(page.locator("figcaption")).containsText("A guess, matched by its name");
        assertThat(page.locator("figcaption"))
                .containsText("Calls may be missing: a node records them only since its start, n1 for");
        Chromium.saveScreenshots(page, "guesses");
        page.locator(".box.guess").click();
        assertThat(page.getByLabel("Calls", exactly()).locator(".box.guess")).containsText("shop/cart");
        follow(page, "Overview");
        assertThat(page.getByLabel("Unavailable services", exactly()))
                .containsText("none known (may be incomplete: a node started");
    }

    @Test
    void everyListOfChangesAndLossesHasTheReasonOfACrash() throws Exception {
        String reason = "killed <b>by</b> the kernel";
        register("crashes", "worker", "w1", NO_TTL);
        crash("crashes", "worker", "w1", "killed+%3Cb%3Eby%3C/b%3E+the+kernel");

        Page page = chromium.open(nodes.http("n1") + "/ui/");
        for (String route : List.of(
                "events/crashes",
                "history",
                "losses",
                "search?q=worker",
                "services/crashes/worker?tab=history",
                "services/crashes/worker/w1",
                "services/crashes/worker")) {
            load(page, "#/" + route);
            assertThat(page.locator("main tbody tr:has-text('kernel')"))
                    .containsText(Pattern.compile("crash.*" + reason));
        }
        assertThat(page.locator(".notice.bad")).containsText(Pattern.compile("crashed at .*: " + reason));
        Chromium.saveScreenshots(page, "crash");
        follow(page, "Services");
        assertThat(row(page, "worker")).containsText("crashed");
    }

    @Test
    void theHolderOfAnExclusiveTagIsNamedUntilNoneIsLeft() throws Exception {
        for (String id : List.of("db-1", "db-2")) {
            register("data", "pg", id, "\"exclusive_tags\": [\"primary\"], " + NO_TTL);
        }
        Page page = chromium.open(nodes.http("n1") + "/ui/#/search?q=namespace:data");
        assertThat(page.locator("tr:has-text('★ primary') th")).hasText("db-1");
        follow(page, "pg");
        assertThat(page.locator(".holder")).hasText("★ primary: db-1");
        assertThat(row(page, "db-2")).containsText("claims primary");
        Chromium.saveScreenshots(page, "holder");

        crash("data", "pg", "db-1", "");
        assertThat(page.locator(".holder")).hasText("★ primary: db-2");
        assertThat(row(page, "db-2").locator("[data-label=Status]")).containsText("★ primary");
        http.ok("PUT", "n1", "/v1/namespaces/data/services/pg/instances/db-2/override", "{\"status\": \"draining\"}");
        assertThat(page.locator(".holder")).containsText("no holder");
    }

    @Test
    void theHistorySaysWhatARegistrationHasChanged() throws Exception {
        register("default", "moved", "m1", "\"zone\": \"a\", " + NO_TTL);
        register(
                "default",
                "moved",
                "m1",
                "\"zone\": \"b\", \"weight\": 5, \"metadata\": {\"version\": \"2\"}, " + NO_TTL);

        Page page = chromium.open(nodes.http("n1") + "/ui/#/services/default/moved/m1");
        assertThat(page.getByLabel("History", exactly()))
                .containsText("re-registeredweight 100 to 5, zone a to b, metadata version");
    }

    @Test
    void aMassExpiryIsOverOnceItsInstancesHaveReturned() throws Exception {
        for (int i = 1; i <= 6; i++) {
            register("storm", "feed", "f" + i, "\"zone\": \"eu-1c\", \"lease\": {\"ttl_millis\": 5000}");
        }
        Page page = chromium.open(nodes.http("n1") + "/ui/");
        assertThat(page.getByLabel("Summary")).containsText(Pattern.compile("6 leases expired in eu-1c.*6 still lost"));
        for (int i = 1; i <= 6; i++) {
            register("storm", "feed", "f" + i, "\"zone\": \"eu-1c\", " + NO_TTL);
        }
        assertThat(page.getByLabel("Summary")).containsText(Pattern.compile("6 leases expired in eu-1c.*it is over"));
    }

    private static void crash(String namespace, String service, String id, String reason) throws Exception {
        http.ok(
                "DELETE",
                "n1",
                "/v1/namespaces/%s/services/%s/instances/%s?crashed=true&reason=%s"
                        .formatted(namespace, service, id, reason),
                "");
    }

    private static void register(String namespace, String service, String id, String more) throws Exception {
        http.ok("POST", "n1", "/v1/namespaces/%s/services/%s/instances".formatted(namespace, service), """
                {"instance": {"key": {"instance_id": "%s"}, %s}}""".formatted(
                        id, more));
    }
}
