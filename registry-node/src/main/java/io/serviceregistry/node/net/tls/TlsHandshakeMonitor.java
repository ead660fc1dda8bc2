package io.serviceregistry.node.net.tls;

import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts failed TLS handshakes and plaintext connections, and decides whether plaintext is allowed. Unauthenticated clients can cause
 * failures at will, so logging is rate limited. Thread-safe.
 */
public final class TlsHandshakeMonitor {
    /** The first byte of a TLS connection: the content type of a handshake record (RFC 8446, 5.1). No HTTP request starts with it. */
    public static final byte TLS_HANDSHAKE_BYTE = 22;

    private static final Logger LOG = LoggerFactory.getLogger(TlsHandshakeMonitor.class);
    private static final long LOG_EVERY_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int MAX_REASON = 300;
    private static final long EXPIRY_MARGIN_MILLIS = 5_000;

    private final NodeTlsMode mode;
    private final Clock clock;
    private final LongAdder failed = new LongAdder();
    private final LongAdder plaintext = new LongAdder();
    private final AtomicLong quietUntilNanos;

    TlsHandshakeMonitor(NodeTlsMode mode, Clock clock) {
        this.mode = mode;
        this.clock = clock;
        this.quietUntilNanos = new AtomicLong(clock.monotonicNanos());
    }

    /** Counts a plaintext connection, and returns whether {@code tls.mode} allows it. */
    public boolean admitPlaintext(String connection) {
        if (mode.acceptsPlaintext()) {
            plaintext.increment();
        } else {
            recordFailure(connection, "the client sent plaintext, but tls.mode is required");
        }
        return mode.acceptsPlaintext();
    }

    /** Records a failed TLS handshake of an incoming or outgoing connection. */
    public void failed(String connection, Throwable cause) {
        String message = cause.getMessage();
        // The JDK reports this for an unencrypted two-byte alert from a peer that had not derived its keys yet.
        boolean aborted = message == null || message.contains("AEAD cipher fragment (2)");
        recordFailure(connection, aborted ? "the peer aborted the handshake" : String.valueOf(message));
    }

    /**
     * Returns how long a connection with a client certificate may stay open, or empty if the client has no certificate identity. The
     * connection is closed shortly before the certificate expires, so that the client reconnects with a renewed one; streams may continue
     * for the usual grace period. A client that reconnects with the same certificate may stay until it expires, and for at least one
     * second, so that it receives the error.
     */
    public Optional<Duration> findLifetime(SSLSession session) {
        return ClientCertificateIdentity.of(session).map(certificate -> {
            long leftMillis = certificate.expiresAtMillis() - clock.wallMillis();
            return Duration.ofMillis(
                    leftMillis > 2 * EXPIRY_MARGIN_MILLIS
                            ? leftMillis - EXPIRY_MARGIN_MILLIS
                            : Math.max(leftMillis, 1_000));
        });
    }

    /** Returns the number of failed handshakes and rejected plaintext connections. */
    public long failures() {
        return failed.sum();
    }

    /** Returns the number of plaintext connections that were accepted although TLS was available. */
    public long plaintextConnections() {
        return plaintext.sum();
    }

    private void recordFailure(String connection, String reason) {
        failed.increment();
        long nowNanos = clock.monotonicNanos();
        long untilNanos = quietUntilNanos.get();
        if (nowNanos - untilNanos >= 0 && quietUntilNanos.compareAndSet(untilNanos, nowNanos + LOG_EVERY_NANOS)) {
            LOG.warn(
                    "TLS handshake failed on connection {}: {} ({} failures so far)",
                    connection,
                    MessageEscaper.escapeMessage(reason.substring(0, Math.min(reason.length(), MAX_REASON))),
                    failed.sum());
        }
    }
}
