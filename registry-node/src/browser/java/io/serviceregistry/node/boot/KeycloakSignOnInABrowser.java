package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.submit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.WorkstationShell.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the Keycloak section of the guide to single sign-on, on a node with TLS that also accepts the tokens of a Kubernetes API server. It
 * replaces only the guide's host names and its directory {@code /etc/service-registry}. The lane {@code sign-on} provides
 * {@code KEYCLOAK_HOME} and {@code KUBECONFIG}.
 */
@Tag("sign-on")
class KeycloakSignOnInABrowser {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ON_A_DESKTOP = "BROWSER=true registryctl login --provider-ca company-ca.pem";
    private static final String CART = "system:serviceaccount:default:cart";
    private static final String INTRUDER = "system:serviceaccount:default:intruder";

    /** A refresh token is valid only once, so two commands that renewed the same login would end it. */
    private static final String REALM = """
            {"realm": "company", "enabled": true, "revokeRefreshToken": true,
             "groups": [{"name": "platform"}, {"name": "shop", "subGroups": [{"name": "platform"}]},
                        {"name": "%1$s"}, {"name": "jwt@k8s:%1$s"}],
             "users": [%2$s, %3$s, %4$s]}
            """.formatted(
            CART, user("ana", "platform"), user("mallory", "/shop/platform", CART, "jwt@k8s:" + CART), user("nina"));

    @TempDir
    private static Path home;

    private static WorkstationShell shell;
    private static Chromium chromium;
    private static SignOnGuide guide;
    private static String keycloak;
    private static String keycloakAdmin;
    private static String ui;
    private static String atCluster;
    private static String asOperator;

