package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.exactly;
import static io.serviceregistry.node.boot.UiLocators.named;
import static io.serviceregistry.node.boot.UiLocators.row;
import static io.serviceregistry.node.boot.UiLocators.submit;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.APIResponse;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that one sign-in suffices while nodes fail, and that a sign-out covers the addresses of all nodes. */
@Tag("browser")
class SignInAcrossNodesInABrowser {
    private static final String SERVICE = "/ui/#/services/default/pay";

    private static Chromium chromium;

    private MultiHostCluster nodes;

    @BeforeAll
    static void startBrowser() {
        PlaywrightAssertions.setDefaultAssertionTimeout(Duration.ofSeconds(60).toMillis());
        chromium = new Chromium();
    }

    @AfterAll
    static void stopBrowser() {
        chromium.close();
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        nodes = new MultiHostCluster(directory, "127.0.0.1", "127.0.0.2", "127.0.0.3");
        for (String id : List.of("p1", "p2")) {
            nodes.post("/v1/namespaces/default/services/pay/instances", """
                    {"instance": {"key": {"instance_id": "%s"}, "lease": {"no_ttl": true}}}""".formatted(id));
        }
    }

    @AfterEach
    void stop() {
        chromium.closePages();
        nodes.close();
        assertThat(chromium.errors()).allMatch(error -> error.startsWith("Failed to load resource"));
    }

    @Test
    void aSignOutEndsTheSignInsAtAllNodesAlsoAfterAReloadOrBack() {
        Page first = signIn(chromium.open(nodes.http("n3") + SERVICE));
        first.navigate(nodes.http("n1") + SERVICE);
        signIn(first);
        Page second = signIn(openTab(first, "n2"));

        signOut(first);

        assertThat(second.locator("h1")).hasText("Sign in");
        assertThat(first.locator(".signed-out")).hasCount(0);
        first.waitForCondition(() -> first.context().pages().size() == 2);
        second.reload();
        assertThat(second.locator("h1")).hasText("Sign in");
        first.goBack();
        assertThat(first).hasURL(nodes.http("n3") + SERVICE);
        assertThat(first.locator("h1")).hasText("Sign in");

        signIn(second).reload();
        assertThat(row(second, "p1")).isVisible();
    }

    @Test
    void changesGoToAnotherMemberWhileTheNodeOfThePageIsDown() {
        Page page = signIn(chromium.open(nodes.http("n1") + SERVICE));
        page.getByLabel("Drain p1", exactly()).click();
        page.getByLabel("Reason").fill("kernel upgrade");
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("Applies to 1 registered instance");
        nodes.stop("n1");
        nodes.post("/v1/overrides:drain", "{\"group\": {\"service\": \"other\"}}"); // waits for a leader

        submit(page);
        assertThat(row(page, "p1")).containsText("DRAINING");
        page.getByLabel("Undrain p1", exactly()).click();
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("kernel upgrade");
        submit(page);
        assertThat(row(page, "p1")).not().containsText("DRAINING");
        assertThat(page).hasURL(nodes.http("n1") + SERVICE);

        Page second = signIn(openTab(page, "n2"));
        signOut(page);
        assertThat(second.locator("h1")).hasText("Sign in");
    }

    @Test
    void aChangeWhoseResponseWasLostIsResolvedByAnotherMember() {
        Page page = signIn(chromium.open(nodes.http("n1") + SERVICE));
        page.evaluate("location.hash = '/keys'");
        page.getByText("Create key…").click();
        page.getByLabel("Key in namespace default").fill("once");
        List<String> writes = new ArrayList<>();
        page.route("**/keys/value", route -> {
            writes.add(route.request().postData());
            if (route.request().url().startsWith(nodes.http("n1"))) {
                route.fetch();
                route.abort("connectionreset");
            } else {
                route.resume();
            }
        });

        submit(page);

        assertThat(page.locator(".toast")).containsText("once");
        assertThat(page.getByRole(AriaRole.DIALOG)).isHidden();
        assertThat(writes).hasSize(2).containsOnly(writes.get(0));
    }

    @Test
    void aSignOutSkipsAndNamesANodeThatIsDown() {
        Page first = signIn(chromium.open(nodes.http("n1") + SERVICE));
        Page third = signIn(openTab(first, "n3"));
        nodes.stop("n2");

        signOut(first);

        assertThat(third.locator("h1")).hasText("Sign in");
        assertThat(first.locator(".signed-out a")).hasText(new String[] {"n2"});
        assertThat(first).hasURL(nodes.http("n1") + SERVICE);
        assertThat(signIn(first).locator(".signed-out")).hasCount(0);
    }

