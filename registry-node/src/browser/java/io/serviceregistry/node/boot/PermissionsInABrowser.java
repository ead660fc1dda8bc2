package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.TBODY;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the web UI with access control enforced. The page is loaded from n1 over IPv6. Its Content-Security-Policy cannot list n2, which
 * also has an IPv6 address, so it must fail over to n3.
 */
@Tag("browser")
class PermissionsInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String OPERATOR = MultiHostCluster.OPERATOR;
    private static final String READER = "reg_reader_" + "2".repeat(64);

    private MultiHostCluster nodes;

    @TempDir
    private Path directory;

    @BeforeEach
    void start() throws Exception {
        assumeThat(NetworkInterface.getByInetAddress(InetAddress.getByName("::1")))
                .as("IPv6 on this machine")
                .isNotNull();
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        nodes = new MultiHostCluster(directory, "[::1]", "[::1]", "127.0.0.1");
        grant("pay*", hash(READER));
        register("payments");
        register("vault");
    }

    @AfterEach
    void stop() {
        if (nodes != null) { // null without IPv6
            nodes.close();
        }
    }

    @Test
    void showsWhatATokenPermitsAndExplainsMissingPermissions() throws Exception {
        try (Chromium chromium = new Chromium()) {
            Page page = chromium.open(nodes.http("n1") + "/ui/");
            signsIn(page);
            explainsMissingPermissions(page);
            followsPermissionChangesAfterFailover(page);
            signsInByAFileAndOut(page);
            opensAPermittedNamespace(page);
            assertThat(chromium.errors()).allMatch(error -> error.startsWith("Failed to load resource"));
        }
    }

    private static void signsIn(Page page) {
        paste(page, "two words");
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("Invalid token format");
        paste(page, READER.replace('2', '3'));
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("Access denied");
        Chromium.saveScreenshots(page, "sign-in");
        paste(page, " Bearer " + READER + ' ');
        assertThat(page.locator(".caller")).containsText("token:reader");
        page.reload();
        assertThat(page.getByLabel("Summary")).containsText("healthy in 1 service,");
        assertThat(page.locator("main")).containsText("token:reader has DISCOVER only on default/pay*");
        Chromium.saveScreenshots(page, "closed");
        go(page, "cluster");
        assertThat(page.locator(".tiles")).containsText("Access controlenforced");
    }

    private static void explainsMissingPermissions(Page page) {
        go(page, "services/default/vault");
        assertThat(page.locator(".denied")).containsText("token:reader lacks DISCOVER on default/vault");
        go(page, "services/other");
        assertThat(page.locator(".denied")).containsText("DISCOVER on the services of namespace other");
        go(page, "overrides");
        assertThat(page.locator("main")).containsText("Read-only: token:reader lacks OPERATE");
        Chromium.saveScreenshots(page, "denied");
        go(page, "tokens");
        assertThat(page.locator(".denied")).containsText("requires the ADMIN permission");
        go(page, "search?q=i1");
        assertThat(page.locator(".count")).hasText("1 instance");
        assertThat(page.locator(TBODY)).containsText("payments");
        go(page, "events");
        assertThat(page.locator(TBODY)).containsText("payments");
        go(page, "services/default/payments?tab=dependencies");
        assertThat(page.locator("main")).containsText("To see the consumers, token:reader needs");
        UiLocators.openTab(page, "Instances");
        assertThat(page.getByLabel("Drain i1")).isDisabled();
        assertThat(page.getByLabel("Drain i1")).hasAttribute("title", "token:reader lacks OPERATE on default/payments");
        Chromium.saveScreenshots(page, "denied-change");
    }

    private void followsPermissionChangesAfterFailover(Page page) {
        go(page, "services");
        nodes.stop("n1");
        assertThat(page.locator(".connection")).containsText("Live from n3");
        register("payouts");
        assertThat(page.locator(TBODY + " th")).hasText(new String[] {"payments", "payouts"});
        grant("vault", "");
        assertThat(page.locator(TBODY + " th")).hasText(new String[] {"vault"});
        nodes.post("/v1/grants:revoke", "{\"who\": \"token:reader\"}");
        assertThat(page.locator("h1")).hasText("Sign in");
    }

    private void signsInByAFileAndOut(Page page) throws Exception {
        page.getByLabel("Or load it from a file")
                .setInputFiles(Files.writeString(directory.resolve("token"), OPERATOR + "\r\n", UTF_16LE));
        assertThat(page.locator("[role=alert]")).containsText("token is not UTF-8");
        page.getByLabel("Or load it from a file")
                .setInputFiles(Files.writeString(directory.resolve("token"), "\ufeff" + OPERATOR + "\r\n"));
        assertThat(page.locator(".caller")).containsText("operator:root");
        assertThat(page.locator(TBODY + " tr")).hasCount(3);
        page.locator(".caller button").click();
        assertThat(page.locator("h1")).hasText("Sign in");
        assertThat(page.locator(".signed-out")).hasCount(0);
        assertThat(
                        page.evaluate(
                                "sessionStorage.length + Object.keys(localStorage).filter(key => key !== 'signedOutAt').length + document.cookie.length"))
                .isEqualTo(0);
    }

    private void opensAPermittedNamespace(Page page) throws Exception {
        register("shop", "cart");
        grant("discover", "shop", "*", hash(READER));
        paste(page, READER);
        assertThat(page.locator(".connection")).containsText("Live from");
        assertThat(page.locator(TBODY + " th")).hasText(new String[] {"cart"});
        go(page, "services/default");
        assertThat(page.locator(".denied")).containsText("DISCOVER on the services of namespace default");
        Chromium.saveScreenshots(page, "denied-namespace");
        page.getByText("Open the namespace shop").click();
        assertThat(page.locator(TBODY + " th")).hasText(new String[] {"cart"});

        go(page, "overview");
        grant("discover", "team-*", "*", "");
        assertThat(page.locator("main")).containsText("No namespace that matches team-* has instances");
        register("team-a", "ledger");
        assertThat(page.locator(".connection")).containsText("Live from");

        grant("register", "shop", "*", "");
        assertThat(page.locator("main")).containsText("ask an administrator for the permission DISCOVER");
    }

    private static void paste(Page page, String text) {
        page.locator("input[name=token]").fill(text);
        page.keyboard().press("Enter");
    }

    private static void go(Page page, String route) {
        page.evaluate("route => location.hash = '/' + route", route);
    }

    private void grant(String service, String hash) {
        grant("discover", "default", service, hash);
    }

    private void grant(String verb, String namespace, String service, String hash) {
        nodes.post("/v1/grants", """
                {"who": "token:reader", "rules": [{"verbs": ["%s"], "namespace": "%s", "service": "%s"}], "token_hash": "%s"}""".formatted(verb, namespace, service, hash));
    }

    private void register(String service) {
        register("default", service);
    }

    private void register(String namespace, String service) {
        nodes.post("/v1/namespaces/" + namespace + "/services/" + service + "/instances", """
                {"instance": {"key": {"instance_id": "i1"}, "lease": {"no_ttl": true}}}""");
    }

    private static String hash(String token) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8)));
    }
}
