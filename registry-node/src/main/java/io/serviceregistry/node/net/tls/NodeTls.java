package io.serviceregistry.node.net.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.SslContext;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.section.TlsConfig;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.time.Clock;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings and current certificates of a node, which its listeners and outgoing channels fetch for each connection. Thread-safe;
 * only {@link #reload} blocks.
 */
public final class NodeTls {
    /** A node id that matches any node of the cluster, for connecting to an address whose node is unknown. No real node has it. */
    public static final String ANY_NODE = "*";

    public static final List<String> VERSIONS = List.of("TLSv1.3", "TLSv1.2");

    /**
     * The grace period is the maximum connection age divided by this: 10 minutes for one hour, enough for a running backup or snapshot
     * transfer to finish.
     */
    private static final int GRACE_DIVISOR = 6;

    private final TlsConfig config;
    private final NodeCertificateNames names;
    private final TlsHandshakeMonitor handshakes;
    private final @Nullable CertificateReloader certificates;
    private final boolean plaintextBeyondLoopback;

    /** Loads the certificate files, unless {@code tls.mode} is off. */
    public NodeTls(NodeConfig node, Clock clock) throws StartException {
        this.config = node.tls();
        this.names = new NodeCertificateNames(node.cluster().configuredId());
        this.handshakes = new TlsHandshakeMonitor(config.mode(), clock);
        try {
            this.certificates = config.mode().acceptsTls()
                    ? new CertificateReloader(config, names, node.self(), handshakes, clock)
                    : null;
        } catch (InvalidTlsFileException e) {
            throw new StartException(ExitCode.CONFIG, String.valueOf(e.getMessage()), e);
        }
        this.plaintextBeyondLoopback = config.mode().acceptsPlaintext()
                && node.findListenerBeyondLoopback().isPresent();
    }

    public NodeTlsMode mode() {
        return config.mode();
    }

    /** Returns the TLS context for incoming and outgoing connections between nodes. Must not be called if TLS is off. */
    public SSLContext forNodes() {
        return Objects.requireNonNull(certificates).current().forNodes();
    }

    /** Returns the TLS context for client connections. Must not be called if TLS is off. */
    public SSLContext forClients() {
        return Objects.requireNonNull(certificates).current().forClients();
    }

    /** Returns the context that replaces {@link #forClients} if BoringSSL is configured and usable. Must not be called if TLS is off. */
    public Optional<SslContext> findBoringSsl() {
        return Optional.ofNullable(
                Objects.requireNonNull(certificates).current().boringSsl());
    }

    /** Returns the ALPN settings for protocols in order of preference. A peer that offers none of them is still accepted. */
    public static ApplicationProtocolConfig alpn(String... protocols) {
        return new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                protocols);
    }

    /** Returns the node's current certificate and key, without its trusted CAs. Must not be called if TLS is off. */
    public KeyManager[] keyManagers() {
        return Objects.requireNonNull(certificates).current().keys().getKeyManagers();
    }

    /** Returns the age at which a connection stops accepting new calls, which forces the other side to present its certificate again. */
    public Duration connectionAge() {
        return config.connectionAge();
    }

    /**
     * Returns how long calls may continue after their connection has reached its maximum age. A limit is needed because Raft, watch and
     * renewal streams never finish.
     */
    public Duration connectionGrace() {
        return config.connectionAge().dividedBy(GRACE_DIVISOR);
    }

    /** Returns true if the current {@code tls.ca} accepts the client certificate of a session. Must not be called if TLS is off. */
    public boolean trustsClient(SSLSession session) {
        try {
            X509Certificate[] chain = Stream.of(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toArray(X509Certificate[]::new);
            Objects.requireNonNull(certificates)
                    .current()
                    .clientRoots()
                    .checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
            return true;
        } catch (SSLPeerUnverifiedException | CertificateException e) {
            return false;
        }
    }

    public TlsHandshakeMonitor handshakes() {
        return handshakes;
    }

    /**
     * Checks that a message comes from the node that it names as its sender, and returns the reason for rejecting it otherwise. The
     * handshake alone would let one node impersonate another.
     *
     * @param session the TLS session of the connection, or null for plaintext
     * @param sender the node id that the message claims
     */
    public Optional<String> findSenderMismatch(@Nullable SSLSession session, String sender) {
        if (session == null && mode().acceptsPlaintext()) {
            return Optional.empty();
        }
        Optional<X509Certificate> certificate = Optional.ofNullable(session).flatMap(NodeTls::findCertificate);
        if (certificate.filter(leaf -> names.isIssuedTo(leaf, sender)).isPresent()) {
            return Optional.empty();
        }
        String owner = certificate
                .map(leaf -> names.findNode(leaf).orElse("the replicas"))
                .orElse("no node");
        return Optional.of(
                "the certificate belongs to " + owner + ", but the message is from " + MessageEscaper.quote(sender));
    }

    /** Reloads the certificate files if they have changed and are valid. Must be called by one thread at a time. */
    public void reload() {
        if (certificates != null) {
            certificates.reload();
        }
    }

    public NodeTlsStatus status() {
        long expiresAtMillis = certificates == null
                ? 0
                : certificates.current().expiry().time().toEpochMilli();
        return new NodeTlsStatus(mode(), expiresAtMillis, plaintextBeyondLoopback);
    }

    private static Optional<X509Certificate> findCertificate(SSLSession session) {
        try {
            return Optional.of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }
}
