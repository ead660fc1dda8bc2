package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.named;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Every dialog of the web UI, with the means to open it, to change its subject meanwhile, and to tell whether it has been applied. */
final class DialogTable {
    /** What the user types. */
    static final String DRAFT = "my-draft";

    private static final String PAY = "/v1/namespaces/$ns/services/pay";
    private static final String KEY = "/v1/namespaces/$ns/keys/value";
    private static final String OVERRIDES = "/v1/overrides?namespace=$ns";
    private static final String WEIGHTS = "/v1/weight-overrides?namespace=$ns";
    private static final String HOLDS = "/v1/holds?namespace=$ns";
    private static final String EDIT_WEIGHT = "Edit the weight of pay where version=2";

    static final List<Dialog> ALL = List.of(
            new Dialog(
                    "override",
                    "services/$ns/pay",
                    "Edit the drain of v2",
                    "reason",
                    Subject::drain,
                    Conflict.CAN_CONTINUE,
                    subject -> subject.shows(OVERRIDES, DRAFT)),
            new Dialog(
                    "clear",
                    "services/$ns/pay",
                    "Undrain v2",
                    "",
                    Subject::drain,
                    Conflict.CAN_CONTINUE,
                    subject -> !subject.shows(OVERRIDES, "DRAINING")),
            new Dialog(
                    "weight",
                    "overrides/$ns",
                    EDIT_WEIGHT,
                    "reason",
                    subject -> subject.shift("weight"),
                    Conflict.CAN_CONTINUE,
                    subject -> subject.shows(WEIGHTS, DRAFT)),
            new Dialog(
                    "share",
                    "overrides/$ns",
                    EDIT_WEIGHT,
                    "reason",
                    subject -> subject.shift("share_percent"),
                    Conflict.CAN_CONTINUE,
                    subject -> subject.shows(WEIGHTS, DRAFT)),
            new Dialog(
                    "rollBack",
                    "services/$ns/pay?tab=traffic",
                    "Stop calls to version=2",
                    "reason",
                    subject -> subject.shift("share_percent"),
                    Conflict.CAN_CONTINUE,
                    subject -> subject.shows(WEIGHTS, DRAFT)),
            new Dialog(
                    "clearWeight",
                    "overrides/$ns",
                    "Clear the weight of pay where version=2",
                    "",
                    subject -> subject.shift("weight"),
                    Conflict.CAN_CONTINUE,
                    subject -> !subject.shows(WEIGHTS, "version")),
            new Dialog(
                    "extend",
                    "services/$ns/pay",
                    "Extend…",
                    "",
                    Subject::toggleHold,
                    Conflict.FINAL,
                    subject -> subject.shows(HOLDS, "remaining_millis\":\"\\d{7}")),
            new Dialog(
                    "release",
                    "services/$ns/pay",
                    "End self-preservation…",
                    "",
                    Subject::toggleHold,
                    Conflict.ALREADY_DONE,
                    subject -> !subject.shows(HOLDS, "pay")),
            new Dialog(
                    "closeSession",
                    "locks/$ns",
                    "Close session of the holder of lock-1",
                    "",
                    Subject::acquireLock,
                    Conflict.CAN_CONTINUE,
                    subject -> !subject.shows("/v1/namespaces/$ns/sessions", "worker")),
            new Dialog(
                    "createKey",
                    "keys/$ns?q=key",
                    "Create key…",
                    "value",
                    subject -> subject.ifRepeated(Subject::putKey),
                    Conflict.CAN_CONTINUE,
                    Subject::hasDraftValue),
            new Dialog(
                    "editKey",
                    "keys/$ns",
                    "Edit key",
                    "value",
                    Subject::putKey,
                    Conflict.CAN_CONTINUE,
                    Subject::hasDraftValue),
            new Dialog(
                    "deleteKey",
                    "keys/$ns",
                    "Delete key",
                    "",
                    Subject::putKey,
                    Conflict.CAN_CONTINUE,
                    subject -> !subject.shows(KEY + "?key=key", "modified_revision")),
            new Dialog(
                    "createToken",
                    "tokens",
                    "Create token…",
                    "note",
                    subject -> subject.ifRepeated(Subject::grant),
                    Conflict.FINAL,
                    subject -> subject.showsGrant(DRAFT)),
            new Dialog(
                    "revoke",
                    "tokens",
                    "Revoke token:$ns",
                    "",
                    Subject::grant,
                    Conflict.CAN_CONTINUE,
                    subject -> !subject.showsGrant("")));

    private DialogTable() {}

    /** What the user can do after someone else has changed the subject. */
    enum Conflict {
        CAN_CONTINUE,
        FINAL,
        /** The other change is the one that the dialog would make. */
        ALREADY_DONE
    }

    interface Step {
        void run(Subject subject) throws Exception;
    }

    interface Check {
        boolean holds(Subject subject) throws Exception;
    }

