package io.serviceregistry.bench.soak;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.cluster.TwoDatacenters;
import io.serviceregistry.bench.robustness.harness.MonitoredCluster;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.testkit.NodeJvmCommand;
import io.serviceregistry.testkit.ServerProcess;
import io.serviceregistry.testkit.Unchecked;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Three voters and optional read replicas with all features enabled, and a remote cluster of one node that they mirror. Driven by one thread. */
final class SoakClusters implements AutoCloseable {
    static final String REMOTE = "remote";

    /** The default of a node. A shorter age would hide a leak on a long-lived connection. */
    private static final Duration CONNECTION_AGE = Duration.ofHours(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    // With their default limits, the watch history, the audit log and the backups would still be filling at the end of
    // the run.
    private static final String SETTINGS = """
            consul: {enabled: true}
            eureka: {enabled: true}
            xds: {enabled: true}
            checks: {allow: [loopback]}
            watch: {history-changes: 10000}
            audit: {max-size: 1MB}
            backup: {dir: "%s", interval: 1m, keep: 2}
            """;

    private final MonitoredCluster local;
    private final MonitoredCluster remote;
    private final Map<String, Integer> dnsPorts = new HashMap<>();

    SoakClusters(Path directory, NodeJvmCommand java, UnpackedPackage installation, int replicas) {
        local = secured(new RegistryCluster("local", 3, directory.resolve("local"), java, "", installation)
                .withReplicas(replicas)
                .withHttp()
                .withKeyValueStore());
        remote = secured(new RegistryCluster(REMOTE, 1, directory.resolve(REMOTE), java, "", installation));
        local.cluster().withSettings(id -> SETTINGS.formatted(backupDirectory(id)));
        for (String id : local.allNodes()) {
            int port = FreePorts.find(1).get(0);
            dnsPorts.put(id, port);
            local.cluster().withDns(id, port);
        }
    }

    void start() {
        local.start();
        remote.start();
        TwoDatacenters.setRemote(
                local.cluster(),
                TwoDatacenters.linkTo(remote.cluster())
                        .addNamespaces(InstanceKey.DEFAULT_NAMESPACE)
                        .setToken(remote.cluster().credentials().token()));
    }

    MonitoredCluster local() {
        return local;
    }

    MonitoredCluster remote() {
        return remote;
    }

    InetSocketAddress dnsAddress(String id) {
        return new InetSocketAddress(local.cluster().member(id).host(), Objects.requireNonNull(dnsPorts.get(id)));
    }

    Path backupDirectory(String id) {
        return local.cluster().directory().resolve(id + "-backups");
    }

    /** Throws {@link IllegalStateException} if a node has exited. */
    void requireAlive() {
        local.allNodes().forEach(id -> local.process(id).requireAlive());
        remote.cluster().processes().forEach(ServerProcess::requireAlive);
    }

    @Override
    public void close() {
        Unchecked.cleanUpAll(List.of(local, remote), MonitoredCluster::close);
    }

    private static MonitoredCluster secured(RegistryCluster cluster) {
        return new MonitoredCluster(cluster.withTls(CONNECTION_AGE).withAccessControl(), POLL_INTERVAL);
    }
}
