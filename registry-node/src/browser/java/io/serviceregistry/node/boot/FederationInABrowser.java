package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.SharedFederation.EAST;
import static io.serviceregistry.node.boot.SharedFederation.NORTH;
import static io.serviceregistry.node.boot.SharedFederation.WEST;
import static io.serviceregistry.node.boot.UiLocators.follow;
import static io.serviceregistry.node.boot.UiLocators.named;
import static io.serviceregistry.node.boot.UiLocators.row;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.serviceregistry.node.testkit.Shared;
import java.time.Duration;
import java.util.List;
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

    private Page open(String route) {
        return chromium.open(clusters.http(EAST) + "/ui/#/" + route);
    }
}
