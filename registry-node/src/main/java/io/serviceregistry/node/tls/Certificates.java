package io.serviceregistry.node.tls;

import io.serviceregistry.node.config.TlsConfig;
import io.serviceregistry.node.time.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the TLS contexts built from the last valid certificate files. One thread calls {@link #look}, which may block; any thread may read
 * the contexts.
 */
final class Certificates {
    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);

    private final TlsConfig config;
    private final NodeNames names;
    private final String nodeId;
    private final Handshakes handshakes;
    private final Clock clock;
    private final ExpiryWarning expiryWarning;

    private volatile TlsMaterial material;
    private TlsFiles files;
    private long madeAtNanos;
    private String complaint = "";

    Certificates(TlsConfig config, NodeNames names, String nodeId, Handshakes handshakes, Clock clock)
            throws UnusableFilesException {
        this.config = config;
        this.names = names;
        this.nodeId = nodeId;
        this.handshakes = handshakes;
        this.clock = clock;
        this.expiryWarning = new ExpiryWarning(clock);
        TlsFiles first = TlsFiles.read(config);
        first.check(names, nodeId);
        use(first);
        expiryWarning.check(material.expiry());
    }

    TlsMaterial current() {
        return material;
    }

    void look() {
        try {
            // Rebuild the contexts periodically. Otherwise a client could keep resuming its TLS session after its
            // certificate has expired.
            if (clock.monotonicNanos() - madeAtNanos >= config.connectionAge().toNanos()) {
                use(files);
            }
            TlsFiles found = TlsFiles.read(config);
            if (!found.equals(files)) {
                found.check(names, nodeId);
                use(found);
                LOG.info(
                        "Reloaded the TLS certificates; they are valid until {}",
                        material.expiry().time());
            }
            complaint = "";
        } catch (UnusableFilesException e) {
            if (!complaint.equals(e.getMessage())) {
                complaint = String.valueOf(e.getMessage());
                LOG.warn("Failed to reload the TLS certificates; keeping the previous ones: {}", complaint);
            }
        }
        expiryWarning.check(material.expiry());
    }

    private void use(TlsFiles good) throws UnusableFilesException {
        material = good.toMaterial(names, handshakes);
        files = good;
        madeAtNanos = clock.monotonicNanos();
    }
}
