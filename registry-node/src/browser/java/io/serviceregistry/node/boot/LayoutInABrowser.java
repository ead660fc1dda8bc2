package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.TBODY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Measures the pages of the web UI with long names. The cluster is not shared, because the overview shows all namespaces, and the row of
 * a zone wraps if its instances have many statuses.
 */
@Tag("browser")
class LayoutInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static InProcessCluster nodes;
    private static Chromium chromium;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        nodes = new InProcessCluster(3, directory, InProcessCluster.QUICK_STOP);
        chromium = new Chromium();
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(nodes.ids()).allMatch(id -> nodes.status(id).getReady()));
        ClusterHttpClient http = new ClusterHttpClient(nodes);
        for (int i = 0; i < 5; i++) {
            http.ok("POST", "n1", "/v1/namespaces/long/services/notifications-dispatcher-eu/instances", """
                {"instance": {"key": {"instance_id": "notifications-dispatcher-eu-7f9c4d-x2lk%d"},
                "endpoints": [{"name": "http", "uri": "http://notifications-dispatcher.example.com:8080"}, {"uri": "http://10.0.0.1:9090"}],
                "tags": ["blue", "canary", "primary", "v2"], "zone": "eu-central-1a", "lease": {"ttl_millis": 600000}}}""".formatted(
                            i));
        }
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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "overview/long",
                "cluster/long",
                "services/long",
                "services/long/notifications-dispatcher-eu",
                "hosts/long",
                "search/long?q=dispatcher",
                "events/long",
                "overrides/long"
            })
    void rowsAreOneLineHighAndNothingJumpsWhileAPageLoads(String address) {
        Page page = chromium.open(ColorScheme.LIGHT, 1280, "about:blank");
        // New rows may appear at any time, so shifts inside and below a table are ignored.
        page.addInitScript("""
                window.jumps = [];
                const grows = node => (node?.closest ? node : node?.parentElement)?.closest('tbody, .note');
                new PerformanceObserver(list => list.getEntries().forEach(entry => entry.sources.forEach(source =>
                    source.previousRect.y !== source.currentRect.y && !grows(source.node) && jumps.push(source.node?.textContent))))
                    .observe({type: 'layout-shift', buffered: true});""");
        page.navigate(nodes.http("n1") + "/ui/#/" + address);
        assertThat(page.locator(TBODY + " tr, .empty").first()).isVisible();
        assertThat(page.locator(".connection")).containsText("Live from n1");
        if (address.startsWith("overview")) {
            assertThat(page.locator("[aria-label=Zones]")).containsText("eu-central-1a");
        }

        assertThat((List<?>) page.evaluate("jumps")).isEmpty();
        assertThat((List<?>) page.evaluate("[...document.querySelectorAll('" + TBODY + " tr')]"
                        + ".filter(row => row.offsetHeight > 42).map(row => row.innerText)"))
                .isEmpty();
        assertThat(page.evaluate("document.documentElement.scrollWidth <= innerWidth"))
                .isEqualTo(true);
    }
}
