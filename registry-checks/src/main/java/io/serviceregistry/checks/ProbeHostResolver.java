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
 * Resolves host names with the system resolver, including its hosts file and search domains. Each blocking lookup runs on its own thread,
 * so an unresponsive name server does not delay other names.
 */
final class ProbeHostResolver {
    /** A blocking name lookup, like {@link InetAddress#getAllByName}. */
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private static final long SLOW_MILLIS = 250;
    private static final int MAX_THREADS = 128; // beyond this, a probe is skipped and has no result

    private final Resolver resolver;
    private final ExecutorService threads;
    private final Map<String, CompletableFuture<List<InetAddress>>> inFlight = new ConcurrentHashMap<>();

    ProbeHostResolver(ThreadFactory factory, Resolver resolver) {
        this.resolver = resolver;
        threads = new ThreadPoolExecutor(0, MAX_THREADS, 30, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    }

    Host host(String name) {
        return new Host(name);
    }

    /** The target host of a health check. Reuses its last addresses if a lookup is slow or fails, to survive a DNS outage. */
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
     * Returns the addresses of a host, or an empty list if it is unknown.
     *
     * @throws RejectedExecutionException if too many lookups are in progress
     */
    private CompletableFuture<List<InetAddress>> addressesOf(String host) {
        if (isAddress(host)) {
            return CompletableFuture.completedFuture(resolve(host)); // an IP literal is parsed without blocking
        }
        CompletableFuture<List<InetAddress>> lookup =
                inFlight.computeIfAbsent(host, name -> CompletableFuture.supplyAsync(() -> resolve(name), threads));
        return lookup.whenComplete((addresses, failure) -> inFlight.remove(host, lookup));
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
