package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.TBODY;
import static io.serviceregistry.node.boot.UiLocators.exactly;
import static io.serviceregistry.node.boot.UiLocators.follow;
import static io.serviceregistry.node.boot.UiLocators.named;
import static io.serviceregistry.node.boot.UiLocators.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests search, hosts, charts, tokens and writes behind a load balancer's name, in a real browser against one node. */
@Tag("browser")
class OperatorTasksInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String LOAD_BALANCER = "http://registry.test";
    private static final String OPERATOR = AuthFixtures.token("root");

    @TempDir
    private static Path directory;

    private static InProcessCluster nodes;
    private static ClusterHttpClient http;
    private static Chromium chromium;

    @BeforeAll
    static void start() throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        Path operators = Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        nodes = new InProcessCluster(
                1,
                directory,
                InProcessCluster.QUICK_STOP
                        + "auth: {operators: %s}\nui: {origins: [%s]}".formatted(operators, LOAD_BALANCER));
        http = new ClusterHttpClient(nodes);
        chromium = new Chromium(URI.create(nodes.http("n1")).getAuthority());
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(nodes.status("n1").getFeatureLevel()).isGreaterThanOrEqualTo(4);
            assertThat(http.ok("GET", "n1", "/v1/ui/metrics", "").get("points")).isNotEmpty();
        });
        register("default", "orders", "o1", "10.0.0.7", "\"tags\": [\"canary\"], \"metadata\": {\"version\": \"2.4\"}");
        register(
                "default", "orders", "o2", "10.0.0.70", "\"checks\": [{\"name\": \"queue\", \"status\": \"warning\"}]");
        register("staging", "vault", "v1", "10.0.0.7", "\"checks\": [{\"name\": \"seal\", \"status\": \"critical\"}]");
        register("default", "mail", "m1", "mail.example.com", "\"zone\": \"eu-1\"");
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
    void searchesAllNamespacesWithoutDownloadingThem() {
        Page page = chromium.open("about:blank");
        List<String> requests = new CopyOnWriteArrayList<>();
        page.onRequest(request -> requests.add(request.url()));
        page.navigate(nodes.http("n1") + "/ui/");
        follow(page, "Search");
        Locator query = page.getByRole(AriaRole.SEARCHBOX);
        assertThat(query).isFocused();
        assertFinds(page, "service:orders", "o1", "o2");
        assertFinds(page, "CANARY", "o1");
        assertFinds(page, "host:\"10.0.0.7\"", "o1", "v1");
        assertFinds(page, "10.0.0.70:8080", "o2");
        assertFinds(page, "version=2.4", "o1");
        page.reload();
        assertThat(query).hasValue("version=2.4");
        assertThat(row(page, "o1")).containsText("version=2.4");
        Chromium.saveScreenshots(page, "search");
        follow(page, "o1");
        assertThat(row(page, "version")).containsText("2.4");
        assertThat(requests)
                .filteredOn(url -> url.contains("/v1/watch"))
                .isNotEmpty()
                .allMatch(url -> url.contains("selector=") || url.contains("services=orders"));
    }

    private static void assertFinds(Page page, String query, String... ids) {
        page.getByRole(AriaRole.SEARCHBOX).fill(query);
        assertThat(page.locator(TBODY + " th")).hasText(ids);
    }

    @Test
    void filtersServicesByTagAndHandsTheQueryToSearch() {
        Page page = chromium.open(nodes.http("n1") + "/ui/#/services");
        assertFinds(page, "canary", "orders");
        page.getByRole(AriaRole.SEARCHBOX).fill("mail.example");
        page.getByText("Search hosts, addresses and metadata too").click();
        assertThat(page.locator(TBODY + " th")).hasText(new String[] {"m1"});
    }

    @Test
    void groupsInstancesByHost() {
        Page page = chromium.open(nodes.http("n1") + "/ui/#/hosts");
        assertThat(row(page, "10.0.0.7")).containsText(Pattern.compile("1 / 2.*orders, staging/vault"));
        Chromium.saveScreenshots(page, "hosts");
        assertFinds(page, "MAIL", "mail.example.com");
        page.getByLabel("Unhealthy only").check();
        assertFinds(page, "", "10.0.0.7", "10.0.0.70");
        follow(page, "10.0.0.7");
        assertThat(page.locator(TBODY + " th")).hasText(new String[] {"o1", "v1"});
    }

    @Test
    void listsUnhealthyServicesOfAllNamespacesAndDistinguishesWarnings() {
        Page page = chromium.open(nodes.http("n1") + "/ui/");
        Locator unhealthy = page.getByLabel(Pattern.compile("^(Unavailable|Other affected) services"))
                .locator("tbody tr")
                .filter(new Locator.FilterOptions().setHasNotText("charts/"));
        assertThat(unhealthy.locator("th")).hasText(new String[] {"staging/vault", "orders"});
        Locator critical = unhealthy.first().locator(".badge");
        Locator warning = row(page, "orders").locator(".chip.warn");
        assertThat(critical).hasText("✕ 1 critical check");
        assertThat(warning).hasText("▲1WARN");
        assertThat(critical).not().hasCSS("background-color", (String)
                warning.evaluate("badge => getComputedStyle(badge).backgroundColor"));
        follow(page, "Services");
        page.getByLabel("Unhealthy only").check();
        assertThat(page.locator(TBODY + " th")).hasText(new String[] {"orders"});
    }

    @Test
    void chartsShowChangesFromBeforeThePageWasOpened() throws Exception {
        http.ok("POST", "n1", "/v1/namespaces/charts/services/brief/instances", """
                {"instance": {"key": {"instance_id": "b1"}, "lease": {"ttl_millis": 1000, "remove_after_millis": 1000}}}""");
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(nodes.status("n1").getInstances()).isEqualTo(4));

        Page page = chromium.open(nodes.http("n1") + "/ui/#/cluster");
        assertThat(page.locator(".chart .legend")).hasText(new Pattern[] {
            Pattern.compile("^4 registered"),
            Pattern.compile("^5 in total"),
            Pattern.compile("1 expired.* 1 removed"),
            Pattern.compile("s p99.*s median")
        });
        assertThat(page.getByLabel("Expiries per minute in the last hour").locator("g rect"))
                .hasCount(2);
    }

    @Test
    void worksOnlyAtAConfiguredName() {
        Page rebound = chromium.open("http://rebound.test/ui/#/services/default/mail");
        assertThat(rebound.locator("body")).containsText(Pattern.compile("rebound.test.*ui.origins"));
        Object statuses = rebound.evaluate("""
                Promise.all([
                  {},
                  {headers: {'Accept-Language': ''}},
                  {headers: {'Accept-Language': '*', 'Sec-Fetch-Mode': 'cors', 'Accept-Encoding': 'gzip,br'}},
                  {method: 'POST'},
                ].map(async (init) => (await fetch('/services', {...init, referrerPolicy: 'no-referrer'})).status))""");
        assertThat(statuses).isEqualTo(List.of(403, 403, 403, 403));
        assertThat(chromium.errors()).allMatch(error -> error.contains("403"));

        Page page = chromium.open(LOAD_BALANCER + "/ui/#/services/default/mail");
        page.getByLabel("Drain m1", exactly()).click();
        UiLocators.drainDespiteOutage(page);
        assertThat(row(page, "m1")).containsText("DRAINING");
        page.getByLabel("Undrain m1").click();
        page.getByRole(AriaRole.BUTTON, named("Undrain")).click();
        assertThat(row(page, "m1")).containsText("UP");
    }

    /** Browsers do not provide {@code crypto.subtle} over plain HTTP under a host name. */
    @Test
    void creatingATokenRequiresASecureContext() {
        Page page = openTokenForm(LOAD_BALANCER);
        page.getByLabel("Name", exactly()).fill("insecure");
        page.getByLabel("Service, lock or key", exactly()).fill("*");
        page.getByRole(AriaRole.BUTTON, named("Create token")).click();
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("requires HTTPS or localhost");
    }

    @Test
    void anAdministratorCreatesListsAndRevokesTokens() throws Exception {
        String note = "<img src=x onerror=window.ran=1>";
        Page page = openTokenForm(nodes.http("n1"));
        page.getByLabel("Name", exactly()).fill("deploy_bot");
        page.getByLabel("Service, lock or key", exactly()).fill("pay*");
        page.getByLabel("Description").fill(note);
        page.getByLabel("Expires").selectOption("86400000");
        Locator create = page.getByRole(AriaRole.BUTTON, named("Create token"));
        create.click();
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("at least one permission");
        page.getByLabel("REGISTER", exactly()).check();
        page.getByText("Add rule").click();
        page.locator("input[name=DISCOVER1]").check();
        page.locator("input[name=service1]").fill("*");
        Chromium.saveScreenshots(page, "create-token");
        create.click();

        String token = page.getByLabel("New token").inputValue();
        assertThat(token).matches("reg_deploy_bot_[0-9a-f]{64}");
        assertThat(http.withToken(token)
                        .ok("GET", "n1", "/v1/whoami", "")
                        .at("/names/0")
                        .asText())
                .isEqualTo("token:deploy_bot");
        assertThat(row(page, "token:deploy_bot"))
                .containsText(
                        Pattern.compile("REGISTER on default/pay\\*DISCOVER on default/\\*" + note + "in (23h|1d)"));
        Chromium.saveScreenshots(page, "tokens");
        follow(page, "Hosts");
        follow(page, "Tokens");
        assertThat(page.getByLabel("New token")).hasCount(0);

        page.getByLabel("Revoke token:deploy_bot").click();
        page.getByRole(AriaRole.BUTTON, named("Revoke")).click();
        assertThat(page.locator(".empty")).hasText("No tokens have been created.");
        assertThat(http.withToken(token).status("GET", "n1", "/v1/whoami", "")).isEqualTo(401);
    }

    private static Page openTokenForm(String origin) {
        Page page = chromium.open(origin + "/ui/#/tokens");
        page.getByRole(AriaRole.BUTTON, named("Sign in")).click();
        page.locator("input[name=token]").fill(OPERATOR);
        page.keyboard().press("Enter");
        page.getByText("Create token…").click();
        return page;
    }

    private static void register(String namespace, String service, String id, String host, String fields)
            throws Exception {
        http.ok("POST", "n1", "/v1/namespaces/%s/services/%s/instances".formatted(namespace, service), """
                {"instance": {"key": {"instance_id": "%s"}, "endpoints": [{"uri": "http://%s:8080"}],
                 "lease": {"no_ttl": true}, %s}}""".formatted(
                        id, host, fields));
    }
}
