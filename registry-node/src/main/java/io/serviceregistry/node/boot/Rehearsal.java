package io.serviceregistry.node.boot;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.HaltingFaultHandler;
import io.serviceregistry.node.fault.StartException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Loads the classes that a node needs until it serves, for {@code bin/class-archive}: a leader and a follower found a cluster on
 * free ports of the loopback address, and answer by HTTP. Their data stays in the working directory.
 */
final class Rehearsal {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration READY_POLL = Duration.ofMillis(20);
    private static final int PORTS = 8;
    private static final String CLUSTER = """
        cluster:
          id: rehearsal
          members:
            - {id: n1, grpc: "127.0.0.1:%d", http: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}
            - {id: n2, grpc: "127.0.0.1:%d", http: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}
        """;

    private Rehearsal() {}

    /** Ends with 0 once both nodes have answered. */
    public static void main(String[] args) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            System.err.println(failure);
            System.exit(ExitCode.START_FAILED.number()); // the threads of the nodes would keep the process alive
        });
        String cluster = CLUSTER.formatted(FreePorts.find(PORTS).toArray());
        NodeConfig first = NodeConfigLoader.parse(cluster + "node: {id: n1, data-dir: n1}", Map.of());
        NodeConfig second = NodeConfigLoader.parse(cluster + "node: {id: n2, data-dir: n2}", Map.of());
        LogSetup.apply(first.log());
        FaultHandler faults = new HaltingFaultHandler(kind -> ExitCode.of(kind).number());
        List<Callable<Node>> parts = List.of(() -> play(first, faults), () -> play(second, faults));
        for (Future<Node> part :
                Executors.newCachedThreadPool().invokeAll(parts, LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            part.get();
        }
        System.exit(ExitCode.OK.number());
    }

    private static Node play(NodeConfig config, FaultHandler faults) throws StartException, IOException {
        Node node = Node.start(config, faults);
        while (!node.isReady()) {
            LockSupport.parkNanos(READY_POLL.toNanos());
        }
        HttpURLConnection register = request(config, "/register");
        register.setDoOutput(true);
        register.getOutputStream().write("{\"service\":\"a\",\"address\":\"a:1\"}".getBytes(StandardCharsets.UTF_8));
        // Any answer will do: an election may come between.
        register.getResponseCode();
        request(config, "/v1/namespaces/default/services/a/instances").getResponseCode();
        return node;
    }

    private static HttpURLConnection request(NodeConfig config, String path) throws IOException {
        URI uri = URI.create("http://" + config.self().http().orElseThrow() + path);
        return (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    }
}
