package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.nimbusds.jose.jwk.JWKSet;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.WorkstationShell.Script;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the Dex section of the guide to single sign-on, on a node with TLS. Dex replaces its signing key every minute. The lane
 * {@code sign-on} provides {@code DEX_HOME}.
 */
@Tag("sign-on")
class DexSignOnInABrowser {
    @TempDir
    private static Path home;

    private static WorkstationShell shell;
    private static Chromium chromium;
    private static String dex;
    private static String ui;
    private static String atCluster;

    @BeforeAll
    static void start() throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(60_000);
        List<Integer> ports = FreePorts.find(5);
        dex = "https://localhost:" + ports.get(4);
        ui = "https://127.0.0.1:" + ports.get(1);
        atCluster = "export REGISTRY_ADDRESSES=127.0.0.1:" + ports.get(0) + " REGISTRY_CA=certs/ca.pem\n";
        SignOnGuide guide = new SignOnGuide(Map.of(
                "https://dex.example.com",
                dex,
                "https://registry.example.com",
                ui,
                "/etc/service-registry",
                home.toString()));
        String programs = Objects.requireNonNull(System.getenv("DEX_HOME"), "DEX_HOME is not set: run .ci/run sign-on");
        shell = new WorkstationShell(home, Path.of("target/sign-on-dex"), Path.of(programs, "bin"));
        shell.run("""
                registryctl certs init certs --cluster prod n1=127.0.0.1
                registryctl token new admin --out admin.token --operators operators
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=dex -addext subjectAltName=DNS:localhost \\
                  -keyout dex.key -out company-ca.pem
                """);
        // The hash is that of "password".
        writeYaml("dex.yaml", guide.block("staticClients"), """
                issuer: %s
                storage: {type: memory}
                web: {https: "127.0.0.1:%d", tlsCert: company-ca.pem, tlsKey: dex.key}
                oauth2: {skipApprovalScreen: true}
                expiry: {signingKeys: 45s}
                enablePasswordDB: true
                staticPasswords:
                  - {email: ana@example.com, username: ana, userID: "1", groups: [platform],
                     hash: "$2a$10$2b2cU8CPhOTaGrs1HRQuAueS7JTT5ZHsHSzYiFPm1leZck7Mc8T4W"}
                """.formatted(dex, ports.get(4)));
        shell.start("exec dex serve dex.yaml").awaitOutput("listening on");
        writeYaml("node.yaml", guide.block("dex.example.com/keys"), """
                cluster:
                  id: prod
                  members: [{id: n1, grpc: "127.0.0.1:%d", http: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}]
                node: {id: n1, data-dir: "~/data"}
                tls: {mode: required, cert: "~/certs/n1/node.pem", key: "~/certs/n1/node.key", ca: "~/certs/ca.pem"}
                auth: {mode: closed, operators: "~/operators"}
                """.formatted(
                        ports.get(0), ports.get(1), ports.get(2), ports.get(3))
                .replace("~", home.toString()));
        shell.start("exec registry-node --config node.yaml");
        shell.run(atCluster + """
                export REGISTRY_TOKEN_FILE=admin.token
                registryctl cluster bootstrap
                registryctl grant set jwt:platform --allow 'discover,operate:*/*'
                """);
        chromium = new Chromium(List.of("--ignore-certificate-errors"));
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

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLoginOutlivesASignInToTheWebUiAndAKeyRotation(boolean onADesktop) throws Exception {
        assertThat(logIn(onADesktop))
                .contains("jwt:platform", "ana@example.com")
                .doesNotContain("warning");
        String oldKey = shell.expireLoginAndReadKeyId();

        Page page = chromium.open(ui + "/ui/");
        page.getByText("single sign-on").click();
        enterPassword(page);
        assertThat(page.getByText("Sign out")).isVisible();
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(signingKeyId()).isNotEqualTo(oldKey));

        assertThat(shell.run(atCluster + "registryctl whoami --timeout 1m")).contains("jwt:platform");
        assertThat(shell.expireLoginAndReadKeyId()).isNotEqualTo(oldKey);
    }

    @Test
    void aLoginThatDexHasReplacedAsksForANewOne() throws Exception {
        logIn(true);
        shell.run("mv state/service-registry/logins first");
        logIn(true);
        shell.run(atCluster
                + "registryctl logout\nrm -r state/service-registry/logins\nmv first state/service-registry/logins");
        shell.expireLogin();

        assertThat(shell.start(atCluster + "registryctl whoami").awaitExit(7))
                .contains("has expired", "invalid_request", "registryctl login --provider-ca");
    }

    private static String logIn(boolean onADesktop) throws Exception {
        Script login = shell.start(atCluster + (onADesktop ? "BROWSER=true " : "")
                + "registryctl login --provider-ca company-ca.pem --timeout 1m");
        Page page = chromium.open(login.awaitOutput(Pattern.quote(dex) + "\\S+(?=\n)"));
        if (!onADesktop) {
            page.locator("[type=submit]").click();
        }
        enterPassword(page);
        assertThat(page.locator("body")).containsText(onADesktop ? "You can close this page" : "Login Successful");
        page.close();
        return login.awaitExit(0);
    }

    private static void enterPassword(Page page) {
        page.locator("#login").fill("ana@example.com");
        page.locator("#password").fill("password");
        page.locator("#submit-login").click();
    }

    /** Dex lists its current key first. */
    private static String signingKeyId() throws Exception {
        return JWKSet.parse(shell.run("curl -fsS --noproxy '*' --cacert company-ca.pem " + dex + "/keys"))
                .getKeys()
                .get(0)
                .getKeyID();
    }

    private static void writeYaml(String file, String printed, String rest) throws IOException {
        YAMLMapper yaml = new YAMLMapper();
        yaml.writeValue(
                home.resolve(file).toFile(),
                yaml.readerForUpdating(yaml.readTree(rest)).readValue(printed));
    }
}
