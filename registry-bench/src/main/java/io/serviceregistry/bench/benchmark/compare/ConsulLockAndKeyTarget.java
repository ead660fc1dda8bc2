package io.serviceregistry.bench.benchmark.compare;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.netty.channel.EventLoopGroup;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.HttpClientConnection.Response;
import io.serviceregistry.testkit.Polling;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Uses Consul's sessions and keys over HTTP/1.1. Clients with the same index share a connection, so only one load may run at a time.
 * Sharing keeps the number of connections below Consul's default limit per client address.
 */
final class ConsulLockAndKeyTarget implements LockAndKeyTarget {
    private static final String LOCK_PATH = "/v1/kv/" + LOCK;
    private static final Pattern SESSION_ID = Pattern.compile("\"(?:ID|Session)\":\"([^\"]+)\"");
    private static final Request CREATE_SESSION = new Request(
            "PUT",
            "/v1/session/create",
            "{\"LockDelay\":\"0s\",\"TTL\":\"" + BenchmarkedCluster.TTL.toSeconds() + "s\"}");

    private final EventLoopGroup loops =
            DaemonThreadFactories.eventLoops(Runtime.getRuntime().availableProcessors());
    private final Map<Integer, HttpClientConnection> connections = new ConcurrentHashMap<>();
    private final List<Integer> ports;

    ConsulLockAndKeyTarget(List<Integer> ports) {
        this.ports = ports;
    }

    @Override
    public Contender contender(int index) {
        HttpClientConnection connection = connection(index);
        // A session requires its server in the catalog, where the leader adds it some time after the election.
        Polling.await("the Consul servers in the catalog", () -> {
            String checks = connection
                    .send(new Request("GET", "/v1/health/state/passing", ""))
                    .join()
                    .text();
            return checks.split("\"serfHealth\"", -1).length > ports.size();
        });
        writer(index).put(LOCK).join(); // A read of a missing key would fail with status 404.
        return new SessionContender(
                connection, sessionId(connection.send(CREATE_SESSION).join()));
    }

    @Override
    public KeyWriter writer(int index) {
        HttpClientConnection connection = connection(index);
        return key -> connection
                .send(new Request("PUT", "/v1/kv/" + key, VALUE))
                .thenAccept(ConsulLockAndKeyTarget::requireTrue);
    }

    @Override
    public void close() {
        var unused = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private HttpClientConnection connection(int index) {
        return connections.computeIfAbsent(
                index, unused -> new HttpClientConnection(loops.next(), ports.get(index % ports.size()), false));
    }

    /** Returns the id of a new session or of a key's holder, or an empty string if the key is free. */
    private static String sessionId(Response response) {
        Matcher id = SESSION_ID.matcher(response.text());
        return id.find() ? id.group(1) : "";
    }

    private static boolean isTrue(Response response) {
        return response.text().strip().equals("true");
    }

    private static void requireTrue(Response response) {
        if (!isTrue(response)) {
            throw new IllegalStateException("Consul rejected the write");
        }
    }

    /**
     * Follows the lock of Consul's Go client: waits with blocking queries until the key is free, and then tries to acquire it. Unlike that
     * client, it never pauses after a lost race and does not monitor a held lock, which favours Consul.
     */
    private record SessionContender(HttpClientConnection connection, String session) implements Contender {
        @Override
        public CompletableFuture<?> acquire() {
            return acquireWhenFree("");
        }

        private CompletableFuture<Void> acquireWhenFree(String query) {
            return connection.send(new Request("GET", LOCK_PATH + query, "")).thenCompose(key -> {
                String holder = sessionId(key);
                if (!holder.isEmpty() && !holder.equals(session)) {
                    return acquireWhenFree("?wait=15s&index=" + key.headers().get("X-Consul-Index"));
                }
                return connection
                        .send(new Request("PUT", LOCK_PATH + "?acquire=" + session, ""))
                        .thenCompose(acquired -> isTrue(acquired) ? completedFuture(null) : acquireWhenFree(""));
            });
        }

        @Override
        public CompletableFuture<?> release() {
            return connection
                    .send(new Request("PUT", LOCK_PATH + "?release=" + session, ""))
                    .thenAccept(ConsulLockAndKeyTarget::requireTrue);
        }
    }
}
