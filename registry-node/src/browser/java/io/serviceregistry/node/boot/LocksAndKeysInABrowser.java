package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.exactly;
import static io.serviceregistry.node.boot.UiLocators.follow;
import static io.serviceregistry.node.boot.UiLocators.named;
import static io.serviceregistry.node.boot.UiLocators.row;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the page "Locks and keys" in a real browser, against one node that enforces access control. */
@Tag("browser")
class LocksAndKeysInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String OPERATOR = AuthFixtures.token("root");
    private static final String MARKUP = "<img src=x onerror=window.ran=1>";
    private static final String API = "/v1/namespaces/default";

    @TempDir
    private static Path directory;

    private static InProcessCluster nodes;
    private static ClusterHttpClient http;
    private static Chromium chromium;

    @BeforeAll
    static void start() throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        Path operators = Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        String settings = "auth: {mode: closed, operators: %s}\nkv: {enabled: true}".formatted(operators);
        nodes = new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP + settings);
        http = new ClusterHttpClient(nodes).withToken(OPERATOR);
        chromium = new Chromium();
        await().atMost(TIMEOUT).untilAsserted(() -> put("ready", "", ""));
    }

    @AfterAll
    static void stop() throws Exception {
        chromium.close();
        nodes.close();
    }

    /** The browser logs every rejected request, and these tests cause some. */
    @AfterEach
    void assertNoScriptErrors() {
        List<String> errors = chromium.errors();
        chromium.closePages();
        assertThat(errors).allMatch(error -> error.startsWith("Failed to load resource"));
    }

    @Test
    void closingTheSessionOfAHolderPassesItsLockOnOnceTheHolderHasNoticed() throws Exception {
        String holder = openSession("jobs/a");
        String waiter = openSession("jobs/b");
        String token = acquire(holder, MARKUP).get("token").asText();
        acquire(waiter, "10.0.0.8:8080");

        Page page = open("locks", OPERATOR);
        Locator cells = row(page, "jobs/leader").locator("td");
        assertThat(cells).containsText(new String[] {
            "jobs/aoperator:root from 127.0.0.1session " + holder, MARKUP, token, "1", "Close session…"
        });
        assertThat(cells.nth(1)).hasText(Pattern.compile("just now|.* ago"));
        assertNoMarkup(page);
        Chromium.saveScreenshots(page, "locks");
        page.getByRole(AriaRole.LINK, named("Sessions")).click();
        assertThat(row(page, "jobs/b")).containsText("waits for jobs/leader");
        page.getByLabel("Prefix").fill("jobs/a");
        assertThat(page.locator("tbody th")).hasText(new String[] {holder});
        row(page, "jobs/a").getByRole(AriaRole.BUTTON).click();
        click(page, "Cancel");
        Chromium.saveScreenshots(page, "sessions");
        assertThat(http.ok("GET", "n1", API + "/locks/holder?name=jobs/leader", "")
                        .at("/lock/session_id")
                        .asText())
                .isEqualTo(holder);

        row(page, "jobs/a").getByRole(AriaRole.BUTTON).click();
        click(page, "Close session");
        assertThat(row(page, "jobs/a")).hasCount(0);
        assertThat(http.ok("GET", "n1", API + "/locks/holder?name=jobs/leader", "")
                        .hasNonNull("lock"))
                .isFalse();
        http.ok("DELETE", "n1", API + "/sessions/" + holder + "?request_id.client_id=jobs/a&request_id.sequence=2", "");
        page.getByRole(AriaRole.LINK, named("Locks")).click();
        assertThat(row(page, "jobs/leader")).containsText(Pattern.compile("session " + waiter + ".*10.0.0.8:8080"));
    }

    @Test
    void closingASessionNamesItsLocksAndKeysAndNoticesThatALockHasMovedOn() throws Exception {
        String session = openSession("reach/host-7");
        for (String lock : List.of("reach/nightly", "reach/billing")) {
            acquireFree(lock, session);
        }
        put("reach/workers/7", "", ", \"session_id\": " + session);
        Page page = open("locks?q=reach/", OPERATOR);
        click(page, "Close session of the holder of reach/nightly");
        Locator dialog = page.getByRole(AriaRole.DIALOG);
        assertThat(dialog).containsText("Namereach/host-7");
        assertThat(dialog).containsText("Holdsreach/billingreach/nightlyKeysreach/workers/7");
        Chromium.saveScreenshots(page, "close-session");

        http.ok("POST", "n1", API + "/locks/release", """
                {"name": "reach/nightly", "session_id": %s, "request_id": {"client_id": "reach/host-7", "sequence": 2}}""".formatted(session));
        acquireFree("reach/other", session);
        click(page, "Close session");

        assertThat(dialog.locator(".conflict tbody tr").first().locator("td"))
                .hasText(new String[] {"reach/billingreach/nightly", "reach/billingreach/other"});
        assertThat(page.locator("main tbody th")).hasText(new String[] {"reach/billing", "reach/other"});
        click(page, "Continue from the current state");
        assertThat(dialog).containsText("This session no longer holds reach/nightly");
    }

    @Test
    void aTokenForLocksAndKeysFindsItsNamespacesAndSeesOnlyWhatItMayUse() throws Exception {
        http.ok("POST", "n1", "/v1/grants", """
                {"who": "token:batch", "token_hash": "%s", "rules": [{"verbs": ["lock"], "namespace": "batch", "service": "jobs/*"},
                                                                     {"verbs": ["kv_read"], "namespace": "stag*", "service": "*"}]}""".formatted(AuthFixtures.hash("batch")));
        http.ok("PUT", "n1", "/v1/namespaces/staging/keys/value", "{\"key\": \"a\"}");
        for (String name : List.of("jobs/own", "foreign")) {
            String session = http.ok(
                            "POST",
                            "n1",
                            "/v1/namespaces/batch/sessions",
                            "{\"name\": \"%s\", \"ttl_millis\": 3600000}".formatted(name))
                    .at("/session/id")
                    .asText();
            http.ok(
                    "POST",
                    "n1",
                    "/v1/namespaces/batch/locks/acquire",
                    "{\"name\": \"jobs/of-%s\", \"session_id\": %s}".formatted(name, session));
            http.ok(
                    "PUT",
                    "n1",
                    "/v1/namespaces/batch/keys/value",
                    "{\"key\": \"secret/%s\", \"session_id\": %s}".formatted(name, session));
        }

        Page page = open("locks", AuthFixtures.token("batch"));

        assertThat(page.getByLabel("Close session of the holder of jobs/of-foreign"))
                .isDisabled();
        assertThat(page.locator(".tools option")).hasText(new String[] {"batch", "default", "staging"});
        assertThat(page.locator("main")).not().containsText("DISCOVER");
        click(page, "Close session of the holder of jobs/of-jobs/own");
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("1 further name");
        assertThat(page.getByRole(AriaRole.DIALOG)).not().containsText("secret/");
    }

    @Test
    void aTokenForLocksInManyNamespacesCanChooseThoseThatHoldOnlyItsLocks() throws Exception {
        http.ok("POST", "n1", "/v1/grants", """
                {"who": "token:cron", "token_hash": "%s", "rules": [{"verbs": ["lock"], "namespace": "cron-*", "service": "jobs/*"}]}""".formatted(AuthFixtures.hash("cron")));
        holdLock("cron-a", "jobs/host", "jobs/first");
        holdLock("cron-b", "foreign", "jobs/second");
        holdLock("cron-c", "jobs/host", "foreign");
        holdLock("cron-hidden", "foreign", "foreign");
        holdLock("elsewhere", "jobs/host", "jobs/third");

        Page page = open("locks", AuthFixtures.token("cron"));

        assertThat(page.locator(".tools option")).hasText(new String[] {"cron-a", "cron-b", "cron-c", "default"});
        assertThat(page.locator("tbody th")).hasText(new String[] {"jobs/first"});
        page.locator(".tools select").selectOption("cron-b");
        assertThat(page.locator("tbody th")).hasText(new String[] {"jobs/second"});
    }

    @Test
    void agesDoNotDependOnTheClockOfTheBrowser() throws Exception {
        acquireFree("skew/lock", openSession("skew/host"));
        http.ok("POST", "n1", "/v1/grants", """
                {"who": "token:skew", "token_hash": "%s"}""".formatted(AuthFixtures.hash("skew")));
        Page page = open("locks", OPERATOR);
        page.clock()
                .setSystemTime(System.currentTimeMillis() + Duration.ofHours(3).toMillis());

        for (String list : List.of("locks", "sessions", "tokens")) {
            UiLocators.load(page, "#/" + list + "?q=skew");
            assertThat(page.locator("main tbody .ago")).hasText(Pattern.compile("^(just now|[0-9ms ]+ ago)$"));
        }
    }

    @Test
    void marksSpacesThatWouldMakeTwoKeysLookAlike() throws Exception {
        put("cart/limit", "", "");
        Page page = open("keys?q=cart/", OPERATOR);
        click(page, "Create key…");
        page.getByLabel("Key in namespace default").fill("cart/limit ");
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("cart/limit␣ has spaces");
        click(page, "Create key");

        assertThat(page.locator("main tbody th")).hasText(new String[] {"cart/limit", "cart/limit␣"});
    }

    @Test
    void theTokensPageExplainsAnInvalidFieldAndShowsUseAndRotation() throws Exception {
        Page page = open("tokens", OPERATOR);
        click(page, "Create token…");
        assertThat(page.getByText("Read and watch matching keys")).isVisible();
        page.getByLabel("Name", exactly()).fill("rotated");
        page.getByLabel("KV_READ").check();
        page.getByLabel("Service, lock or key").fill("a*b");
        page.getByLabel("Namespace").fill("two words");
        click(page, "Create token");
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("Rule 1: Namespace cannot be “two words”. Expected: ");
        Chromium.saveScreenshots(page, "invalid-field");
        page.getByLabel("Namespace").fill("default");
        page.getByLabel("Service, lock or key").fill("a*");
        click(page, "Create token");
        Locator lastUse = row(page, "token:rotated").locator("[data-label='Last used']");
        assertThat(lastUse).hasText("never");

        http.withToken(page.getByLabel("New token").inputValue()).ok("GET", "n1", API + "/keys/value?key=a", "");
        http.ok("POST", "n1", "/v1/grants:rotate", """
                {"who": "token:rotated", "token_hash": "%s", "overlap_millis": 3600000}""".formatted(AuthFixtures.hash("rotated")));
        assertThat(lastUse).hasText(Pattern.compile("just now|.* ago"));
        assertThat(row(page, "token:rotated"))
                .containsText(Pattern.compile("rotated .*Previous secret: expires in .*, last used "));
        Chromium.saveScreenshots(page, "rotated-token");

        http.ok("POST", "n1", "/v1/grants:revoke", "{\"who\": \"token:rotated\"}");
        assertThat(page.locator(".new-token")).hasCount(0);
    }

    @Test
    void showsValuesAsTextAndMarksBinaryOnes() throws Exception {
        put("show/" + MARKUP, base64(MARKUP), "");
        put("show/bytes", "/wAB", "");
        put("show/empty", "", "");
        put("show/yaml", base64("name: Zoë\npool:\n  size: 8\n"), "");

        Page page = open("keys", OPERATOR);
        page.getByLabel("Prefix").fill("show/");
        assertThat(page.locator("tbody th"))
                .hasText(new String[] {"show/" + MARKUP, "show/bytes", "show/empty", "show/yaml"});
        assertThat(row(page, "show/" + MARKUP).locator("td").first()).hasText(MARKUP);
        assertThat(row(page, "show/bytes").locator("summary")).hasText("binary");
        row(page, "show/yaml").locator("summary").click();
        assertThat(row(page, "show/yaml").locator("pre")).isVisible();
        assertThat(row(page, "show/yaml").locator("pre")).containsText("name: Zoë");
        assertNoMarkup(page);
        Chromium.saveScreenshots(page, "keys");
        page.reload();
        assertThat(page.getByLabel("Prefix")).hasValue("show/");
    }

    @Test
    void warnsThatAnApplySetOwnsAKey() throws Exception {
        String markOfSetShop = ", \"flags\": 5780534951824546";
        put("owned/zoë", "", markOfSetShop);
        put("owned/copy", "", markOfSetShop); // a mark is valid only for its own key

        Page page = open("keys?q=owned/", OPERATOR);
        assertThat(row(page, "owned/zoë")).containsText("apply set");
        assertThat(row(page, "owned/copy")).not().containsText("apply set");
        page.getByLabel("Edit owned/zoë").click();
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("An apply set owns this key");
    }

    @Test
    void changesKeysOnlyIfNoOtherClientHasChangedThem() throws Exception {
        String key = "edit/a b&c+%";
        Page page = open("keys?q=edit/", OPERATOR);
        create(page, key, "één");
        assertThat(row(page, key)).containsText("één");
        create(page, key, "again");
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("The key already exists.");
        click(page, "Cancel");

        for (List<String> buttons : List.of(List.of("Edit", "Save"), List.of("Delete", "Delete key"))) {
            String concurrent = "written during " + buttons.get(0);
            click(page, buttons.get(0) + ' ' + key);
            assertThat(page.getByRole(AriaRole.DIALOG)).isVisible();
            put(key, base64(concurrent), "");
            click(page, buttons.get(1));
            assertThat(page.getByRole(AriaRole.ALERT)).containsText("The key was changed");
            assertThat(page.locator(".conflict td").nth(1)).hasText(concurrent);
            click(page, "Cancel");
            assertThat(row(page, key)).containsText(concurrent);
        }

        click(page, "Edit " + key);
        page.locator("textarea").fill("twee");
        Chromium.saveScreenshots(page, "edit-key");
        click(page, "Save");
        assertThat(row(page, key)).containsText("twee");
        click(page, "Delete " + key);
        click(page, "Delete key");
        assertThat(page.locator(".empty")).hasText("No keys match the prefix.");
    }

    @Test
    void savingAnUnchangedValueKeepsItsBytesFlagsAndSession() throws Exception {
        String session = openSession("owner");
        List<String> values = List.of("/wAB", base64("\ufeffa\r\nb\r\n"), base64("a\r\nb\nc\r"), base64("\n a \n"));
        for (int i = 0; i < values.size(); i++) {
            put("same/" + i, values.get(i), ", \"flags\": \"18446744073709551615\", \"session_id\": " + session);
        }

        Page page = open("keys?q=same/", OPERATOR);
        for (int i = 0; i < values.size(); i++) {
            click(page, "Edit same/" + i);
            click(page, "Save");
            assertThat(page.locator(".toast")).containsText("Saved key same/" + i);

            JsonNode entry =
                    http.ok("GET", "n1", API + "/keys/value?key=same/" + i, "").get("entry");
            assertThat(entry.get("value").asText()).isEqualTo(values.get(i));
            assertThat(entry.get("flags").asText()).isEqualTo("18446744073709551615");
            assertThat(entry.get("session_id").asText()).isEqualTo(session);
        }
    }

    @Test
    void pagesThroughMoreKeysThanOnePageHolds() throws Exception {
        for (int batch = 0; batch < 3; batch++) {
            StringJoiner writes = new StringJoiner(",", "{\"writes\": [", "]}");
            for (int i = 0; i < 64; i++) {
                writes.add("{\"key\": \"many/%d\"}".formatted(100 + 64 * batch + i));
            }
            http.ok("POST", "n1", "/v1/namespaces/paged/keys/transaction", writes.toString());
            http.ok(
                    "POST",
                    "n1",
                    "/v1/namespaces/paged/keys/transaction",
                    writes.toString().replace("many", "more"));
        }

        Page page = open("keys/paged", OPERATOR);
        assertThat(page.locator("tbody tr")).hasCount(200);
        page.getByText("Next page").click();
        assertThat(page.locator("tbody tr")).hasCount(184);
        page.getByLabel("Prefix").fill("many/100");
        assertThat(page.locator("tbody th")).hasText(new String[] {"many/100"});
    }

    @Test
    void aTokenFromTheTokensPageCanReadOnlyItsKeys() throws Exception {
        put("team/visible", "", "");
        Page admin = open("tokens", OPERATOR);
        click(admin, "Create token…");
        admin.getByLabel("Name", exactly()).fill("team");
        admin.getByLabel("Service, lock or key").fill("team/*");
        admin.getByLabel("KV_READ").check();
        click(admin, "Create token");

        Page page = open("cluster", admin.getByLabel("New token").inputValue());
        follow(page, "Locks and keys");
        assertThat(page.locator(".denied"))
                .containsText("token:team lacks LOCK on the locks and sessions of namespace default");
        page.getByRole(AriaRole.LINK, named("Keys")).click();
        assertThat(page.locator("tbody th")).hasText(new String[] {"team/visible"});
        assertThat(page.locator("main")).containsText("has KV_READ only on team/*");
        assertThat(page.locator("main")).containsText("Read-only: token:team lacks KV_WRITE");
        assertThat(page.getByLabel("Edit team/visible")).isDisabled();
    }

    @Test
    void explainsADisabledStore(@TempDir Path other) throws Exception {
        try (InProcessCluster disabled =
                new InProcessCluster(1, other, "kv: {enabled: false}\n" + InProcessCluster.QUICK_STOP)) {
            Page page = chromium.open(disabled.http("n1") + "/ui/#/keys");
            Locator notice = page.locator("section .notice");
            assertThat(notice).containsText("The key-value store is disabled on n1");
            Chromium.saveScreenshots(page, "keys-disabled");
            page.close();
        }
    }

    private static Page open(String route, String token) {
        Page page = chromium.open(nodes.http("n1") + "/ui/#/" + route);
        page.locator("input[name=token]").fill(token);
        page.keyboard().press("Enter");
        assertThat(page.locator(".caller")).containsText("Sign out");
        return page;
    }

    private static void click(Page page, String button) {
        page.getByRole(AriaRole.BUTTON, named(button)).click();
    }

    private static void create(Page page, String key, String value) {
        click(page, "Create key…");
        page.getByLabel("Key in namespace default").fill(key);
        page.locator("textarea").fill(value);
        click(page, "Create key");
    }

    private static void assertNoMarkup(Page page) {
        assertThat(page.locator("main img")).hasCount(0);
        assertThat(page.evaluate("window.ran === undefined")).isEqualTo(true);
    }

    private static String openSession(String name) throws Exception {
        String request = """
                {"name": "%s", "ttl_millis": 3600000, "request_id": {"client_id": "%s", "sequence": 1}}""".formatted(name, name);
        return http.ok("POST", "n1", API + "/sessions", request)
                .at("/session/id")
                .asText();
    }

    /** Requests the lock. If it is held, the session stays in its queue. */
    private static JsonNode acquire(String session, String value) throws Exception {
        return http.ok("POST", "n1", API + "/locks/acquire", """
                {"name": "jobs/leader", "session_id": %s, "value": "%s", "wait_millis": 1}""".formatted(session, value));
    }

    private static void acquireFree(String lock, String session) throws Exception {
        http.ok(
                "POST",
                "n1",
                API + "/locks/acquire",
                "{\"name\": \"%s\", \"session_id\": %s}".formatted(lock, session));
    }

    private static void holdLock(String namespace, String sessionName, String lock) throws Exception {
        String api = "/v1/namespaces/" + namespace;
        String session = http.ok(
                        "POST",
                        "n1",
                        api + "/sessions",
                        "{\"name\": \"%s\", \"ttl_millis\": 3600000}".formatted(sessionName))
                .at("/session/id")
                .asText();
        http.ok(
                "POST",
                "n1",
                api + "/locks/acquire",
                "{\"name\": \"%s\", \"session_id\": %s}".formatted(lock, session));
    }

    private static void put(String key, String base64, String fields) throws Exception {
        http.ok(
                "PUT",
                "n1",
                API + "/keys/value",
                "{\"key\": \"%s\", \"value\": \"%s\"%s}".formatted(key, base64, fields));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
