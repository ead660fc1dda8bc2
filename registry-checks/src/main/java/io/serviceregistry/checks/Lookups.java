package io.serviceregistry.checks;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Resolves names as the system does, with its hosts file and search domains. That blocks, so each name gets a thread for the while:
 * a name whose server is silent holds up no other.
 */
final class Lookups {
    /** Blocks, as {@link InetAddress#getAllByName} does. */
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private static final long SLOW_MILLIS = 250;
    private static final int MAX_THREADS = 128; // beyond them a probe is left out, and finds nothing

    private final Resolver resolver;
    private final ExecutorService threads;
    private final Map<String, CompletableFuture<List<InetAddress>>> underWay = new ConcurrentHashMap<>();

    Lookups(ThreadFactory factory, Resolver resolver) {
        this.resolver = resolver;
        threads = new ThreadPoolExecutor(0, MAX_THREADS, 30, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    }

    Host host(String name) {
        return new Host(name);
    }

    /** The host of one check. It stays where it was while its name is slow or unknown: an outage of DNS takes no fleet out. */
    final class Host {
        private final String name;
        private volatile List<InetAddress> last = List.of();

        private Host(String name) {
            this.name = name;
        }

        CompletableFuture<List<InetAddress>> addresses() {
            CompletableFuture<List<InetAddress>> lookup = addressesOf(name).thenApply(found -> {
                if (!found.isEmpty()) {
                    last = found;
                }
                return last;
            });
            return last.isEmpty() ? lookup : lookup.copy().completeOnTimeout(last, SLOW_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * The addresses of a host; none if it is unknown.
     *
     * @throws RejectedExecutionException when too many names are being resolved
     */
    private CompletableFuture<List<InetAddress>> addressesOf(String host) {
        if (isAddress(host)) {
            return CompletableFuture.completedFuture(resolve(host)); // only parsed
        }
        CompletableFuture<List<InetAddress>> lookup =
                underWay.computeIfAbsent(host, name -> CompletableFuture.supplyAsync(() -> resolve(name), threads));
        return lookup.whenComplete((addresses, failure) -> underWay.remove(host, lookup));
    }

    static boolean isAddress(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    void close() {
        threads.shutdownNow();
    }

    private List<InetAddress> resolve(String host) {
        try {
            return List.of(resolver.resolve(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
