package io.serviceregistry.node.net.tls;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.config.section.TlsConfig;
import io.serviceregistry.node.time.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the TLS contexts built from the last valid certificate files. One thread calls {@link #reload}, which may block; any thread may read
 * the contexts.
 */
final class CertificateReloader {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateReloader.class);

    private final TlsConfig config;
    private final NodeCertificateNames names;
    private final ClusterMember self;
    private final TlsHandshakeMonitor handshakes;
    private final Clock clock;
    private final CertificateExpiryLogger expiryWarning;

    private volatile NodeTlsContexts material;
    private TlsFiles files;
    private long loadedAtNanos;
    private String lastError = "";

    CertificateReloader(
            TlsConfig config,
            NodeCertificateNames names,
            ClusterMember self,
            TlsHandshakeMonitor handshakes,
            Clock clock)
            throws InvalidTlsFileException {
        this.config = config;
        this.names = names;
        this.self = self;
        this.handshakes = handshakes;
        this.clock = clock;
        this.expiryWarning = new CertificateExpiryLogger(clock);
        TlsFiles first = TlsFiles.read(config);
        check(first);
        activate(first);
        expiryWarning.check(material.expiry());
    }

    NodeTlsContexts current() {
        return material;
    }

    void reload() {
        try {
            // Rebuild the contexts periodically. Otherwise a client could keep resuming its TLS session after its
            // certificate has expired.
            if (clock.monotonicNanos() - loadedAtNanos >= config.connectionAge().toNanos()) {
                activate(files);
            }
            TlsFiles found = TlsFiles.read(config);
            if (!found.equals(files)) {
                check(found);
                activate(found);
                LOG.info(
                        "Reloaded the TLS certificates; they are valid until {}",
                        material.expiry().time());
            }
            lastError = "";
        } catch (InvalidTlsFileException e) {
            if (!lastError.equals(e.getMessage())) {
                lastError = String.valueOf(e.getMessage());
                LOG.warn("Failed to reload the TLS certificates; keeping the previous ones: {}", lastError);
            }
        }
        expiryWarning.check(material.expiry());
    }

    private void check(TlsFiles found) throws InvalidTlsFileException {
        found.check(names, self.id());
        if (ReplicaId.matches(self.id())) {
            return; // Clients verify the name of the load balancer, which is unknown here.
        }
        for (String host : found.missingHosts(self)) {
            LOG.warn(
                    "tls.cert does not name {}, this node's host in cluster.members: clients that verify this host reject the node"
                            + " (add it to the certificate's subject alternative names)",
                    host);
        }
    }

    private void activate(TlsFiles valid) throws InvalidTlsFileException {
        material = valid.toContexts(names, handshakes, config.provider());
        files = valid;
        loadedAtNanos = clock.monotonicNanos();
    }
}
