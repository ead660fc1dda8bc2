package io.serviceregistry.bench.benchmark.compare;

import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.ServerProcess;
import io.serviceregistry.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Three loopback servers that provide Consul's HTTP API: either Consul servers or registry nodes. */
public record ConsulApiCluster(
        String name, List<ServerProcess> processes, List<Integer> httpPorts, List<Integer> dnsPorts)
        implements BenchmarkedCluster {

    /** Consul's default configuration, except that it is restricted to loopback and has no WAN port. */
    private static final String CONFIG = """
        {
          "node_name": "%s", "data_dir": "%1$s", "server": true, "bootstrap_expect": 3, "log_level": "warn",
          "bind_addr": "127.0.0.1", "client_addr": "127.0.0.1", "disable_update_check": true,
          "ports": {"http": %d, "server": %d, "serf_lan": %d, "serf_wan": -1, "dns": %d},
          "retry_join": ["127.0.0.1:%d"], "retry_interval": "1s"
        }
        """;

    /** Starts Consul in an existing directory and returns immediately. */
    public static ConsulApiCluster start(Path directory, Path program) {
        List<Integer> http = FreePorts.find(3);
        List<Integer> raft = FreePorts.find(3);
        List<Integer> gossip = FreePorts.find(3);
        List<Integer> dns = FreePorts.find(3);
        List<ServerProcess> processes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String id = "c" + (i + 1);
            Path config = directory.resolve(id + ".json");
            String json = CONFIG.formatted(id, http.get(i), raft.get(i), gossip.get(i), dns.get(i), gossip.get(0));
            Unchecked.run(() -> Files.writeString(config, json));
            List<String> command = List.of(program.toString(), "agent", "-config-file=" + config);
            processes.add(ServerProcess.start(id, command, directory, directory.resolve(id + ".log")));
        }
        return new ConsulApiCluster("Consul", processes, http, dns);
    }

    /** Returns the Consul API of a running registry that has it enabled. */
    static ConsulApiCluster of(LaunchedRegistryCluster registry) {
        return new ConsulApiCluster(registry.name(), registry.processes(), registry.ports("http"), List.of());
    }

    /** Waits until every server responds to a consistent read. */
    public void awaitReady() {
        try (ConsulLoadTarget target = new ConsulLoadTarget(httpPorts, 0)) {
            Polling.await(name + " on the ports " + httpPorts, Polling.TIMEOUT, Duration.ofMillis(200), () -> {
                processes.forEach(ServerProcess::requireAlive);
                return target.isReady();
            });
        }
    }

    @Override
    public LoadTarget target(long seed) {
        return new ConsulLoadTarget(httpPorts, seed);
    }
}
