package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.exactly;
import static io.serviceregistry.node.boot.UiLocators.follow;
import static io.serviceregistry.node.boot.UiLocators.load;
import static io.serviceregistry.node.boot.UiLocators.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.serviceregistry.testkit.TcpProxy;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the web UI of three nodes and a read replica whose links to each other are cut, while the browser still reaches them. A proxy listens
 * at each advertised address of a voter.
 */
@Tag("browser")
class PartitionInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String BIND_HOST = "127.0.0.2";
    private static final String LOAD_BALANCER = "http://registry.test";
    private static final String NO_TTL = "\"lease\": {\"no_ttl\": true}";

    @TempDir
    private static Path directory;

    private static InProcessCluster nodes;
    private static ClusterHttpClient http;
    private static Chromium chromium;
    private static TcpProxy balancer;
    private static final List<TcpProxy> peerLinks = new ArrayList<>();
    private static final List<TcpProxy> clientLinks = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        nodes = InProcessCluster.stopped(
                3,
                directory,
                "  bind-host: %s\n%sui: {origins: [%s]}"
                        .formatted(BIND_HOST, InProcessCluster.QUICK_STOP, LOAD_BALANCER));
        for (String id : nodes.ids()) {
            var member = nodes.addMemberRequest(id);
            Stream.of(member.getPeerAddress(), member.getRaftAddress())
                    .map(PartitionInABrowser::proxyAt)
                    .forEach(peerLinks::add);
            Stream.of(member.getGrpcAddress(), member.getHttpAddress())
                    .map(PartitionInABrowser::proxyAt)
                    .forEach(clientLinks::add);
        }
        nodes.ids().forEach(nodes::startAsync);
        http = new ClusterHttpClient(nodes);
        balancer = TcpProxy.to(httpAddress("n1"));
        chromium = new Chromium(balancer.hostAndPort());
        awaitReady();
        nodes.startReplica("r1");
    }

    @AfterAll
    static void stop() throws Exception {
        chromium.close();
        nodes.close();
        balancer.close();
        Stream.concat(peerLinks.stream(), clientLinks.stream()).forEach(TcpProxy::close);
    }

    @AfterEach
    void healAndAssertNoScriptErrors() {
        peerLinks.forEach(TcpProxy::heal);
        chromium.closePages();
        awaitReady();
        assertThat(chromium.errors()).allMatch(error -> error.startsWith("Failed to load resource"));
    }

    @Test
    void agesStayTrueDuringAndAfterAPartition() throws Exception {
        register("default", "ledger", "l1", "\"checks\": [{\"name\": \"db\", \"status\": \"passing\"}], " + NO_TTL);
        http.ok(
                "PATCH",
                "n1",
                "/v1/namespaces/default/services/ledger/instances/l1/checks/db",
                "{\"status\": \"critical\"}");
        long failedNanos = System.nanoTime();
        Page page = chromium.open(nodes.http("n1") + "/ui/#/services/default/ledger/l1");
        assertThat(row(page, "db")).containsText("CRITICAL");

        peerLinks.forEach(TcpProxy::cut);
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("No majority");
        assertThat(page.locator(".alarm .age")).containsText(Pattern.compile("is ([1-5][0-9]s|[0-9]+m.*) old"));
        assertAgesSince(page, failedNanos, 3);
        page.navigate(nodes.http("n1") + "/ui/#/services/default");
        page.reload();
        assertAgesSince(page, failedNanos, 1);

        peerLinks.forEach(TcpProxy::heal);
        awaitReady();
        load(page, "#/services/default/ledger/l1");
        assertAgesSince(page, failedNanos, 3);
        assertThat(page.locator(".ago:has-text('≥')")).hasCount(0);
        assertThat(row(page, "db").locator(".ago"))
                .hasAttribute(
                        "title",
                        page.getByLabel("History", exactly())
                                .locator("td")
                                .first()
                                .textContent());
        follow(page, "ledger");
        assertAgesSince(page, failedNanos, 1);
    }

    @Test
    void aPageBehindALoadBalancerMovesToAReplicaWritesThereAndReportsAPartition() throws Exception {
        register("shop", "mail", "m1", NO_TTL);
        register("shop", "mail", "m2", NO_TTL);
        Page page = chromium.open(LOAD_BALANCER + "/ui/#/services/shop/mail");
        assertThat(page.locator(".connection")).containsText("Live from n1");

        balancer.retarget(httpAddress("r1"));
        page.reload();
        assertThat(page.locator(".connection")).containsText("Live from replica:r1");
        page.getByLabel("Drain m1", exactly()).click();
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("Applies to 1 registered instance");
        UiLocators.submit(page);
        assertThat(row(page, "m1")).containsText("DRAINING");
        for (String route : UiLocators.allRoutes(page, "shop", "mail", "m1", "10.0.0.1")) {
            load(page, route);
            assertThat(page.locator("main").textContent()).as(route).doesNotContain("Failed to load");
        }

        load(page, "#/services/shop/mail");
        peerLinks.forEach(TcpProxy::cut);
        assertThat(page.locator("main")).containsText(Pattern.compile("The data shown is .* old"));
        assertThat(page.locator(".connection")).not().containsText("Live");
        assertThat(row(page, "m2")).isVisible();

        peerLinks.forEach(TcpProxy::heal);
        awaitReady();
        balancer.retarget(httpAddress("n2"));
        register("shop", "mail", "m3", NO_TTL);
        assertThat(row(page, "m3")).isVisible();
        assertThat(page.locator(".connection")).containsText("Live from n2");
    }

    /** The page is rendered once a second, and rounds down. An age that has paused never catches up. */
    private static void assertAgesSince(Page page, long sinceNanos, int count) {
        Locator ages = page.locator("main .ago");
        assertThat(ages).hasCount(count);
        await().pollInSameThread().atMost(TIMEOUT).untilAsserted(() -> {
            Duration atLeast = Duration.ofNanos(System.nanoTime() - sinceNanos).minusSeconds(3);
            assertThat(ages.allTextContents())
                    .allSatisfy(text -> assertThat(Duration.parse("PT" + text.replaceAll("ago|[≥ ]", "")))
                            .isGreaterThan(atLeast));
        });
    }

    private static void awaitReady() {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> nodes.ids().stream()
                        .allMatch(id -> nodes.isRunning(id) && nodes.status(id).getReady()));
    }

    private static TcpProxy proxyAt(String address) {
        int port = URI.create("//" + address).getPort();
        return new TcpProxy(new InetSocketAddress("127.0.0.1", port), new InetSocketAddress(BIND_HOST, port));
    }

    private static InetSocketAddress httpAddress(String id) {
        return new InetSocketAddress(BIND_HOST, URI.create(nodes.http(id)).getPort());
    }

    private static void register(String namespace, String service, String id, String more) throws Exception {
        http.ok("POST", "n1", "/v1/namespaces/%s/services/%s/instances".formatted(namespace, service), """
                {"instance": {"key": {"instance_id": "%s"}, %s}}""".formatted(
                        id, more));
    }
}
