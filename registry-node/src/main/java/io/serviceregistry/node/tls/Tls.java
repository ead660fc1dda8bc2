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

/** The TLS of one node, as its listeners and channels ask for it with each connection. Thread-safe; only {@link #reload} blocks. */
public final class Tls {
    /** Dialled in place of a node's id where it is not known who answers. No node has this id. */
    public static final String ANY_NODE = "*";

    public static final List<String> VERSIONS = List.of("TLSv1.3", "TLSv1.2");

    /** Ten minutes of an hour: a backup or a snapshot that is under way gets to its end. */
    private static final int SHARE_OF_GRACE = 6;

    private final TlsConfig config;
    private final NodeNames names;
    private final Handshakes handshakes;
    private final @Nullable Certificates certificates;
    private final boolean plaintextBeyondLoopback;

    /** Reads the files, unless the mode is off. */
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

    /** For a connection with another node, at either end. Not while the mode is off. */
    public SSLContext forNodes() {
        return Objects.requireNonNull(certificates).current().forNodes();
    }

    /** For a connection of a client. Not while the mode is off. */
    public SSLContext forClients() {
        return Objects.requireNonNull(certificates).current().forClients();
    }

    /** After which a connection takes no new calls, so that certificates are shown again. */
    public Duration connectionAge() {
        return config.connectionAge();
    }

    /** How long its calls may go on after that: streams of Raft, watches and renewals never end by themselves. */
    public Duration connectionGrace() {
        return config.connectionAge().dividedBy(SHARE_OF_GRACE);
    }

    public Handshakes handshakes() {
        return handshakes;
    }

    /**
     * Why a message of a node is not taken: the handshake alone would let one node speak for another.
     *
     * @param session of the connection by which it came; null in plaintext
     * @param sender the node that the message says it is from
     */
    public Optional<String> findForgery(@Nullable SSLSession session, String sender) {
        if (session == null && mode().takesPlaintext()) {
            return Optional.empty();
        }
        Optional<String> certified = Optional.ofNullable(session).flatMap(this::findNode);
        return certified.equals(Optional.of(sender))
                ? Optional.empty()
                : Optional.of("the certificate is of " + certified.orElse("no node") + ", the message of "
                        + Quoted.of(sender));
    }

    /** Takes files that have changed, if they are good. By one thread at a time. */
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
