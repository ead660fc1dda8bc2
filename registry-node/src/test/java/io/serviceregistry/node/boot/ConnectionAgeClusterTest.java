package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.Port;
import io.serviceregistry.node.connection.PortLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that TLS connections are closed at their maximum age even with an open call. All other timeouts are too long to fire. */
@SuppressWarnings("NullAway.Init") // initialized in @BeforeAll
class ConnectionAgeClusterTest {
    /** The smallest {@code tls.connection-age} that a node accepts. */
    private static final Duration AGE = Duration.ofSeconds(5);

    /** The grace period after the maximum connection age, truncated to milliseconds as in gRPC. */
    private static final Duration GRACE = Duration.ofMillis(AGE.toMillis() / 6);

    private static LimitedNode node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Duration never = Duration.ofMinutes(10);
        node = new LimitedNode(
                directory,
                new PortLimits(100, 100, 100, 100, 100, 1 << 20, never, never, never),
                "  connection-age: " + AGE.toSeconds() + "s\n");
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @Test
    void anOldConnectionIsAskedToLeaveAndClosedAfterTheGrace() throws Exception {
        long dialledNanos = System.nanoTime();
        List<Wire> old = new ArrayList<>();
        for (Port port : List.of(Port.GRPC, Port.PEER, Port.RAFT)) {
            Wire wire = node.dialAsMember(port).greet();
            wire.begin(LimitedNode.path(port));
            old.add(wire);
        }

        for (Wire wire : old) {
            assertThat(wire.nextGoAway()).isZero();
            assertThat(since(dialledNanos)).isGreaterThanOrEqualTo(AGE.minus(AGE.dividedBy(10)));
        }
        for (Wire wire : old) {
            assertThat(wire.nextGoAway())
                    .as("the second, which follows the answer to a ping")
                    .isZero();
        }
        for (Wire wire : old) {
            wire.awaitClose();
            assertThat(since(dialledNanos))
                    .isGreaterThanOrEqualTo(AGE.minus(AGE.dividedBy(10)).plus(GRACE));
        }
        node.assertServesOthers();
    }

    @Test
    void aCallDoesNotKeepItsConnectionWhenTheCertificateHasEnded() throws Exception {
        List<Wire> ending = new ArrayList<>();
        for (Port port : List.of(Port.GRPC, Port.HTTP)) {
            // Retries, because on a slow machine the certificate may expire before the call starts.
            await().pollDelay(Duration.ZERO)
                    .atMost(LimitedNode.LONG)
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        Wire wire = new Wire(node.dialWithCertificate(
                                        port, Instant.now().plusSeconds(3)))
                                .greet();
                        wire.begin(LimitedNode.path(port));
                        ending.add(wire);
                    });
        }

        for (Wire wire : ending) {
            try (wire) {
                assertThat(wire.nextGoAway()).isZero();
                wire.awaitClose();
            }
        }
        node.assertServesOthers();
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
