package io.serviceregistry.node.boot;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.logging.LoggingConfigurator;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.HaltingFaultHandler;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.protocol.grpc.CdsTrainingGrpcCalls;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The training run for {@code bin/class-archive}: loads the classes that a node needs for its start and its first requests. Three nodes
 * form a cluster on free loopback ports and serve {@link CdsTrainingGrpcCalls}, then one restarts from its snapshot. Their data stays in the
 * working directory. TLS and the optional APIs are omitted, because the whole archive is resident in every node.
 */
final class NodeCdsTrainingRun {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration READY_POLL = Duration.ofMillis(20);
    private static final int PORTS = 12;

    /** Enough to make methods hot, because the archive also has their profiles. */
    private static final int CLIENTS_PER_NODE = 90;

    private static final String CLUSTER = """
        cluster:
          id: rehearsal
          members:
            - {id: n1, grpc: "127.0.0.1:%d", http: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}
            - {id: n2, grpc: "127.0.0.1:%d", http: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}
            - {id: n3, grpc: "127.0.0.1:%d", http: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}
        membership: {allow-bootstrap: true}
        # A comment, as in every real file.
        """;

    private NodeCdsTrainingRun() {}

    /** Exits with 0 once all nodes have served their calls. */
    public static void main(String[] args) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            System.err.println(failure);
            System.exit(ExitCode.START_FAILED.number()); // the threads of the nodes would keep the process alive
        });
        String cluster = CLUSTER.formatted(FreePorts.find(PORTS).toArray());
        List<NodeConfig> configs = new ArrayList<>();
        for (String id : List.of("n1", "n2", "n3")) {
            Path file =
                    Files.writeString(Path.of(id + ".yaml"), cluster + "node: {id: " + id + ", data-dir: " + id + "}");
            configs.add(NodeConfigLoader.load(file, Map.of()));
        }
        NodeConfig first = configs.get(0);
        LoggingConfigurator.apply(first.log());
        FaultHandler faults = new HaltingFaultHandler();
        List<Node> nodes = runAll(configs, faults);
        nodes.get(0).stop();
        runAll(List.of(first), faults);
        System.exit(ExitCode.OK.number());
    }

    private static List<Node> runAll(List<NodeConfig> configs, FaultHandler faults) throws Exception {
        List<Callable<Node>> tasks = configs.stream()
                .<Callable<Node>>map(config -> () -> run(config, faults))
                .toList();
        List<Node> nodes = new ArrayList<>();
        for (Future<Node> task :
                Executors.newCachedThreadPool().invokeAll(tasks, TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            nodes.add(task.get());
        }
        return nodes;
    }

    private static Node run(NodeConfig config, FaultHandler faults) throws StartException, IOException {
        Node node = Node.start(config, faults);
        while (!node.isReady()) {
            LockSupport.parkNanos(READY_POLL.toNanos());
        }
        // The status codes are ignored, because an election may fail a request.
        HttpURLConnection register = request(config, "/register");
        register.setDoOutput(true);
        register.getOutputStream().write("{\"service\":\"a\",\"address\":\"a:1\"}".getBytes(StandardCharsets.UTF_8));
        register.getResponseCode();
        for (String path : List.of("/readyz", "/v1/namespaces/default/services/a/instances")) {
            request(config, path).getResponseCode();
        }
        CdsTrainingGrpcCalls.sendTo(
                config.self().grpc().toString(),
                config.self().id(),
                CLIENTS_PER_NODE,
                NodeThreads.threadPerTask("client"));
        return node;
    }

    private static HttpURLConnection request(NodeConfig config, String path) throws IOException {
        URI uri = URI.create("http://" + config.self().http().orElseThrow() + path);
        return (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    }
}