    @Test
    void linksEndTheOtherSignInsIfTheBrowserBlocksTheWindow() {
        Page first = signIn(chromium.open(nodes.http("n1") + SERVICE));
        Page second = signIn(openTab(first, "n2"));
        first.evaluate("() => { window.open = () => null; }");

        signOut(first);

        assertThat(first.locator(".signed-out a")).hasText(new String[] {"n2", "n3"});
        first.locator(".signed-out a").first().click();
        assertThat(second.locator("h1")).hasText("Sign in");
    }

    @Test
    void theWindowOpensDuringTheClickAsSafariRequires() {
        Page page = signIn(chromium.open(nodes.http("n1") + SERVICE));
        awaitMembers(page);
        page.evaluate("() => { window.open = () => { window.openedIn = window.event?.type; return null; }; }");

        signOut(page);

        assertThat(page.evaluate("window.openedIn")).isEqualTo("click");
    }

    @Test
    void aSignOutReachesAllNodesBeforeThePageHasLoadedTheMembers() {
        Page first = signIn(chromium.open(nodes.http("n1") + SERVICE));
        Page second = signIn(openTab(first, "n2"));

        first.evaluate("""
            import('./state.js').then(({state}) => {
              state.members = null;
              document.querySelector('.caller button').click();
            })""");

        assertThat(second.locator("h1")).hasText("Sign in");
    }

    @Test
    void aSignOutThatCannotListTheMembersSaysSo() {
        Page page = signIn(chromium.open(nodes.http("n1") + SERVICE));
        awaitMembers(page);
        page.route("**/v1/members", Route::abort);

        page.evaluate("""
            import('./state.js').then(({state}) => {
              state.members = null;
              document.querySelector('.caller button').click();
            })""");

        assertThat(page.locator("main")).containsText("You are signed out only at this address");
    }

    @Test
    void membersThatAreNotUpgradedYetGetNoChangesAndAreNamedAfterASignOut() {
        Page page = chromium.open(nodes.http("n1") + SERVICE);
        page.route("**/v1/members", route -> {
            APIResponse response = route.fetch();
            route.fulfill(new Route.FulfillOptions()
                    .setResponse(response)
                    .setBody(response.text().replaceAll("(\"supported_feature_level\": ?)\\d+", "$113")));
        });
        awaitMembers(signIn(page));
        List<String> previews = new ArrayList<>();
        page.route(url -> url.endsWith("/v1/overrides:drain"), route -> {
            previews.add(route.request().url());
            route.abort();
        });

        page.getByLabel("Drain p1", exactly()).click();
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("unreachable");
        assertThat(previews).isNotEmpty().allMatch(url -> url.startsWith(nodes.http("n1")));
        page.keyboard().press("Escape");

        signOut(page);
        assertThat(page.locator(".signed-out a").first()).hasAttribute("href", nodes.http("n2") + "/ui/");
    }

    @Test
    void aSignOutBehindALoadBalancerIgnoresMembersThatTheBrowserCannotReach() {
        Page page = signIn(
                chromium.open("http://localhost:" + URI.create(nodes.http("n1")).getPort() + SERVICE));
        page.route(url -> url.startsWith("http://127."), route -> route.abort("addressunreachable"));
        page.evaluate("() => { window.open = () => { throw new Error('opened a window'); }; }");

        signOut(page);

        assertThat(page.locator("main .notice")).hasCount(0);
    }

    private Page openTab(Page sibling, String node) {
        Page page = sibling.context().newPage();
        page.navigate(nodes.http(node) + SERVICE);
        return page;
    }

    private static Page signIn(Page page) {
        page.locator("input[name=token]").fill(MultiHostCluster.OPERATOR);
        page.keyboard().press("Enter");
        assertThat(row(page, "p1")).isVisible();
        return page;
    }

    private static void awaitMembers(Page page) {
        page.waitForCondition(() ->
                Boolean.TRUE.equals(page.evaluate("import('./state.js').then(({state}) => state.members !== null)")));
    }

    private static void signOut(Page page) {
        page.getByRole(AriaRole.BUTTON, named("Sign out")).click();
        assertThat(page.locator("h1")).hasText("Sign in");
    }
}
