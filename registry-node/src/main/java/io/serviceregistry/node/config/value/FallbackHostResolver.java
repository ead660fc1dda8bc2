package io.serviceregistry.node.config.value;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names, and falls back to the last successful result if a lookup fails. A gRPC channel that is notified of a failed lookup
 * would drop even a working connection. Thread-safe.
 */
final class FallbackHostResolver {

    /** Maximum number of cached host names; far more than a cluster has. */
    private static final int MAX_HOSTS = 1_000;

    /** A blocking host name lookup, such as {@link InetAddress#getAllByName}. */
    interface Resolver {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    private final Resolver delegate;
    private final Map<String, InetAddress[]> cache = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, InetAddress[]> eldest) {
            return size() > MAX_HOSTS;
        }
    };

    FallbackHostResolver(Resolver delegate) {
        this.delegate = delegate;
    }

    /** Resolves a host, or returns its last resolved addresses if the lookup fails. Blocks. */
    InetAddress[] addresses(String host) throws UnknownHostException {
        try {
            InetAddress[] now = delegate.addresses(host);
            remember(host, now);
            return now;
        } catch (UnknownHostException | RuntimeException | Error e) {
            InetAddress[] lastResolved = lastResolved(host);
            if (lastResolved == null) {
                throw e;
            }
            return lastResolved;
        }
    }

    /** Returns the last resolved addresses of a host, or null if it was never resolved. */
    synchronized InetAddress @Nullable [] lastResolved(String host) {
        return cache.get(host);
    }

    private synchronized void remember(String host, InetAddress[] addresses) {
        cache.put(host, addresses);
    }
}
