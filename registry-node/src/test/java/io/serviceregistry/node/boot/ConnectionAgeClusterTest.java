package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.net.limits.PortLimits;
import io.serviceregistry.node.testkit.LongForm;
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
@LongForm
class ConnectionAgeClusterTest {
    /** The smallest {@code tls.connection-age} that a node accepts. */
    private static final Duration AGE = Duration.ofSeconds(5);

    /** The grace period after the maximum connection age, truncated to milliseconds as in gRPC. */
    private static final Duration GRACE = Duration.ofMillis(AGE.toMillis() / 6);

    private static NodeWithLowLimits node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Duration never = Duration.ofMinutes(10);
        node = new NodeWithLowLimits(
                directory,
                new PortLimits(100, 100, 100, 100, 100, 1 << 20, never, never, never),
                "  connection-age: " + AGE.toSeconds() + "s\n  reload-every: 200ms\n");
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @Test
    void anOldConnectionGetsGoAwayAndIsClosedAfterTheGracePeriod() throws Exception {
        long dialledNanos = System.nanoTime();
        List<RawConnection> old = new ArrayList<>();
        for (PortType port : List.of(PortType.GRPC, PortType.PEER, PortType.RAFT)) {
            RawConnection connection = node.dialAsMember(port).handshake();
            connection.openStream(NodeWithLowLimits.path(port));
            old.add(connection);
        }

        for (RawConnection connection : old) {
            assertThat(connection.nextGoAway()).isZero();
            assertThat(since(dialledNanos)).isGreaterThanOrEqualTo(AGE.minus(AGE.dividedBy(10)));
        }
        for (RawConnection connection : old) {
            assertThat(connection.nextGoAway())
                    .as("the second, which follows the answer to a ping")
                    .isZero();
        }
        for (RawConnection connection : old) {
            connection.awaitClose();
            assertThat(since(dialledNanos))
                    .isGreaterThanOrEqualTo(AGE.minus(AGE.dividedBy(10)).plus(GRACE));
        }
        node.assertServesOthers();
    }

    @Test
    void closesAConnectionWithAnOpenCallWhenItsCertificateExpires() throws Exception {
        List<RawConnection> expiring = new ArrayList<>();
        for (PortType port : List.of(PortType.GRPC, PortType.HTTP)) {
            // Retries, because on a slow machine the certificate may expire before the call starts.
            await().pollDelay(Duration.ZERO)
                    .atMost(NodeWithLowLimits.TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        RawConnection connection = new RawConnection(node.dialWithCertificate(
                                        port, Instant.now().plusSeconds(3)))
                                .handshake();
                        connection.openStream(NodeWithLowLimits.path(port));
                        expiring.add(connection);
                    });
        }

        for (RawConnection connection : expiring) {
            try (connection) {
                assertThat(connection.nextGoAway()).isZero();
                connection.awaitClose();
            }
        }
        node.assertServesOthers();
    }

    @Test
    void closesOnlyThoseHttpConnectionsWhoseCaWasRemoved() throws Exception {
        RawConnection trusted = node.dialAsMember(PortType.HTTP).handshake();
        RawConnection removed = node.dialWithOtherCa(PortType.HTTP).handshake();
        removed.openStream(NodeWithLowLimits.path(PortType.HTTP));

        node.trustOnlyItsOwnCa();

        assertThat(removed.nextGoAway()).isZero();
        removed.awaitClose();
        trusted.ping();
        node.assertServesOthers();
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
