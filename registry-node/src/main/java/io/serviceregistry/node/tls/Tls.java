package io.serviceregistry.node.tls;

import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.config.TlsConfig;
import io.serviceregistry.node.config.TlsMode;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.time.Clock;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings and current certificates of a node, which its listeners and outgoing channels fetch for each connection. Thread-safe;
 * only {@link #reload} blocks.
 */
public final class Tls {
    /**
     * A placeholder node id that accepts any node of the cluster, for connecting to an address whose node is unknown. No real node has this
     * id.
     */
    public static final String ANY_NODE = "*";

    public static final List<String> VERSIONS = List.of("TLSv1.3", "TLSv1.2");

    /**
     * The grace period is the maximum connection age divided by this: 10 minutes for one hour, enough for a running backup or snapshot
     * transfer to finish.
     */
    private static final int SHARE_OF_GRACE = 6;

    private final TlsConfig config;
    private final NodeNames names;
    private final Handshakes handshakes;
    private final @Nullable Certificates certificates;
    private final boolean plaintextBeyondLoopback;

    /** Loads the certificate files, unless {@code tls.mode} is off. */
    public Tls(NodeConfig node, Clock clock) throws StartException {
        this.config = node.tls();
        this.names = new NodeNames(node.cluster().configuredId());
        this.handshakes = new Handshakes(config.mode(), clock);
        try {
            this.certificates = config.mode().takesTls()
                    ? new Certificates(config, names, node.node().id(), handshakes, clock)
                    : null;
        } catch (UnusableFilesException e) {
            throw new StartException(ExitCode.CONFIG, String.valueOf(e.getMessage()), e);
        }
        this.plaintextBeyondLoopback = config.mode().takesPlaintext()
                && !node.self().addresses().byPort().values().stream()
                        .map(node::bind)
                        .allMatch(Tls::isLoopback);
    }

    public TlsMode mode() {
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

    /** Returns the age at which a connection stops accepting new calls, which forces the other side to present its certificate again. */
    public Duration connectionAge() {
        return config.connectionAge();
    }

    /**
     * Returns how long calls may continue after their connection has reached its maximum age. A limit is needed because Raft, watch and
     * renewal streams never finish.
     */
    public Duration connectionGrace() {
        return config.connectionAge().dividedBy(SHARE_OF_GRACE);
    }

    public Handshakes handshakes() {
        return handshakes;
    }

    /**
     * Checks that a message comes from the node that it names as its sender, and returns the reason for rejecting it otherwise. The
     * handshake alone would let one node impersonate another.
     *
     * @param session the TLS session of the connection, or null for plaintext
     * @param sender the node id that the message claims
     */
    public Optional<String> findForgery(@Nullable SSLSession session, String sender) {
        if (session == null && mode().takesPlaintext()) {
            return Optional.empty();
        }
        Optional<String> certified = Optional.ofNullable(session).flatMap(this::findNode);
        return certified.equals(Optional.of(sender))
                ? Optional.empty()
                : Optional.of("the certificate belongs to " + certified.orElse("no node") + ", but the message is from "
                        + Quoted.of(sender));
    }

    /** Reloads the certificate files if they have changed and are valid. Must be called by one thread at a time. */
    public void reload() {
        if (certificates != null) {
            certificates.look();
        }
    }

    public TlsStatus status() {
        long expiresAtMillis = certificates == null
                ? 0
                : certificates.current().expiry().time().toEpochMilli();
        return new TlsStatus(mode(), expiresAtMillis, plaintextBeyondLoopback);
    }

    private Optional<String> findNode(SSLSession session) {
        try {
            return names.findNode((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    private static boolean isLoopback(Address address) {
        InetSocketAddress bound = new InetSocketAddress(address.host(), address.port());
        return !bound.isUnresolved() && bound.getAddress().isLoopbackAddress();
    }
}