    /**
     * One dialog. {@code $ns} stands for the namespace of a test.
     *
     * @param form its name in {@code FORMS} of dialog.js
     * @param input the name of the input that gets the draft, or empty
     * @param change creates the subject at the first call, and changes it at the second
     */
    record Dialog(
            String form, String route, String button, String input, Step change, Conflict conflict, Check applied) {
        /** Creates a subject in a new namespace, opens the dialog for it, and fills in the form. */
        Subject open(Page page, ClusterHttpClient http, String test) throws Exception {
            Subject subject = new Subject(http, test + '-' + form.toLowerCase(Locale.ROOT));
            subject.change(this);
            page.evaluate("location.hash = '/nowhere'");
            assertThat(page.locator("h1")).hasText("Page not found");
            page.evaluate("route => location.hash = '/' + route", subject.resolve(route));
            page.getByRole(AriaRole.BUTTON, named(subject.resolve(button))).click();
            if (form.equals("createToken")) {
                page.locator("dialog [name=name]").fill(subject.namespace);
                page.locator("dialog [name=service0]").fill("*");
                page.locator("dialog [name=DISCOVER0]").check();
            }
            if (!input.isEmpty()) {
                draft(page).fill(DRAFT);
            }
            awaitReady(page);
            return subject;
        }

        void assertHasDraft(Page page) {
            assertThat(page.getByRole(AriaRole.DIALOG)).isVisible();
            if (!input.isEmpty()) {
                assertThat(draft(page)).hasValue(DRAFT);
            }
        }

        private Locator draft(Page page) {
            return page.locator("dialog [name=" + input + ']');
        }

        @Override
        public String toString() {
            return form;
        }
    }

    /** Waits until the open dialog shows what it acts on. */
    static void awaitReady(Page page) {
        assertThat(page.locator("dialog button[type=submit]")).isEnabled();
        assertThat(page.getByRole(AriaRole.DIALOG)).not().containsText("Checking the effect");
    }

    /** What a dialog acts on, as another operator sees and changes it through the REST API. */
    static final class Subject {
        private final ClusterHttpClient http;
        private final String namespace;
        private int version;
        private String session = "";

        private Subject(ClusterHttpClient http, String namespace) {
            this.http = http;
            this.namespace = namespace;
        }

        void change(Dialog dialog) throws Exception {
            version++;
            dialog.change().run(this);
        }

        private void ifRepeated(Step step) throws Exception {
            if (version > 1) {
                step.run(this);
            }
        }

        private void drain() throws Exception {
            registerVersions();
            send("PUT", PAY + "/instances/v2/override", "{'status': 'draining', 'reason': 'reason $version'}");
        }

        private void shift(String field) throws Exception {
            registerVersions();
            send("POST", PAY + "/traffic", "{'selector': 'version=2', '" + field + "': $version0}");
        }

        private void registerVersions() throws Exception {
            if (version == 1) {
                register("v1", "'metadata': {'version': '1'}, 'lease': {'no_ttl': true}");
                register("v2", "'metadata': {'version': '2'}, 'lease': {'no_ttl': true}");
            }
        }

        private void toggleHold() throws Exception {
            if (version > 1) {
                send("DELETE", PAY + "/hold", "");
                return;
            }
            register("live", "'lease': {'no_ttl': true}");
            for (int i = 0; i < 6; i++) {
                register("held" + i, "'zone': '$ns', 'lease': {'ttl_millis': 5000, 'remove_after_millis': 600000}");
            }
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(send("GET", HOLDS, "")
                                    .at("/holds/0/held_instances")
                                    .asInt())
                            .isEqualTo(6));
        }

        private void register(String id, String fields) throws Exception {
            send("POST", PAY + "/instances", "{'instance': {'key': {'instance_id': '" + id + "'}, " + fields + "}}");
        }

        private void acquireLock() throws Exception {
            if (version == 1) {
                session = send("POST", "/v1/namespaces/$ns/sessions", "{'name': 'worker', 'ttl_millis': 3600000}")
                        .at("/session/id")
                        .asText();
            }
            send(
                    "POST",
                    "/v1/namespaces/$ns/locks/acquire",
                    "{'name': 'lock-$version', 'session_id': " + session + '}');
        }

        private void putKey() throws Exception {
            send("PUT", KEY, "{'key': 'key', 'value': '" + base64("value " + version) + "'}");
        }

        private boolean hasDraftValue() throws Exception {
            return shows(KEY + "?key=key", base64(DRAFT));
        }

        private void grant() throws Exception {
            send(
                    "POST",
                    "/v1/grants",
                    "{'who': 'token:$ns', 'note': 'note $version', 'token_hash': '" + AuthFixtures.hash(namespace)
                            + "'}");
        }

        private boolean showsGrant(String note) throws Exception {
            return send("GET", "/v1/grants", "")
                    .get("grants")
                    .valueStream()
                    .anyMatch(grant -> grant.get("who").asText().equals("token:" + namespace)
                            && grant.get("note").asText().contains(note));
        }

        private boolean shows(String path, String regex) throws Exception {
            return Pattern.compile(regex)
                    .matcher(send("GET", path, "").toString())
                    .find();
        }

        private JsonNode send(String method, String path, String body) throws Exception {
            return http.ok(method, "n1", resolve(path), resolve(body).replace('\'', '"'));
        }

        private String resolve(String text) {
            return text.replace("$ns", namespace).replace("$version", Integer.toString(version));
        }

        private static String base64(String text) {
            return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
        }
    }
}
