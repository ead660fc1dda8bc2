package io.serviceregistry.client.grpc;

import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.internal.LastKnownHostResolver.HostLookup;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A non-blocking cache of the IP addresses of host names.
 *
 * <p>IP literals resolve immediately. Names are looked up on other threads, which may take ten seconds or more, and a callback signals the
 * result. If a lookup fails, the previous addresses stay in use and the lookup is retried. Thread-safe.
 */
final class AsyncHostCache implements AutoCloseable {

    private static final ClientLog log = ClientLog.of(AsyncHostCache.class);

    /** The maximum number of concurrent DNS lookups. Each blocks a thread while a name server is unresponsive. */
    static final int MAX_LOOKUPS = 16;

    private static final Pattern IPV4 = Pattern.compile("[0-9]{1,3}(?:\\.[0-9]{1,3}){3}");

    private final HostLookup lookUp;
    private final Executor executor;
    private final Executor retryExecutor;
    private final Runnable onChange;
    private final Map<String, Host> hosts = new HashMap<>();
    private final Queue<String> toLookUp = new ArrayDeque<>();
    private int workers;
    private boolean closed;

    /**
     * The cached addresses of a set of hosts.
     *
     * @param addresses the addresses by host name; unresolved hosts are omitted
     * @param lookupPending whether the first lookup of any host is still in progress
     */
    record Result(Map<String, List<InetAddress>> addresses, boolean lookupPending) {}

    private static final class Host {
        private List<InetAddress> addresses = List.of();
        private boolean inProgress;
        private boolean wasLookedUp;
    }

    /**
     * Creates an empty host cache.
     *
     * @param executor runs the blocking lookups
     * @param retryExecutor runs retries after a delay, possibly on a thread that must not block
     * @param onChange called when the cached addresses have changed or a first lookup has finished
     */
    AsyncHostCache(HostLookup lookUp, Executor executor, Executor retryExecutor, Runnable onChange) {
        this.lookUp = lookUp;
        this.executor = executor;
        this.retryExecutor = retryExecutor;
        this.onChange = onChange;
    }

    /** Returns the cached addresses of the given hosts, starts lookups for new ones, and evicts all other hosts. */
    Result resolve(Set<String> names) {
        Result answer = cached(names);
        startWorkers();
        return answer;
    }

    /** Looks up all cached host names again, because their addresses may have changed. */
    void refresh() {
        synchronized (this) {
            hosts.forEach(this::enqueue);
        }
        startWorkers();
    }

    /** Clears the cache and stops further lookups and notifications. */
    @Override
    public synchronized void close() {
        closed = true;
        hosts.clear();
        toLookUp.clear();
    }

    private synchronized Result cached(Set<String> names) {
        if (closed) {
            return new Result(Map.of(), false);
        }
        hosts.keySet().retainAll(names);
        Map<String, List<InetAddress>> addresses = new HashMap<>();
        for (String name : names) {
            List<InetAddress> cached = isAddress(name) ? parsed(name) : lookedUp(name);
            if (!cached.isEmpty()) {
                addresses.put(name, cached);
            }
        }
        return new Result(addresses, hosts.values().stream().anyMatch(host -> !host.wasLookedUp));
    }

    private static boolean isAddress(String host) {
        return host.indexOf(':') >= 0 || IPV4.matcher(host).matches();
    }

    private static List<InetAddress> parsed(String address) {
        try {
            return List.of(InetAddress.getByName(address)); // an IP literal needs no DNS query
        } catch (UnknownHostException e) {
            log.debug("Invalid IP address {}", address, e);
            return List.of();
        }
    }

    private List<InetAddress> lookedUp(String name) {
        Host host = hosts.get(name);
        if (host == null) {
            host = new Host();
            hosts.put(name, host);
            enqueue(name, host);
        }
        return host.addresses;
    }

    private void enqueue(String name, Host host) {
        if (!host.inProgress) {
            host.inProgress = true;
            toLookUp.add(name);
        }
    }

    private void startWorkers() {
        for (String name = acquireWorker(); name != null; name = acquireWorker()) {
            String first = name;
            try {
                executor.execute(() -> work(first));
            } catch (RuntimeException | Error e) { // a pool that cannot start a thread throws an Error
                log.debug("Failed to start the DNS lookup of {}; will retry", first, e);
                releaseWorker(first);
                retryExecutor.execute(this::startWorkers);
                return;
            }
        }
    }

    /** Reserves a lookup worker and returns its first host name, or null if the queue is empty or all workers are busy. */
    private synchronized @Nullable String acquireWorker() {
        String name = workers < MAX_LOOKUPS ? toLookUp.poll() : null;
        workers += name == null ? 0 : 1;
        return name;
    }

    private synchronized void releaseWorker(String name) {
        workers--;
        toLookUp.add(name);
    }

    private void work(String first) {
        for (String name = first; name != null; name = next()) {
            List<InetAddress> found = lookUp(name);
            if (storeResult(name, found)) {
                onChange.run();
            }
            if (found.isEmpty()) {
                String again = name;
                retryExecutor.execute(() -> lookUpAgain(again));
            }
        }
    }

    private synchronized @Nullable String next() {
        String name = toLookUp.poll();
        workers -= name == null ? 1 : 0;
        return name;
    }

    private List<InetAddress> lookUp(String name) {
        try {
            return List.of(lookUp.addresses(name));
        } catch (UnknownHostException | RuntimeException | Error e) {
            log.debug("Failed to resolve host {}", name, e);
            return List.of();
        }
    }

    /**
     * Stores a lookup result. Returns true if it is the first or the addresses changed, ignoring their order, which name servers rotate.
     */
    private synchronized boolean storeResult(String name, List<InetAddress> found) {
        Host host = hosts.get(name);
        if (host == null) {
            return false;
        }
        boolean first = !host.wasLookedUp;
        boolean moved = !found.isEmpty() && !new HashSet<>(found).equals(new HashSet<>(host.addresses));
        if (first && found.isEmpty()) {
            log.warn("Failed to resolve host {}: its instances receive no calls until it resolves", name);
        }
        host.inProgress = false;
        host.wasLookedUp = true;
        if (moved) {
            host.addresses = found;
        }
        return first || moved;
    }

    private void lookUpAgain(String name) {
        synchronized (this) {
            Host host = hosts.get(name);
            if (host != null) {
                enqueue(name, host);
            }
        }
        startWorkers();
    }
}
