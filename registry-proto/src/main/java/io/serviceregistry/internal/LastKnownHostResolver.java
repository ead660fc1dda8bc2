package io.serviceregistry.internal;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Resolves host names, and falls back to the last known addresses if a lookup fails. A gRPC channel that is notified of a resolution
 * failure drops even a working connection. Thread-safe.
 */
public final class LastKnownHostResolver {

    /** Maximum number of cached hosts. Enough for a large service with one host name per instance. */
    private static final int MAX_HOSTS = 10_000;

    /** The address to which Debian and Ubuntu resolve a host's own name. */
    private static final String OWN_HOST_NAME_ADDRESS = "127.0.1.1";

    /** A blocking host name lookup, such as {@link InetAddress#getAllByName}. */
    public interface HostLookup {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    private final HostLookup lookUp;
    private final Map<String, InetAddress[]> lastKnown = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, InetAddress[]> eldest) {
            return size() > MAX_HOSTS;
        }
    };

    public LastKnownHostResolver(HostLookup lookUp) {
        this.lookUp = lookUp;
    }

    /** Returns the addresses of a host, or its last known addresses if the lookup fails. Blocks. */
    public InetAddress[] addresses(String host) throws UnknownHostException {
        try {
            InetAddress[] now = lookUp.addresses(host);
            remember(host, now);
            return now;
        } catch (UnknownHostException | RuntimeException | Error e) {
            InetAddress[] last = last(host);
            if (last.length == 0) {
                throw e;
            }
            return last;
        }
    }

    /** Returns the last known addresses of a host, or an empty array if none are cached. */
    public synchronized InetAddress[] last(String host) {
        return lastKnown.getOrDefault(host, new InetAddress[0]);
    }

    /** Returns true if a configured host is another spelling of a node's own, such as {@code localhost} on that node's host. Blocks. */
    public boolean isSameHost(String configured, String advertised) {
        if (configured.equals(advertised)) {
            return true;
        }
        try {
            List<InetAddress> own = List.of(addresses(advertised));
            return List.of(addresses(configured)).stream()
                    .anyMatch(host -> own.contains(host) || own.stream().anyMatch(each -> isLocalAlias(host, each)));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static boolean isLocalAlias(InetAddress configured, InetAddress advertised) {
        return advertised.getHostAddress().equals(OWN_HOST_NAME_ADDRESS)
                ? configured.isLoopbackAddress() || isOnNetworkInterface(configured)
                : configured.isLoopbackAddress() && isOnNetworkInterface(advertised);
    }

    private static boolean isOnNetworkInterface(InetAddress address) {
        try {
            return !address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    private synchronized void remember(String host, InetAddress[] addresses) {
        lastKnown.put(host, addresses);
    }
}
