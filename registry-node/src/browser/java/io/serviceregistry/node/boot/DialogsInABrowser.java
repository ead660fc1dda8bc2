package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.named;
import static io.serviceregistry.node.boot.UiLocators.submit;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.serviceregistry.node.boot.DialogTable.Conflict;
import io.serviceregistry.node.boot.DialogTable.Dialog;
import io.serviceregistry.node.boot.DialogTable.Subject;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests what every dialog of the web UI promises, for each row of {@link DialogTable}. */
@Tag("browser")
class DialogsInABrowser {
    private static final String EVERY_DIALOG = "io.serviceregistry.node.boot.DialogTable#ALL";

    private static IdentityProvider provider;
    private static Chromium chromium;

    /** Signed in at the identity provider. The tests share it, because a new browser profile costs more than a test. */
    private static Page page;

    /** Stays true if a test fails while the page is signed out or has another user. */
    private static boolean needsNewPage = true;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(Duration.ofSeconds(60).toMillis());
        provider = new IdentityProvider(directory);
        chromium = new Chromium();
    }

    @BeforeEach
    void signIn() {
        if (needsNewPage) {
            chromium.closePages();
            page = chromium.open(provider.urlOf("cluster"));
            IdentityProvider.signIn(page, "ada");
            assertThat(page.locator("h1")).hasText("Cluster");
            needsNewPage = false;
        }
    }

    @AfterAll
    static void stop() throws Exception {
        chromium.close();
        provider.stop();
    }

    @AfterEach
    void assertNoScriptErrors() {
        page.unrouteAll();
        assertThat(chromium.errors()).allMatch(error -> error.startsWith("Failed to load resource"));
    }

    @Test
    void theTableHasEveryDialog() {
        String forms =
                (String) page.evaluate("import('/ui/view/dialog.js').then(({FORMS}) => Object.keys(FORMS).join())");

        assertThat(DialogTable.ALL).extracting(Dialog::form).containsExactlyInAnyOrder(forms.split(","));
    }

    @ParameterizedTest
    @FieldSource(EVERY_DIALOG)
    void theNodeRejectsAChangeOfASubjectThatIsNoLongerAsShown(Dialog dialog) throws Exception {
        Subject subject = dialog.open(page, provider.root(), "conflict");
        // The subject changes after the last check that the page could make.
        List<Route> held = new ArrayList<>();
        page.route("**/v1/**", route -> {
            if (isWrite(route.request()) && held.isEmpty()) {
                held.add(route);
            } else {
                route.resume();
            }
        });
        submit(page);
        page.waitForCondition(() -> !held.isEmpty());
        subject.change(dialog);
        held.get(0).resume();

        assertThat(page.locator("dialog .conflict")).containsText("Your change was not applied");
        assertThat(page.locator("dialog button[type=submit]")).isDisabled();
        dialog.assertHasDraft(page);
        assertThat(dialog.applied().holds(subject)).isEqualTo(dialog.conflict() == Conflict.ALREADY_DONE);
        page.screenshot(
                new Page.ScreenshotOptions().setPath(Path.of("target/ui-screenshots/conflict-" + dialog + ".png")));

        Locator proceed = page.getByText("Continue from the current state");
        if (dialog.conflict() != Conflict.CAN_CONTINUE) {
            assertThat(proceed).hasCount(0);
            return;
        }
        assertThat(page.locator("dialog .conflict thead th")).containsText(new String[] {"Before", "Now"});
        proceed.click();
        DialogTable.awaitReady(page);
        dialog.assertHasDraft(page);
        submit(page);
        assertThat(page.getByRole(AriaRole.DIALOG)).isHidden();
        assertThat(dialog.applied().holds(subject)).isTrue();
    }

    @ParameterizedTest
    @FieldSource(EVERY_DIALOG)
    void aLostResponseIsResolvedByRepeatingTheRequest(Dialog dialog) throws Exception {
        Subject subject = dialog.open(page, provider.root(), "lost");
        AtomicBoolean cut = new AtomicBoolean(true);
        List<String> writes = loseResponses(cut::get);
        submit(page);

        assertThat(page.getByRole(AriaRole.ALERT)).containsText("The change may have been applied");
        assertThat(dialog.applied().holds(subject)).isTrue();
        cut.set(false);
        page.getByRole(AriaRole.BUTTON, named("Retry")).click();

        assertThat(page.getByRole(AriaRole.DIALOG)).isHidden();
        assertThat(writes)
                .hasSizeGreaterThan(2)
                .containsOnly(writes.get(0))
                .allMatch(write -> write.contains("request_id"));
        if (dialog.form().equals("createToken")) {
            assertNewTokenIsValid();
        }
    }

    @Test
    void oneLostResponseNeedsNoDecision() throws Exception {
        dialog("createToken").open(page, provider.root(), "once");
        AtomicBoolean cut = new AtomicBoolean(true);
        loseResponses(() -> cut.getAndSet(false));
        submit(page);

        assertNewTokenIsValid();
    }

    @Test
    void theJsonErrorOfAGatewayIsALostResponse() throws Exception {
        dialog("createToken").open(page, provider.root(), "gateway");
        AtomicBoolean cut = new AtomicBoolean(true);
        page.route("**/v1/grants", route -> {
            if (isWrite(route.request()) && cut.getAndSet(false)) {
                route.fetch();
                route.fulfill(new Route.FulfillOptions().setStatus(504).setBody("{\"message\": \"timed out\"}"));
            } else {
                route.resume();
            }
        });
        submit(page);

        assertNewTokenIsValid();
    }

    @Test
    void aTokenIsShownEvenIfItsCreationIsNeverConfirmed() throws Exception {
        dialog("createToken").open(page, provider.root(), "never");
        loseResponses(() -> true);
        submit(page);
        page.getByRole(AriaRole.BUTTON, named("Close")).click();

        assertThat(page.locator(".toast")).containsText("the change may have been applied");
        assertThat(page.locator(".new-token")).containsText("did not confirm its creation");
        assertNewTokenIsValid();
    }

    @ParameterizedTest
    @FieldSource(EVERY_DIALOG)
    void aDraftSurvivesASilentRenewalButNeverReachesTheNextUser(Dialog dialog) throws Exception {
        needsNewPage = true;
        dialog.open(page, provider.root(), "user");
        String title = page.locator("#dialog-title").textContent();

        IdentityProvider.expireSignIn(page);
        assertThat(page.locator("#dialog-title")).hasText(title);
        dialog.assertHasDraft(page);

        switchUserInAnotherTab();
        assertThat(page.locator("dialog *")).hasCount(0);
        assertThat((String) page.evaluate("JSON.stringify([location, sessionStorage, localStorage])"))
                .doesNotContain(DialogTable.DRAFT);
        returnToAda();
    }

    @Test
    void aNewTokenSurvivesASilentRenewalButNeverReachesTheNextUser() throws Exception {
        needsNewPage = true;
        dialog("createToken").open(page, provider.root(), "panel");
        submit(page);
        String token = page.getByLabel("New token").inputValue();

        IdentityProvider.expireSignIn(page);
        assertThat(page.getByLabel("New token")).hasValue(token);
        assertThat((String) page.evaluate("JSON.stringify([location, sessionStorage, localStorage])"))
                .doesNotContain(token);

        switchUserInAnotherTab();
        assertThat(page.locator(".new-token")).hasCount(0);
        returnToAda();
    }

    private static Dialog dialog(String form) {
        return DialogTable.ALL.stream()
                .filter(each -> each.form().equals(form))
                .findAny()
                .orElseThrow();
    }

    private static boolean isWrite(Request request) {
        return !request.method().equals("GET")
                && !String.valueOf(request.postData()).contains("\"dry_run\":true");
    }

    /** Lets every write reach the node, and drops its response if {@code shouldDrop} says so. Returns the writes as they are sent. */
    private static List<String> loseResponses(BooleanSupplier shouldDrop) {
        List<String> writes = new ArrayList<>();
        page.route("**/v1/**", route -> {
            Request request = route.request();
            if (isWrite(request)) {
                writes.add(request.url() + ' ' + request.postData());
            }
            if (isWrite(request) && shouldDrop.getAsBoolean()) {
                route.fetch();
                route.abort("connectionreset");
            } else {
                route.resume();
            }
        });
        return writes;
    }

    private static void assertNewTokenIsValid() throws Exception {
        String token = page.getByLabel("New token").inputValue();
        assertThat(provider.root().withToken(token).status("GET", "n1", "/v1/whoami", ""))
                .isEqualTo(200);
    }

    /** Signs out and in as another operator, who may see everything. The provider's session stays. */
    private static void switchUserInAnotherTab() {
        try (Page other = page.context().newPage()) {
            other.route("**/.well-known/*", Route::abort);
            other.navigate(provider.urlOf("nowhere"));
            assertThat(other.locator(".caller")).containsText("ada");
            other.getByRole(AriaRole.BUTTON, named("Sign out")).click();
            assertThat(page.locator("h1")).hasText("Sign in");
            other.getByText("Use a token instead").click();
            other.locator("input[name=token]").fill(AuthFixtures.token("other"));
            other.keyboard().press("Enter");
            assertThat(page.locator(".caller")).containsText("operator:other");
            assertThat(page.locator("main section").first()).isVisible();
        }
    }

    private static void returnToAda() {
        page.evaluate("location.hash = '/nowhere'");
        page.getByRole(AriaRole.BUTTON, named("Sign out")).click();
        page.getByText("single sign-on").click();
        assertThat(page.locator(".caller")).containsText("ada");
        needsNewPage = false;
    }
}
