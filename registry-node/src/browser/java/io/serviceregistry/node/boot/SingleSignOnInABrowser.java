package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.row;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Signs in to the web UI of one node at npm's {@code oidc-provider}, which requires PKCE and rotates refresh tokens. */
@Tag("browser")
class SingleSignOnInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static IdentityProvider provider;
    private static Chromium chromium;
    private static String link;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        provider = new IdentityProvider(directory);
        chromium = new Chromium();
        link = provider.urlOf("services/default/payments?q=p1");
        ClusterHttpClient root = provider.root();
        root.ok("POST", "n1", "/v1/grants", """
                {"who": "jwt:viewers", "rules": [{"verbs": ["discover", "inspect"], "service": "*"}]}""");
        root.ok("POST", "n1", "/v1/grants", """
                {"who": "jwt:shop", "rules": [{"verbs": ["discover", "kv_read", "kv_write"], "namespace": "shop", "service": "*"}]}""");
        root.ok("POST", "n1", "/v1/grants", """
                {"who": "jwt:team", "rules": [{"verbs": ["discover", "operate"], "service": "*"}]}""");
        root.ok("POST", "n1", "/v1/namespaces/default/services/payments/instances", """
                {"instance": {"key": {"instance_id": "p1"}, "lease": {"no_ttl": true}}}""");
    }

    @AfterAll
    static void stop() throws Exception {
        chromium.close();
        provider.stop();
    }

    @AfterEach
    void assertNoBrowserErrors() {
        chromium.closePages();
        assertThat(chromium.errors()).allMatch(error -> error.startsWith("Failed to load resource"));
    }

    @Test
    void aSharedLinkOpensItsPageInEveryTabUntilTheUserSignsOut() {
        Page first = signIn("ana");
        assertThat(row(first, "p1")).isVisible();
        assertThat(first).hasURL(link);
        assertThat(first.evaluate("JSON.stringify(localStorage) + document.cookie"))
                .isEqualTo("{\"singleSignOn\":\"true\"}");

        Page later = first.context().newPage();
        first.close();
        later.navigate(link);
        assertThat(row(later, "p1")).isVisible();

        Page other = later.context().newPage();
        other.route("**/.well-known/*", Route::abort);
        other.navigate(link);
        assertThat(other.locator(".caller")).containsText("ana");

        later.getByText("Sign out").click();
        later.getByText("Log out").click();
        assertThat(other.locator("h1")).hasText("Sign in");
        assertThat(
                        other.evaluate(
                                "sessionStorage.length + Object.keys(localStorage).filter(key => key !== 'signedOutAt').length"))
                .isEqualTo(0);
        IdentityProvider.goTo(later);
    }

    /** Chromium often delivers another tab's message before the change of localStorage that preceded it. Here the change never arrives. */
    @Test
    void aTabThatHearsOfASignOutDoesNotResumeTheSessionAtTheProvider() {
        Page page = signIn("ana");
        assertThat(row(page, "p1")).isVisible();

        page.evaluate("new BroadcastChannel('credentials').postMessage({next: null})");

        assertThat(page.locator("h1")).hasText("Sign in");
        assertThat(page.evaluate("sessionStorage.length + localStorage.length")).isEqualTo(0);
    }

    /** A browser queues the messages of a tab that it has frozen. Playwright keeps all pages active, so the test queues them itself. */
    @Test
    void aTabThatWasFrozenDuringASignOutDoesNotShareItsToken() {
        Page frozen = signIn("ana");
        assertThat(row(frozen, "p1")).isVisible();
        frozen.evaluate("""
                import('/ui/token.js').then(({tabs}) => {
                  const [handle, queue] = [tabs.onmessage, []];
                  tabs.onmessage = message => queue.push(message);
                  window.resume = () => queue.forEach(handle);
                })""");

        Page active = frozen.context().newPage();
        active.navigate(link);
        assertThat(row(active, "p1")).isVisible();
        active.getByText("Sign out").click();
        active.getByText("Log out").click();
        assertThat(active.locator("h1")).hasText("Sign in");
        frozen.evaluate("resume()");

        assertThat(frozen.locator("h1")).hasText("Sign in");
        assertThat(active.evaluate("sessionStorage.credentials")).isNull();
    }

    @Test
    void aReadOnlyUserSeesHistoryAndConsumersButNoEnabledControl() {
        Page page = signIn("rené");
        assertThat(page.locator(".caller")).containsText("rené");
        assertThat(page.locator("main")).containsText("Read-only: jwt:rené lacks OPERATE on default/payments");
        assertThat(page.getByLabel("Drain p1")).isDisabled();
        UiLocators.openTab(page, "Traffic");
        assertThat(page.locator("main button:enabled")).hasCount(0);
        UiLocators.openTab(page, "History");
        assertThat(page.locator("table[aria-label=History]")).containsText("operator:root");
        UiLocators.openTab(page, "Dependencies");
        assertThat(page.locator("main")).containsText("No client is known");
    }

    @Test
    void aDrainAndItsHistoryNameTheVerifiedUser() {
        Page page = signIn("ana");
        page.getByLabel("Drain p1").click();
        page.getByLabel("Owner").fill("someone else");
        UiLocators.drainDespiteOutage(page);
        UiLocators.openTab(page, "Traffic");
        assertThat(page.getByLabel("Causes")).containsText("Set byjwt:anaOwnersomeone else");
        UiLocators.openTab(page, "History");
        assertThat(page.locator("td[data-label=By]").first()).containsText("jwt:ana from");

        UiLocators.openTab(page, "Instances");
        page.getByLabel("Undrain p1").click();
        UiLocators.submit(page);
        assertThat(row(page, "p1")).containsText("UP");
    }

    @Test
    void aUserWithoutAGrantIsSignedInButHasNoAccess() {
        Page page = signIn("stranger");
        assertThat(page.locator("h1")).hasText("No access");
        assertThat(page.locator(".connection")).hasText("No access");
        assertThat(page.locator(".caller")).containsText("strangerSign out");
        Chromium.saveScreenshots(page, "no-grant");
    }

    @Test
    void renewsTheTokenUntilTheSessionAtTheProviderEnds() {
        Page page = signIn("brief");
        assertThat(row(page, "p1")).isVisible();
        page.evaluate("window.table = document.querySelector('table')");
        page.waitForResponse(response -> response.url().contains("/v1/watch") && response.ok(), () -> {});
        assertThat(page.evaluate("window.table?.isConnected"))
                .as("the page outlives its first token")
                .isEqualTo(true);

        List<String> renewals = new ArrayList<>();
        page.route("**/token", route -> {
            if (route.request().postData().contains("refresh_token")) {
                renewals.add(route.request().postData());
                route.abort();
            } else {
                route.resume();
            }
        });
        UiLocators.openTab(page, "Traffic");
        page.getByText("Set weights…").click();
        page.waitForRequest(
                request -> request.url().contains("prompt=none"),
                () -> page.getByLabel("Reason").fill("half typed"));
        page.waitForFunction("() => window.table === undefined");
        assertThat(page.getByLabel("Reason")).hasValue("half typed");
        assertThat(page).hasURL(Pattern.compile("/payments\\?tab=traffic$"));
        assertThat(renewals).isNotEmpty().allMatch(form -> form.contains("scope=openid"));

        page.context().clearCookies();
        assertThat(page.locator(".sign-in")).containsText("Your session has expired");
    }

    @Test
    void theHeaderNamesTheUserThatTheNodeVerified() {
        assertThat(signIn("ana").locator(".caller")).hasText("jwt:anaSign out");
    }

    @Test
    void aDraftReturnsToAUserWhoseNamespaceIsImplied() {
        Page page = chromium.open(provider.urlOf("keys"));
        IdentityProvider.signIn(page, "sam");
        assertThat(page.locator(".tools select")).hasValue("shop");
        page.getByText("Create key…").click();
        page.locator("textarea").fill("half typed");

        IdentityProvider.expireSignIn(page);

        assertThat(page.locator(".tools select")).hasValue("shop");
        assertThat(page.locator("textarea")).hasValue("half typed");
    }

    @ParameterizedTest
    @CsvSource({"ada, 1", "bo, 0"})
    void afterAnExpiredSessionOnlyItsUserGetsTheDraftBack(String next, int drafts) {
        Page page = chromium.open(provider.urlOf("keys"));
        IdentityProvider.signIn(page, "ada");
        page.getByText("Create key…").click();
        page.locator("textarea").fill("half typed");
        page.context().clearCookies();
        IdentityProvider.expireSignIn(page);
        assertThat(page.locator(".sign-in")).containsText("Your session has expired");

        IdentityProvider.signIn(page, next);

        assertThat(page.locator("h1")).hasText("Locks and keys");
        assertThat(page.locator("textarea")).hasCount(drafts);
    }

    @Test
    void namesTheCauseOfAFailedSignIn() {
        assertThat(signIn("stranger").getByRole(AriaRole.ALERT)).containsText("jwt:sales");
        Page page = signIn("misconfigured");
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("no JWT for the audience registry");
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("The access token has the aud [other]");

        page.context().clearCookies();
        IdentityProvider.goTo(page);
        page.getByText("Cancel").click();
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("access_denied");
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("not assigned to the client registry-ui");

        IdentityProvider.goTo(page);
        page.navigate(link.replaceFirst("#.*", "?code=old&state=other"));
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("not started in this tab");

        page.route("**/.well-known/*", Route::abort);
        page.getByText("single sign-on").click();
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("identity provider is unreachable");
    }

    private static Page signIn(String user) {
        Page page = chromium.open(link);
        IdentityProvider.signIn(page, user);
        return page;
    }
}
