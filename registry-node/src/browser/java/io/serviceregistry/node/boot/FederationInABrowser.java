package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.SharedFederation.EAST;
import static io.serviceregistry.node.boot.SharedFederation.NORTH;
import static io.serviceregistry.node.boot.SharedFederation.WEST;
import static io.serviceregistry.node.boot.UiLocators.follow;
import static io.serviceregistry.node.boot.UiLocators.named;
import static io.serviceregistry.node.boot.UiLocators.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.serviceregistry.node.testkit.Shared;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the pages of remote clusters in a real browser. */
@Tag("browser")
class FederationInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String MARKUP = "<img src=x onerror=window.ran=1>";

    private static Chromium chromium;

    private final SharedFederation clusters;

    FederationInABrowser(@Shared SharedFederation clusters) {
        this.clusters = clusters;
    }

    @BeforeAll
    static void start() {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        chromium = new Chromium();
    }

    @AfterAll
    static void stop() {
        chromium.close();
    }

    /** The browser logs every rejected request, and a namespace with another home causes some. */
    @AfterEach
    void assertNoScriptErrors() {
        List<String> errors = chromium.errors();
        chromium.closePages();
        assertThat(errors).allMatch(error -> error.startsWith("Failed to load resource"));
    }

    @Test
    void everyPageWarnsOfAStaleMirrorAndTheLinksShowTheCause() {
        Page page = open("federation");
        assertThat(page.getByLabel("Remote clusters").locator("tbody th"))
                .hasText(new String[] {"westplaintext", "northplaintext"});
        assertThat(row(page, "north/shop")).containsText("FRESH");
        follow(page, "Services");

        clusters.freeze(NORTH);
        assertThat(page.locator(".notice.mirrors")).containsText("The mirror north/shop is stale.");
        page.getByRole(AriaRole.LINK, named("Show the links")).click();
        assertThat(row(page, "north/shop")).containsText("STALE");
        assertThat(row(page, "north/shop")).containsText("Unreachable: ");
        Chromium.saveScreenshots(page, "federation");

        clusters.resume(NORTH);
        assertThat(page.locator(".notice.mirrors")).hasCount(0);
    }

    @Test
    void aNamespaceWithAnotherHomeLeadsToItsMirrorWhichShowsRemoteTextAsText() throws Exception {
        String instance = """
            {"instance": {"key": {"instance_id": "c1"}, "endpoints": [{"uri": "http://10.1.0.7:8080"}],
             "metadata": {"note": "%s"}, "lease": {"no_ttl": true}}}""".formatted(MARKUP);
        new ClusterHttpClient(clusters.nodes(WEST))
                .ok("POST", "n1", "/v1/namespaces/abroad/services/cart/instances", instance);
        clusters.setRemote(clusters.remote(WEST).toBuilder()
                .addNamespaces("abroad")
                .addHomeNamespaces("abroad")
                .build());

        Page page = open("services");
        page.getByLabel("Namespace").selectOption("abroad");
        assertThat(page.locator(".notice.info")).containsText("The home of this namespace is the cluster west");
        assertThat(page.locator(".connection")).hasText("Remote namespace");
        Chromium.saveScreenshots(page, "home");

        page.getByRole(AriaRole.LINK, named("Browse the mirror")).click();
        assertThat(row(page, "cart")).containsText("1 / 1");
        follow(page, "cart");
        assertThat(row(page, "c1")).containsText("note=" + MARKUP);
        assertThat(page.locator(".origin")).containsText("The data from west is");
        assertThat(page.locator("main img, main button")).hasCount(0);
        Chromium.saveScreenshots(page, "mirror");

        page.navigate(clusters.http(EAST) + "/ui/#/services/default");
        assertThat(page.locator(".connection")).containsText("Live from n1");
    }

    @Test
    void aMirrorHasNoCountForAUserWhoSeesOnlyPartOfIt() {
        Page page = open("federation");
        Locator count = row(page, "west/shop").locator("[data-label=Instances]");
        assertThat(count).hasText(Pattern.compile("[0-9]+"));

        page.route("**/v1/whoami", route -> route.fulfill(new Route.FulfillOptions().setBody("""
                {"header": {}, "mode": "ACCESS_MODE_CLOSED", "names": ["token:cart"],
                 "rules": [{"verbs": ["VERB_DISCOVER"], "namespace": "shop", "service": "cart"}]}""")));
        page.reload();
        assertThat(count).hasText("not permitted");
    }

    /** Runs in this class, because only a cluster with remotes has all pages. */
    @Test
    void onEveryPageAgesKeepGrowingAndNothingStaysFreshWhileTheBrowserIsOffline() throws Exception {
        for (String cluster : List.of(EAST, WEST)) {
            clusters.register(cluster, "shop", "aging", "a1", "http://10.9.0.1:80");
        }
        clusters.awaitMirrored(WEST);
        ClusterHttpClient http = new ClusterHttpClient(clusters.nodes(EAST));
        http.ok("GET", "n1", "/v1/namespaces/shop/services/aging/instances", "");
        Page page = open("overview");
        List<String> routes = new ArrayList<>(UiLocators.allRoutes(page, "shop", "aging", "a1", "10.9.0.1"));
        routes.addAll(List.of("#/federation/shop?cluster=west", "#/federation/shop?cluster=west&service=aging"));
        page.clock().install();

        for (String route : routes) {
            UiLocators.load(page, route);
            page.context().setOffline(true);
            page.clock().fastForward("02:00:00");
            assertThat(page.locator(".connection")).containsText("Disconnected");
            page.clock().fastForward("01:00:00");
            await().pollInSameThread().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(page.locator("main").innerText())
                        .as(route)
                        .doesNotContainPattern("FRESH|● ready|all reachable|watching|No problems found(?!,)|just now")
                        .doesNotContainPattern("(?<![0-9]|[0-9][dh] )([0-9]+m )?[0-9]+[ms] (ago|old)");
                assertThat(page.locator("[data-label=Age]").allTextContents())
                        .as(route)
                        .allMatch(age -> age.contains("h"));
            });
            if (route.startsWith("#/cluster")) {
                assertThat(UiLocators.tile(page, "Leader")).containsText("unknown");
                page.setViewportSize(1280, 900);
                Chromium.saveScreenshots(page, "cluster-offline");
                assertThat(page.locator(".connection [role=status]")
                                .evaluate("each => each.scrollWidth <= each.clientWidth"))
                        .isEqualTo(true);
            }
            page.context().setOffline(false);
        }
    }

    private Page open(String route) {
        return chromium.open(clusters.http(EAST) + "/ui/#/" + route);
    }
}
