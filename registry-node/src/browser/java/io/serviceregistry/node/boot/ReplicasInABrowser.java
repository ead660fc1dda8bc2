package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.serviceregistry.node.boot.UiLocators.follow;
import static io.serviceregistry.node.boot.UiLocators.row;
import static io.serviceregistry.node.boot.UiLocators.tile;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the list of read replicas, and the pages that a replica serves, in a real browser. */
@Tag("browser")
class ReplicasInABrowser {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void aReplicaServesThePagesAndShowsTheFailureOfAnother(@TempDir Path directory) {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
        try (NodeProcesses nodes = NodeProcesses.planned(1, directory, NodeEnvironment.LOOPBACK);
                Chromium chromium = new Chromium()) {
            nodes.withHttp(1).withSettings(id -> "replicas: {min-ready: 2}\n").startAndAwait();
            await().atMost(TIMEOUT)
                    .until(() -> NodeProcesses.accepts(
                            nodes.member("n1").host(), nodes.member("n1").httpPort()));
            Page page = chromium.open("http://" + nodes.member("n1").http() + "/ui/#/cluster");
            assertThat(page.locator("main")).containsText("0 of 0 ready, 2 required");

            // One at a time: JVMs that start together share the processors with each other and with the browser.
            nodes.start(nodes.addReplica());
            assertThat(page.locator("main")).containsText("1 of 1 ready, 2 required");
            nodes.start(nodes.addReplica());
            assertThat(page.locator("main")).containsText("2 of 2 ready");
            assertThat(page.locator(".notice.bad")).hasCount(0);
            assertThat(chromium.errors()).allMatch(error -> error.startsWith("Failed to load resource"));

            page.navigate("http://" + nodes.member("r1").http() + "/ui/#/cluster");
            assertThat(tile(page, "Leader")).containsText("n1");
            assertThat(row(page, "replica:r1")).containsText("this node");
            assertThat(row(page, "replica:r1").locator("[data-label=Source]")).hasText("n1");

            nodes.kill("r2");
            assertThat(row(page, "replica:r2")).containsText("no report for");
            assertThat(page.locator(".notice.bad")).containsText("Too few replicas are ready");
            page.setViewportSize(page.viewportSize().width, 1900);
            Chromium.saveScreenshots(page, "replicas");

            follow(page, "Overview");
            assertThat(page.locator(".verdict")).containsText("too few read replicas are ready");
            assertThat(page.locator(".hint")).containsText("--address " + nodes.address("r1"));
            follow(page, "Services");
            assertThat(page.locator(".connection")).containsText("Live from replica:r1");
            assertThat(chromium.errors()).isEmpty();
        }
    }
}
