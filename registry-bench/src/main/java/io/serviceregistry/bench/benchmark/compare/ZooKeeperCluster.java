package io.serviceregistry.bench.benchmark.compare;

import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.testkit.ServerProcess;
import io.serviceregistry.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Three ZooKeeper servers from Debian's {@code libzookeeper-java} package, with default settings. Like the registry, ZooKeeper fsyncs each
 * write on a quorum.
 */
record ZooKeeperCluster(List<ServerProcess> processes, List<String> addresses) implements BenchmarkedCluster {
    static final Path PROGRAM = Path.of("/usr/share/java/zookeeper.jar");
    private static final String CONFIG = """
        tickTime=2000
        initLimit=10
        syncLimit=5
        admin.enableServer=false
        server.1=127.0.0.1:%d:%d;127.0.0.1:%d
        server.2=127.0.0.1:%d:%d;127.0.0.1:%d
        server.3=127.0.0.1:%d:%d;127.0.0.1:%d
        # ZooKeeper fails on a path of one character.
        dataDir=./.
        """;

    /** Starts the servers and returns immediately. */
    static ZooKeeperCluster start(BenchmarkClusterFactory testbed) {
        List<Integer> ports = FreePorts.find(9);
        List<ServerProcess> processes = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            Path directory = testbed.newDirectory("zookeeper-" + id);
            String myId = Integer.toString(id);
            Unchecked.run(() -> Files.writeString(directory.resolve("myid"), myId));
            Unchecked.run(() -> Files.writeString(directory.resolve("zoo.cfg"), CONFIG.formatted(ports.toArray())));
            List<String> command = testbed.java()
                    .commandFor(PROGRAM.toString(), "org.apache.zookeeper.server.quorum.QuorumPeerMain", "./zoo.cfg");
            processes.add(ServerProcess.start("zookeeper", command, directory, directory.resolve("log")));
            addresses.add("127.0.0.1:" + ports.get(3 * id - 1));
        }
        return new ZooKeeperCluster(processes, addresses);
    }

    @Override
    public String name() {
        return "ZooKeeper";
    }

    @Override
    public LoadTarget target(long seed) {
        return new ZooKeeperLoadTarget(addresses, seed);
    }
}
