package io.serviceregistry.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.testkit.SmallDisks;
import io.serviceregistry.cli.testkit.StubIdentityProvider;
import io.serviceregistry.cli.testkit.StubIdentityProvider.Reply;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import io.serviceregistry.testkit.SmallDisk;
import io.serviceregistry.testkit.TcpProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests {@code login} and {@code logout} against three clusters of one node. They have the same id, CA and issuer, so each would accept the
 * others' tokens. The first enforces access control, and the others do not. The third does not listen at the address that it advertises.
 */
@Timeout(180)
class LoginClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String OPERATOR = " --token-file ~/admin.token";
    private static final String DISCOVERY = "/.well-known/openid-configuration";
    private static final String NOT_SENT = "the token was not sent, because the node belongs to another cluster";
    private static final List<Node> nodes = new ArrayList<>();

    @TempDir
    private static Path folder;

    private static StubIdentityProvider provider;
    private static String closed;
    private static String open;
    private static String advertised;
    private static InetSocketAddress remote;

    private final SkippingClock clock = new SkippingClock();
    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    private Path home;

    /** The real clock, which skips the polling intervals and can be set ahead. */
    private static final class SkippingClock implements CliClock {
        private final CliClock real = new SystemCliClock();
        private final List<Long> skippedSeconds = new CopyOnWriteArrayList<>();
        private volatile Duration ahead = Duration.ZERO;

        @Override
        public long monotonicNanos() {
            return real.monotonicNanos()
                    + Duration.ofSeconds(skippedSeconds.stream().reduce(0L, Long::sum))
                            .toNanos();
        }

        @Override
        public Instant now() {
            return real.now().plus(ahead);
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
            if (duration.toSeconds() >= 5) {
                skippedSeconds.add(duration.toSeconds());
            } else {
                real.sleep(duration);
            }
        }
    }

    @BeforeAll
    static void start() throws Exception {
        provider = new StubIdentityProvider();
        LoginClusterTest setup = new LoginClusterTest();
        setup.home = folder;
        setup.run(0, "certs init ~/certs --cluster prod n1=127.0.0.1");
        setup.run(0, "token new admin --out ~/admin.token --operators ~/operators");
        closed = startNode("closed", "127.0.0.1");
        open = startNode("open", "127.0.0.1");
        advertised = startNode("open", "127.0.0.2");
        remote = new InetSocketAddress("127.0.0.2", socketAddress(advertised).getPort());
        setup.useTheClosedCluster();
        try (TcpProxy tunnel = TcpProxy.to(remote)) {
            for (String address : List.of(closed, open, tunnel.hostAndPort())) {
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> setup.run(
                                0,
                                "grant set jwt:platform --allow discover,register:*/* --address " + address
                                        + OPERATOR));
            }
        }
    }

    private static String startNode(String mode, String bindHost) throws Exception {
        List<Integer> ports = FreePorts.find(3);
        String address = "127.0.0.1:" + ports.get(0);
        String yaml = """
                cluster:
                  id: prod
                  members: [{id: n1, grpc: "%s", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}]
                node: {id: n1, data-dir: "~/%s", bind-host: %s}
                stop: {drain: 100ms, leadership: 500ms}
                tls: {mode: required, cert: "~/certs/n1/node.pem", key: "~/certs/n1/node.key", ca: "~/certs/ca.pem"}
                auth: {mode: %s, operators: "~/operators", jwt-issuer: "%s", jwt-keys: "%s/keys", jwt-audience: registry, jwt-claim: groups}
                ui: {oidc-client-id: ui, oidc-cli-client-id: cli, oidc-parameters: ["resource=urn:a&b=c"]}
                """.formatted(
                        address,
                        ports.get(1),
                        ports.get(2),
                        "data" + nodes.size(),
                        bindHost,
                        mode,
                        provider.issuer(),
                        provider.issuer());
        nodes.add(
                Node.start(NodeConfigs.disposable(yaml.replace("~", folder.toString())), new RecordingFaultHandler()));
        return address;
    }

    @AfterAll
    static void stop() {
        nodes.forEach(Node::stop);
        provider.close();
    }

    @BeforeEach
    void useTheClosedCluster() {
        provider.reset();
        environment.put("SSH_CONNECTION", "192.0.2.1 50000 192.0.2.2 22");
        environment.put("REGISTRY_ADDRESSES", closed);
        environment.put("REGISTRY_CA", folder.resolve("certs/ca.pem").toString());
    }

    @Test
    void aLoginIdentifiesItsOwnerUntilTheLogout() throws IOException {
        assertThat(run(7, "services")).contains("registryctl login");

        assertThat(run(0, "login"))
                .contains("WXYZ-1234", provider.issuer() + "/activate", "Signed in to the cluster prod", "jwt:platform")
                .doesNotContain("eyJ", "secret-code", "warning");
        assertThat(provider.requests("/device"))
                .containsExactly(Map.of("client_id", "cli", "scope", "openid profile", "resource", "urn:a&b=c"));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(loginFile())))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(loginFile().getParent())))
                .isEqualTo("rwx------");
        run(0, "register cart --id c1");
        run(0, "status " + closed);
        assertThat(run(0, "whoami" + OPERATOR)).contains("operator:admin").doesNotContain("jwt:");
        assertThat(provider.refreshes()).isZero();

        assertThat(run(0, "logout --address " + open)).contains("not logged in to this cluster");
        assertThat(run(0, "logout -o json")).contains("{\"logins\":[{\"cluster\":\"prod\",\"revoked\":true}]}");
        assertThat(provider.sessions()).isZero();
        run(7, "services");
        assertThat(run(0, "logout")).contains("You are not logged in.");
    }

    @Test
    void onADesktopTheBrowserSignsInWithPkce() throws Exception {
        RunningCommand login = startOnDesktop("login");
        String page = awaitOpenedPage();
        String redirect = provider.requests("/authorize").get(0).get("redirect_uri");

        assertThat(visit(redirect + "?code=planted&state=guessed")).isEqualTo(400);
        assertThat(visit(page)).isEqualTo(200);
        assertThat(login.awaitExit()).as(login.printed().err()).isZero();
        assertThat(run(0, "whoami")).contains("jwt:platform");
        assertThat(provider.requests("/device")).isEmpty();
        assertThat(provider.requests("/token")).hasSize(1);
        Map<String, String> grant = provider.requests("/token").get(0);
        assertThat(grant).containsEntry("code", "secret-code").containsEntry("redirect_uri", redirect);
        byte[] digest = MessageDigest.getInstance("SHA-256")
                .digest(grant.get("code_verifier").getBytes(UTF_8));
        assertThat(provider.requests("/authorize").get(1))
                .containsEntry(
                        "code_challenge",
                        Base64.getUrlEncoder().withoutPadding().encodeToString(digest))
                .containsAllEntriesOf(
                        Map.of("tenant", "t", "client_id", "cli", "scope", "openid profile", "resource", "urn:a&b=c"));
        assertThat(redirect).matches("http://127.0.0.1:[0-9]+/callback");
        assertThatIOException().isThrownBy(() -> visit(redirect));
    }

    @Test
    void aDesktopUsesACodeIfTheRedirectIsNotRegisteredOrNoBrowserStarts() throws Exception {
        provider.reply("/authorize", new Reply(400, "<html>"), new Reply(303, "/local?redirect_uri=same"));
        provider.reply("/local", new Reply(400, "<html>"));
        for (String command : List.of("login", "login", "login --flow device")) {
            RunningCommand login = startOnDesktop(command);
            assertThat(login.awaitExit()).isZero();
            assertThat(login.printed().err()).contains("WXYZ-1234");
        }
        assertThat(provider.requests("/authorize")).hasSize(2);

        environment.put("SSH_TTY", "/dev/pts/0");
        assertThat(run(0, "login")).contains("WXYZ-1234");
        assertThat(home.resolve("browser.url")).doesNotExist();
        environment.remove("SSH_TTY");
        environment.put("BROWSER", home.resolve("missing").toString());
        assertThat(run(0, "login")).contains("WXYZ-1234");
    }

    @ParameterizedTest
    @CsvSource({"http://127.0.0.1:7250/callback?state=s&error=unauthorized_client", "/error-page?error=invalid_request"
    })
    void aDesktopUsesACodeIfTheProviderRejectsTheBrowserFlowWithARedirect(String location) throws Exception {
        provider.reply("/authorize", new Reply(303, location));

        RunningCommand login = startOnDesktop("login");

        assertThat(login.awaitExit()).isZero();
        assertThat(login.printed().err()).contains("Using a code", "WXYZ-1234");
        assertThat(home.resolve("browser.url")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            error=access_denied                   | not assigned to the client cli
            error=unauthorized_client             | allows the authorization code flow
            code=secret-code&iss=https://other    | the response is from https://other
            session_state=1                       | has no code
            """)
    void aFailedSignInInTheBrowserNamesItsCause(String query, String message) throws Exception {
        // The next page of a provider fails without a browser's cookies, which says nothing about the redirect URI.
        provider.reply("/authorize", new Reply(303, "/needs-cookies"));
        RunningCommand login = startOnDesktop("login");
        awaitOpenedPage();
        Map<String, String> request = provider.requests("/authorize").get(0);

        visit(request.get("redirect_uri") + "?state=" + request.get("state") + '&' + query);

        assertThat(login.awaitExit()).isEqualTo(7);
        assertThat(login.printed().err()).contains(message);
        assertThat(provider.requests("/token")).isEmpty();
    }

    @Test
    void twoBrowserSignInsWaitSideBySideForTenMinutes() {
        List<RunningCommand> logins = List.of(start("login --flow browser"), start("login --flow browser"));
        await().atMost(TIMEOUT)
                .until(() ->
                        logins.stream().allMatch(login -> login.printed().err().contains("--flow device")));

        for (RunningCommand login : logins) {
            await().atMost(TIMEOUT).untilAsserted(() -> {
                clock.skippedSeconds.add(600L);
                assertThat(login.printed().err()).contains("not completed within 10 minutes");
            });
            assertThat(login.awaitExit()).isEqualTo(7);
        }
    }

    @Test
    void aLogoutAfterTheEndOfTheSessionGivesNoWarning() {
        run(0, "login");
        provider.reply("/revoke", new Reply(200, "{\"error\": \"invalid_token\"}"));

        assertThat(run(0, "logout")).contains("Logged out").doesNotContain("warning");
    }

    @Test
    void noOtherClusterReceivesTheLogin() throws Exception {
        run(0, "login");
        Files.copy(folder.resolve("certs/ca.pem"), home.resolve("other.pem"));

        assertThat(run(0, "whoami --address " + open)).contains("anonymous");
        assertThat(run(0, "whoami --address " + closed + ',' + open)).contains("anonymous", "not using your login");
        assertThat(run(0, "whoami --ca " + home.resolve("other.pem"))).contains("anonymous", "not using your login");
        assertThat(run(0, "xds bootstrap --client go")).doesNotContain("eyJ");
    }

    @Test
    void aTunnelToAnotherClusterDoesNotReceiveTheLogin() throws Exception {
        try (TcpProxy tunnel = TcpProxy.to(socketAddress(closed))) {
            environment.put("REGISTRY_ADDRESSES", tunnel.hostAndPort());
            run(0, "login");
            assertThat(run(0, "whoami")).contains("jwt:platform");

            tunnel.retarget(socketAddress(open));
            assertThat(run(0, "whoami")).contains("anonymous", "another cluster responds");
        }
        assertThat(run(0, "whoami --address " + closed))
                .as("a member's own address")
                .contains("jwt:platform");
    }

    /** The load balancer stands for any address whose later connections reach another cluster. */
    @Test
    void aLaterConnectionToAnotherClusterDoesNotReceiveTheLogin() {
        AtomicInteger untilSwitch = new AtomicInteger(Integer.MAX_VALUE);
        try (TcpProxy balancer =
                TcpProxy.balancing(() -> socketAddress(untilSwitch.getAndDecrement() > 0 ? closed : open))) {
            environment.put("REGISTRY_ADDRESSES", balancer.hostAndPort());
            run(0, "login");

            untilSwitch.set(1);
            assertThat(run(4, "register misrouted --id m1")).contains(NOT_SENT);
        }
        assertThat(run(0, "services --address " + open)).doesNotContain("misrouted");
    }

    @Test
    void aWatchThatReconnectsToAnotherClusterDoesNotSendTheLogin() {
        run(0, "register parcel --id ours" + OPERATOR);
        run(0, "register parcel --id theirs --address " + open);
        try (TcpProxy tunnel = TcpProxy.to(socketAddress(closed))) {
            environment.put("REGISTRY_ADDRESSES", tunnel.hostAndPort());
            provider.lifetimeSeconds(6);
            run(0, "login");
            RunningCommand watch = start("watch parcel");
            await().atMost(TIMEOUT).until(() -> watch.printed().out().contains("ours"));

            tunnel.retarget(socketAddress(open));
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(watch.printed().err()).contains(NOT_SENT));
            tunnel.retarget(socketAddress(closed));
            run(0, "register parcel --id later" + OPERATOR);
            await().atMost(TIMEOUT).until(() -> watch.printed().out().contains("later"));

            provider.endSessions();
            assertThat(watch.awaitExit()).isEqualTo(7);
            assertThat(watch.printed().out()).doesNotContain("theirs");
        }
    }

    @Test
    void anAdvertisedAddressOfAnotherClusterDoesNotReceiveTheLogin() throws Exception {
        try (TcpProxy tunnel = TcpProxy.to(remote);
                TcpProxy other = new TcpProxy(socketAddress(advertised), socketAddress(open))) {
            environment.put("REGISTRY_ADDRESSES", tunnel.hostAndPort());
            run(0, "login");

            assertThat(run(1, "cluster status")).contains(advertised, NOT_SENT);
            assertThat(run(4, "status " + other.hostAndPort() + ' ' + tunnel.hostAndPort()))
                    .contains("leader")
                    .containsPattern(advertised + ": .*" + NOT_SENT);
        }
    }

    @Test
    void aLogoutKeepsTheLoginOfAnotherClusterThatAdvertisesTheAddress() {
        try (TcpProxy tunnel = TcpProxy.to(remote)) {
            String viaTunnel = " --address " + tunnel.hostAndPort();
            environment.put("REGISTRY_ADDRESSES", advertised);
            try (TcpProxy other = new TcpProxy(socketAddress(advertised), socketAddress(open))) {
                run(0, "login");
                run(0, "login" + viaTunnel);

                assertThat(run(0, "logout")).containsOnlyOnce("Logged out");
                assertThat(run(0, "logout")).contains("not logged in to this cluster");
                assertThat(run(0, "whoami" + viaTunnel)).contains("jwt:platform");
                run(0, "login");
            }
            assertThat(run(4, "logout")).contains("several clusters", "--all");
            assertThat(run(0, "whoami" + viaTunnel)).contains("jwt:platform");
        }
    }

    @Test
    void statusAndLogoutWorkIfNoNodeResponds() {
        try (TcpProxy tunnel = TcpProxy.to(socketAddress(closed))) {
            environment.put("REGISTRY_ADDRESSES", tunnel.hostAndPort());
            run(0, "login");
        }
        String withoutLogin = run(4, "status" + OPERATOR);

        assertThat(run(4, "status")).isEqualTo(withoutLogin).contains("nothing is listening");
        provider.endSessions();
        clock.ahead = Duration.ofMinutes(11);
        assertThat(run(4, "status")).contains(withoutLogin.lines().toList()).contains("has expired");
        assertThat(run(0, "logout")).contains("Logged out");
    }

    @Test
    void theHomeOfANamespaceDoesNotReceiveTheLogin() {
        run(0, "login");
        run(
                0,
                "federation connect west --no-check --no-namespaces --remote-ca ~/certs/ca.pem --remote-address " + open
                        + " --home far" + OPERATOR);

        assertThat(run(1, "register cart --id c1 -n far")).contains("only for this cluster", open, "registryctl login");
        assertThat(run(0, "services -n far --address " + open)).doesNotContain("cart");
    }

    @Test
    void theAgentDoesNotUseTheLogin() throws IOException {
        run(0, "login");
        Path config = Files.writeString(home.resolve("agent.yaml"), "services: [{service: lent, id: l1}]");

        try (RunningCommand agent = start("agent --config " + config)) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(agent.printed().err()).contains("anonymous lacks"));
        }
    }

    @Test
    void concurrentCommandsShareOneRenewal() {
        run(0, "login");
        clock.ahead = Duration.ofMinutes(11);

        List<RunningCommand> commands =
                Stream.generate(() -> start("services")).limit(4).toList();

        assertThat(commands)
                .allSatisfy(command -> assertThat(command.awaitExit())
                        .as(command.printed().err())
                        .isZero());
        assertThat(provider.refreshes()).isEqualTo(1);
        clock.ahead = Duration.ofMinutes(22);
        run(0, "services");
        assertThat(provider.refreshes()).isEqualTo(2);
    }

    @Test
    @LongForm
    void aWatchOutlivesItsFirstTokenAndEndsWithTheSession() {
        provider.lifetimeSeconds(6);
        run(0, "login");
        RunningCommand watch = start("watch stock");

        await().atMost(TIMEOUT).until(() -> provider.refreshes() >= 3);
        run(0, "register stock --id late" + OPERATOR);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(watch.printed().out()).contains("late"));
        assertThat(watch.printed().err()).isEmpty();

        provider.endSessions();
        assertThat(watch.awaitExit()).isEqualTo(7);
        assertThat(watch.printed().err()).contains("cannot be renewed", "invalid_grant", "registryctl login");
    }

    @Test
    void anOutageOfTheProviderEndsNoLogin() {
        run(0, "login");
        provider.reply("/token", new Reply(503, "<html>"), new Reply(200, "<html>"));

        clock.ahead = Duration.ofMinutes(6);
        assertThat(run(0, "services")).contains("cannot be renewed", "status 503");
        clock.ahead = Duration.ofMinutes(11);
        assertThat(run(4, "services")).contains("cannot renew your login to prod");
        assertThat(run(0, "services")).doesNotContain("renew");

        provider.reply("/revoke", new Reply(503, ""));
        assertThat(run(0, "logout --all")).contains("deleted, but not revoked");
        run(7, "services");
    }

    @Test
    void aFullDiskEndsNoLogin() {
        try (SmallDisk disk = SmallDisks.mountOrSkip(home.resolve("service-registry"))) {
            run(0, "login");
            disk.fill();
            clock.ahead = Duration.ofMinutes(6);
            assertThat(run(0, "services")).contains("cannot update");
            assertThat(provider.refreshes()).isZero();

            disk.empty();
            assertThat(run(0, "services")).doesNotContain("renew");
            assertThat(provider.refreshes()).isOne();
        }
    }

    @Test
    void anExpiredLoginNamesItsCause() {
        run(0, "login");
        provider.endSessions();
        clock.ahead = Duration.ofMinutes(11);
        assertThat(run(7, "services")).contains("has expired", "invalid_grant", "run 'registryctl login'");

        provider.issueNoRefreshTokens();
        assertThat(run(0, "login")).contains("offline_access in ui.oidc-scopes");
        run(0, "services");
        clock.ahead = Duration.ofMinutes(22);
        assertThat(run(7, "services")).contains("has expired", "offline_access");
    }

    @ParameterizedTest
    @CsvSource({"invalid_request, 7", "interaction_required, 7", "temporarily_unavailable, 4"})
    void aRejectedRenewalEndsTheLoginOnceItsTokenHasExpired(String error, int exitCode) {
        run(0, "login");
        provider.reply("/token", Reply.error(error), Reply.error(error));

        clock.ahead = Duration.ofMinutes(6);
        assertThat(run(0, "services")).contains("cannot be renewed", error);
        clock.ahead = Duration.ofMinutes(11);
        assertThat(run(exitCode, "services"))
                .contains(error, exitCode == 7 ? "run 'registryctl login'" : "cannot renew");
    }

    @Test
    void aRenewalNamesItsScopesUnlessTheProviderHasGrantedFewer() {
        run(0, "login");
        provider.requests("/token").clear();
        provider.reply("/token", Reply.error("invalid_scope"));

        clock.ahead = Duration.ofMinutes(11);
        assertThat(run(0, "services")).doesNotContain("renew");
        assertThat(provider.requests("/token"))
                .extracting(form -> form.get("scope"))
                .containsExactly("openid profile", null);
    }

    @Test
    void aDamagedFileIsReportedWithoutItsContent() throws IOException {
        run(0, "login");
        Files.writeString(loginFile(), "{\"refresh_token\": s3cret");

        assertThat(run(7, "services"))
                .contains(loginFile().toString(), "damaged")
                .doesNotContain("s3cret");
        run(0, "logout --all");
        assertThat(run(7, "services")).doesNotContain("damaged");
    }

    @Test
    void pollsAtThePaceOfTheProviderUntilTheCodeExpires() {
        Reply pending = Reply.error("authorization_pending");
        provider.reply("/token", pending, Reply.error("slow_down"), pending, new Reply(502, ""));
        run(0, "login");
        assertThat(clock.skippedSeconds).containsExactly(5L, 5L, 10L, 10L, 15L);

        provider.reply("/token", Collections.nCopies(12, pending).toArray(Reply[]::new));
        assertThat(run(7, "login")).contains("not confirmed in time");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /device                           | 401 | {"error": "invalid_client"}             | ui.oidc-cli-client-id
            /device                           | 400 | {"error": "unauthorized_client"}        | cli must be a public client
            /device                           | 400 | {"error": "invalid_scope"}              | ui.oidc-scopes
            /device                           | 400 | {"error": "invalid_target"}             | ui.oidc-parameters
            /device                           | 200 | <html>                                  | sent no code
            /device                           | 302 | moved                                   | status 302
            /token                            | 403 | {"error": "access_denied"}              | not assigned to the client cli
            /token                            | 400 | {"error": "a\\u001b[2Jb"}               | responded with a\\
            /.well-known/openid-configuration | 404 | {"error": "Realm does not exist"}       | check auth.jwt-issuer
            /.well-known/openid-configuration | 200 | {"issuer": "https://other.test"}        | names the issuer https://other.test
            /.well-known/openid-configuration | 200 | {"issuer": "ISSUER"}                    | has no device_authorization_endpoint
            /.well-known/openid-configuration | 200 | {"issuer": "ISSUER", "device_authorization_endpoint": "ftp://127.0.0.1/"} | expected: an https URL
            """)
    void aRejectedSignInNamesTheSetting(String path, int status, String body, String message) {
        provider.reply(path, new Reply(status, body.replace("ISSUER", provider.issuer())));

        assertThat(run(7, "login")).contains(message).doesNotContain("\u001b");
        assertThat(home).isEmptyDirectory();
    }

    @Test
    void anOversizedResponseIsRejected() {
        provider.reply(DISCOVERY, new Reply(200, " ".repeat(2 << 20)));

        assertThat(run(4, "login")).contains("more than 1048576 bytes");
    }

    @Test
    void anUnusableTokenNamesTheClaim() {
        provider.issue(Map.of("aud", "account", "groups", "platform"), Map.of("aud", "cli"));
        assertThat(run(7, "login"))
                .contains(
                        "auth.jwt-audience",
                        "the access token has the aud [account]",
                        "the ID token has the aud [cli]");

        provider.issue(Map.of("aud", "account", "groups", "platform"), Map.of("aud", "registry"));
        for (String address : List.of(closed, open)) {
            assertThat(run(7, "login --address " + address))
                    .contains("claim groups", "the ID token was sent, because the access token has the aud [account]");
        }
        assertThat(home).isEmptyDirectory();
    }

    @Test
    void aTokenOfAnotherIssuerNamesTheIssuerSetting() {
        Map<String, Object> claims = Map.of("iss", provider.issuer() + '/', "aud", "registry", "groups", "platform");
        provider.issue(claims, claims);

        assertThat(run(7, "login"))
                .contains("the nodes expect " + provider.issuer() + " (auth.jwt-issuer")
                .doesNotContain("audience");
    }

    @Test
    void aTokenThatExceedsTheLimitOfHeadersIsReportedAsTooLarge() {
        provider.issue(Map.of("aud", "registry", "groups", List.of("platform", "x".repeat(32 << 10))), Map.of());

        assertThat(run(7, "login")).contains("the token is too large", "31 KiB");
    }

    @Test
    void separatesGroupsWithCommas() {
        provider.issue(Map.of("aud", "registry", "groups", List.of("Domain Users", "platform")), Map.of());
        run(0, "login");

        assertThat(run(0, "whoami")).contains("jwt:Domain Users, jwt:platform");
    }

    @Test
    void usesTheIdTokenIfTheAccessTokenIsOpaque() {
        provider.issue(Map.of(), Map.of("aud", "registry", "groups", "platform"));

        run(0, "login");
        clock.ahead = Duration.ofMinutes(11);
        run(0, "services");
    }

    @Test
    void warnsIfTheLoginWillHaveNoEffect() {
        provider.issue(Map.of("aud", "registry", "groups", "sales"), Map.of());
        environment.put("REGISTRY_TOKEN_FILE", folder.resolve("admin.token").toString());

        assertThat(run(0, "login")).contains("jwt:sales", "no grant gives you", "while REGISTRY_TOKEN_FILE is set");
    }

    private static InetSocketAddress socketAddress(String address) {
        return new InetSocketAddress("127.0.0.1", Integer.parseInt(address.substring(address.indexOf(':') + 1)));
    }

    private Path loginFile() throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("service-registry/logins"))) {
            return files.filter(file -> file.toString().endsWith(".json"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Starts a command with a browser that only saves its URL. */
    private RunningCommand startOnDesktop(String command) throws IOException {
        Path browser = Files.writeString(
                home.resolve("browser"), "#!/bin/sh\necho \"$1\" >\"$0.new\" && mv \"$0.new\" \"$0.url\"\n");
        Files.setPosixFilePermissions(browser, PosixFilePermissions.fromString("rwx------"));
        environment.remove("SSH_CONNECTION");
        environment.put("BROWSER", browser.toString());
        return start(command);
    }

    private String awaitOpenedPage() throws IOException {
        Path url = home.resolve("browser.url");
        await().atMost(TIMEOUT).until(() -> Files.exists(url));
        return Files.readString(url).strip();
    }

    private static int visit(String url) throws IOException, InterruptedException {
        return HttpClient.newBuilder()
                .followRedirects(HttpClient.Redirect.NORMAL)
                .build()
                .send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.discarding())
                .statusCode();
    }

    private RunningCommand start(String command) {
        environment.put("XDG_STATE_HOME", home.toString());
        return new RunningCommand(
                environment,
                clock,
                Stream.of(command.split(" "))
                        .map(word -> word.replace("~", folder.toString()))
                        .toList());
    }

    /** Returns both standard output and standard error. */
    private String run(int exitCode, String command) {
        RunningCommand running = start(command);
        int actual = running.awaitExit();
        String printed = running.printed().out() + running.printed().err();
        assertThat(actual).as("%s: %s", command, printed).isEqualTo(exitCode);
        return printed;
    }
}