    @BeforeAll
    static void start() throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(60_000);
        List<Integer> ports = FreePorts.find(6);
        keycloak = "https://localhost:" + ports.get(4);
        keycloakAdmin = "http://127.0.0.1:" + ports.get(5);
        ui = "https://127.0.0.1:" + ports.get(1);
        atCluster = "export REGISTRY_ADDRESSES=127.0.0.1:" + ports.get(0) + " REGISTRY_CA=ca.pem\n";
        asOperator = atCluster + "export REGISTRY_TOKEN_FILE=admin.token\n";
        guide = new SignOnGuide(Map.of(
                "https://login.example.com",
                keycloak,
                "https://registry.example.com",
                ui,
                "registry.example.com:7401",
                "127.0.0.1:" + ports.get(0),
                "/etc/service-registry",
                home.toString()));
        shell = new WorkstationShell(
                home, Path.of("target/sign-on"), variable("KEYCLOAK_HOME").resolve("bin"));
        shell.run("""
                registryctl certs init certs --cluster prod n1=127.0.0.1
                registryctl token new admin --out admin.token --operators operators
                cp certs/ca.pem .
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=keycloak -addext subjectAltName=DNS:localhost \\
                  -keyout keycloak.key -out company-ca.pem
                for account in cart intruder node; do kubectl create serviceaccount $account; done
                for account in cart intruder; do kubectl create token $account --audience registry >$account.token; done
                kubectl create token node >node.token
                """);
        startKeycloak(ports.get(4), ports.get(5));
        startNode(ports);
        chromium = new Chromium(List.of("--ignore-certificate-errors"));
    }

    private static void startKeycloak(int httpsPort, int httpPort) throws Exception {
        Script server = shell.start("""
                KC_BOOTSTRAP_ADMIN_USERNAME=admin KC_BOOTSTRAP_ADMIN_PASSWORD=admin exec kc.sh start --optimized --cache local \\
                  --hostname %s --http-host 127.0.0.1 --https-port %d --http-enabled true --http-port %d \\
                  --https-certificate-file "$PWD/company-ca.pem" --https-certificate-key-file "$PWD/keycloak.key"
                """.formatted(keycloak, httpsPort, httpPort));
        server.awaitOutput("Listening on");
        Files.writeString(home.resolve("realm.json"), REALM);
        Files.writeString(home.resolve("registry-client.json"), guide.block("protocolMappers"));
        shell.run("""
                kcadm.sh config credentials --server %s --realm master --user admin --password admin
                kcadm.sh create realms -f realm.json
                """.formatted(keycloakAdmin) + guide.block("kcadm.sh"));
    }

    private static void startNode(List<Integer> ports) throws Exception {
        YAMLMapper yaml = new YAMLMapper();
        Path kubernetes = variable("KUBECONFIG").getParent();
        JsonNode config = yaml.readTree("""
                cluster:
                  id: prod
                  members: [{id: n1, grpc: "127.0.0.1:%d", http: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}]
                node: {id: n1, data-dir: "~/data"}
                tls: {mode: required, cert: "~/certs/n1/node.pem", key: "~/certs/n1/node.key", ca: "~/ca.pem"}
                audit: {file: "~/audit.jsonl"}
                auth:
                  mode: closed
                  operators: "~/operators"
                  jwt-issuers:
                    - name: k8s
                      issuer: https://kubernetes.default.svc.cluster.local
                      audience: registry
                      keys: %s/openid/v1/jwks
                      keys-ca: "%s/ca.crt"
                      keys-token-file: "~/node.token"
                """.formatted(
                        ports.get(0),
                        ports.get(1),
                        ports.get(2),
                        ports.get(3),
                        yaml.readTree(variable("KUBECONFIG").toFile())
                                .at("/clusters/0/cluster/server")
                                .asText(),
                        kubernetes)
                .replace("~", home.toString()));
        yaml.writeValue(
                home.resolve("node.yaml").toFile(),
                yaml.readerForUpdating(config).readValue(guide.block("realms/company")));
        shell.start("exec registry-node --config node.yaml");
        shell.run(asOperator + "registryctl cluster bootstrap\n" + guide.block("grant set")
                + """
                registryctl grant set jwt@k8s:%s --allow register:cart
                registryctl grant set jwt:%s --allow 'operate:*/*'
                registryctl register cart --id other-zone --zone eu-1a --ttl 1h
                """.formatted(CART, INTRUDER));
    }

    @AfterAll
    static void stop() throws Exception {
        if (chromium != null) {
            chromium.close();
        }
        if (shell != null) {
            shell.close();
        }
    }

    @AfterEach
    void logOut() throws Exception {
        chromium.closePages();
        shell.run("rm -rf state/service-registry/logins");
    }

    @Test
    void theAuditLogNamesThePersonAndTheWorkload() throws Exception {
        shell.run(atCluster + "registryctl register cart --id c1 --zone eu-1c --ttl 1h --token-file cart.token");

        Page page = signIn("ana");
        page.getByLabel("Drain zone eu-1c").click();
        submit(page);
        assertThat(page.getByLabel("Undrain zone eu-1c")).isVisible();
        assertThat(shell.run(asOperator + "registryctl discover cart")).contains("1 of 2 instances gets no calls");
        Chromium.saveScreenshots(page, "keycloak");

        Script commands = shell.start(guide.block("registryctl login"));
        confirmCode(commands, "ana");
        assertThat(commands.awaitExit(0))
                .contains("Signed in to the cluster prod", "Logged out of the cluster prod")
                .doesNotContain("warning");
        assertThat(shell.run(asOperator + "registryctl discover cart")).containsPattern("c1 +UP");

        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(changesBy("jwt@k8s:" + CART)).singleElement().asString().contains("c1");
            assertThat(changesBy("jwt:ana")).hasSize(2).allMatch(what -> what.contains("eu-1c"));
        });
        page.getByText("Sign out").click();
        page.getByText("single sign-on").click();
        assertThat(page.locator("#password")).isVisible();
    }

    @Test
    void aTokenWithTheNamesOfAnotherGroupOrIssuerIsDenied() throws Exception {
        assertThat(logIn("mallory", 0)).contains("jwt:/shop/platform", "jwt:/" + CART, "no grant");
        assertThat(shell.start(atCluster + "registryctl register cart --id m1").awaitExit(7))
                .contains("lacks REGISTER");

        assertThat(shell.start(atCluster + "registryctl undrain --zone eu-1a --token-file intruder.token")
                        .awaitExit(7))
                .contains("jwt@k8s:" + INTRUDER + " lacks");
    }

    @Test
    void concurrentProcessesRenewTheLoginAndLogoutRevokesIt() throws Exception {
        logIn("ana", 0);
        Path file = shell.loginFile();
        String first = shell.expireLogin();

        List<Script> commands = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            commands.add(shell.start(atCluster + "registryctl whoami --timeout 1m"));
        }
        for (Script command : commands) {
            assertThat(command.awaitExit(0)).contains("jwt:/platform").doesNotContain("renew");
        }
        assertThat(shell.expireLogin()).isNotEqualTo(first);

        String copy = Files.readString(file);
        shell.run(atCluster + "registryctl logout");
        Files.writeString(file, copy);
        assertThat(shell.start(atCluster + "registryctl whoami").awaitExit(7)).contains("has expired", "invalid_grant");
    }

    @ParameterizedTest
    @CsvSource({"browser, 200", "device, 300"})
    void aLoginOutlivesAKeyRotation(String flow, int priority) throws Exception {
        if (flow.equals("browser")) {
            Script login = shell.start(atCluster + ON_A_DESKTOP);
            Page page = chromium.open(login.awaitOutput(Pattern.quote(keycloak) + "\\S+(?=\n)"));
            enterPassword(page, "ana");
            assertThat(page.locator("body")).containsText("You can close this page");
            assertThat(login.awaitExit(0)).doesNotContain("warning");
        } else {
            logIn("ana", 0);
        }
        String oldKey = shell.expireLoginAndReadKeyId();

        shell.run("kcadm.sh create components -r company -s name=next -s providerId=rsa-generated"
                + " -s providerType=org.keycloak.keys.KeyProvider -s 'config.priority=[\"" + priority + "\"]'");

        assertThat(shell.run(atCluster + "registryctl whoami --timeout 1m")).contains("jwt:/platform");
        assertThat(shell.expireLoginAndReadKeyId()).isNotEqualTo(oldKey);
    }

    @Test
    void aDesktopUsesACodeIfTheClientLacksTheLoopbackRedirect() throws Exception {
        JsonNode client = JSON.readTree(guide.block("protocolMappers"));
        replaceClient(((ObjectNode) client.deepCopy()).set("redirectUris", JSON.valueToTree(List.of(ui + "/ui/"))));
        try {
            Script login = shell.start(atCluster + ON_A_DESKTOP);
            confirmCode(login, "ana");
            assertThat(login.awaitExit(0)).contains("does not accept the redirect URI", "Signed in");
        } finally {
            replaceClient(client);
        }
    }

    @Test
    void aFailedSignInNamesWhatToCorrect() throws Exception {
        assertThat(shell.start(atCluster + "registryctl login").awaitExit(4)).contains("--provider-ca");
        assertThat(logIn("nina", 7)).contains("claim groups", "auth.jwt-claim");
        assertThat(signIn("nina").getByRole(AriaRole.ALERT)).containsText("claim groups");

        // Without the mappers, Keycloak issues only an ID token for the audience, and that has no groups.
        ObjectNode client = (ObjectNode) JSON.readTree(guide.block("protocolMappers"));
        JsonNode mappers = client.remove("protocolMappers");
        replaceClient(client);
        try {
            String hint = "ID token was sent, because the access token has the aud [";
            assertThat(logIn("ana", 7)).contains("claim groups", hint);
            Page page = signIn("ana");
            assertThat(page.getByRole(AriaRole.ALERT)).containsText(hint);
            Chromium.saveScreenshots(page, "keycloak-without-mappers");
        } finally {
            replaceClient(client.set("protocolMappers", mappers));
        }
    }

    private static void replaceClient(JsonNode client) throws Exception {
        JSON.writeValue(
                home.resolve("import.json").toFile(),
                JSON.createObjectNode()
                        .put("ifResourceExists", "OVERWRITE")
                        .set("clients", JSON.createArrayNode().add(client)));
        shell.run("kcadm.sh create partialImport -r company -f import.json");
    }

    private static Page signIn(String user) {
        Page page = chromium.open(ui + "/ui/");
        page.getByText("single sign-on").click();
        enterPassword(page, user);
        return page;
    }

    private static String logIn(String user, int exitCode) throws Exception {
        Script login = shell.start(atCluster + "registryctl login --provider-ca company-ca.pem");
        confirmCode(login, user);
        return login.awaitExit(exitCode);
    }

    private static void confirmCode(Script login, String user) throws IOException {
        Page page = chromium.open(login.awaitOutput(Pattern.quote(keycloak) + "\\S+user_code=\\S+(?=\n)"));
        enterPassword(page, user);
        page.locator("[name=accept]").click();
        assertThat(page.locator("body")).containsText("Device Login Successful");
        page.close();
    }

    private static void enterPassword(Page page, String user) {
        page.locator("#username").fill(user);
        page.locator("#password").fill(user);
        page.locator("#kc-login").click();
    }

    /** Returns the accepted changes that the audit log attributes to a user. */
    private static List<String> changesBy(String user) throws IOException {
        List<String> changes = new ArrayList<>();
        for (String line : Files.readAllLines(home.resolve("audit.jsonl"))) {
            JsonNode entry = JSON.readTree(line);
            if (entry.path("user").asText().equals(user)
                    && entry.path("outcome").asText().equals("OK")) {
                changes.add(entry.get("what").asText());
            }
        }
        return changes;
    }

    private static String user(String name, String... groups) {
        return """
                {"username": "%1$s", "enabled": true, "firstName": "%1$s", "lastName": "Test", "email": "%1$s@example.com",
                 "credentials": [{"type": "password", "value": "%1$s"}], "realmRoles": ["default-roles-company"], "groups": %2$s}
                """.formatted(name, JSON.valueToTree(groups));
    }

    private static Path variable(String name) {
        return Path.of(Objects.requireNonNull(System.getenv(name), name + " is not set: run .ci/run sign-on"));
    }
}
