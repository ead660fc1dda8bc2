package io.serviceregistry.node.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names, and falls back to the last successful result if a lookup fails. A gRPC channel that is notified of a failed lookup
 * would drop even a working connection. Thread-safe.
 */
final class RememberedHosts {

    /** Maximum number of cached host names; far more than a cluster has. */
    private static final int MAX_HOSTS = 1_000;

    /** A blocking host name lookup, such as {@link InetAddress#getAllByName}. */
    interface LookUp {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    private final LookUp lookUp;
    private final Map<String, InetAddress[]> found = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, InetAddress[]> leastAskedFor) {
            return size() > MAX_HOSTS;
        }
    };

    RememberedHosts(LookUp lookUp) {
        this.lookUp = lookUp;
    }

    /** Resolves a host, or returns its last resolved addresses if the lookup fails. Blocks. */
    InetAddress[] addresses(String host) throws UnknownHostException {
        try {
            InetAddress[] now = lookUp.addresses(host);
            remember(host, now);
            return now;
        } catch (UnknownHostException | RuntimeException | Error e) {
            InetAddress[] last = last(host);
            if (last == null) {
                throw e;
            }
            return last;
        }
    }

    /** Returns the last resolved addresses of a host, or null if it was never resolved. */
    synchronized InetAddress @Nullable [] last(String host) {
        return found.get(host);
    }

    private synchronized void remember(String host, InetAddress[] addresses) {
        found.put(host, addresses);
    }
}
