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
    private static final int MAX_THREADS = 128; // beyond them a probe is left out, and finds nothing

    private final ExecutorService threads;
    private final Map<String, CompletableFuture<List<InetAddress>>> underWay = new ConcurrentHashMap<>();

    Lookups(ThreadFactory factory) {
        threads = new ThreadPoolExecutor(0, MAX_THREADS, 30, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    }

    /**
     * The addresses of a host; none if it is unknown.
     *
     * @throws RejectedExecutionException when too many names are being resolved
     */
    CompletableFuture<List<InetAddress>> addressesOf(String host) {
        if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
            return CompletableFuture.completedFuture(resolve(host)); // only parsed
        }
        CompletableFuture<List<InetAddress>> lookup =
                underWay.computeIfAbsent(host, name -> CompletableFuture.supplyAsync(() -> resolve(name), threads));
        return lookup.whenComplete((addresses, failure) -> underWay.remove(host, lookup));
    }

    void close() {
        threads.shutdownNow();
    }

    private static List<InetAddress> resolve(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
