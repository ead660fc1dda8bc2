package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.named;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Runs npm's {@code oidc-provider}, and one node that enforces access control and trusts it. The node has the operators root and other. */
final class IdentityProvider {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Path SOURCES = Path.of("src/browser/identity-provider");

    private final InProcessCluster nodes;
    private final Process provider;
    private final ClusterHttpClient root;

    IdentityProvider(Path directory) throws Exception {
        assertThat(SOURCES.resolve("node_modules"))
                .as("run npm ci in %s", SOURCES)
                .exists();
        int port = FreePorts.find(1).get(0);
        Path operators = Files.writeString(
                directory.resolve("operators"),
                "root " + AuthFixtures.hash("root") + "\nother " + AuthFixtures.hash("other"));
        nodes = new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP + """
                auth: {mode: closed, operators: "%s", jwt-issuer: "http://localhost:%d", jwt-keys: "http://127.0.0.1:%d/jwks",
                       jwt-audience: registry, jwt-claim: groups}
                ui: {oidc-client-id: registry-ui, oidc-parameters: ["resource=urn:registry"]}
                """.formatted(operators, port, port));
        provider = new ProcessBuilder("node", "provider.mjs", String.valueOf(port), nodes.http("n1"))
                .directory(SOURCES.toFile())
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target/identity-provider.log").toFile())
                .start();
        root = new ClusterHttpClient(nodes).withToken(AuthFixtures.token("root"));
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            new Socket("127.0.0.1", port).close();
            root.ok("POST", "n1", "/v1/grants", """
                    {"who": "jwt:admins", "rules": [{"verbs": ["discover", "operate", "admin", "lock", "kv_read", "kv_write"],
                                                     "namespace": "*", "service": "*"}]}""");
        });
    }

    /** Returns a client of the node that acts as the operator root. */
    ClusterHttpClient root() {
        return root;
    }

    String urlOf(String route) {
        return nodes.http("n1") + "/ui/#/" + route;
    }

    /** Signs in from the web UI's sign-in form. */
    static void signIn(Page page, String user) {
        goTo(page);
        page.getByLabel("User").fill(user);
        page.getByLabel("Password").fill(user);
        page.getByRole(AriaRole.BUTTON, named("Log in")).click();
    }

    static void goTo(Page page) {
        page.getByText("single sign-on").click();
        assertThat(page.getByLabel("Password")).isVisible();
    }

    /** Makes the page take its JWT for expired, and waits until it has been to the provider and back. */
    static void expireSignIn(Page page) {
        page.evaluate("""
                window.isBeforeRenewal = true;
                sessionStorage.credentials = JSON.stringify({...JSON.parse(sessionStorage.credentials), expiresAt: 0})""");
        page.waitForFunction("() => !window.isBeforeRenewal && document.querySelector('main h1') !== null");
    }

    void stop() throws Exception {
        provider.destroyForcibly().waitFor();
        nodes.close();
    }
}
