package io.serviceregistry.node.boot;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.net.limits.PortLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Warns about settings with which a node starts on this machine, but does not work as configured. Only {@code --check} runs it, because an
 * unresponsive backup disk or name server must not block a start. Writes nothing.
 */
record MachineCheck(NodeConfig config, long heapBytes, Consumer<String> warnings) {

    private static final Pattern VOLATILE_OR_REMOTE = Pattern.compile("tmpfs|ramfs|nfs.*|cifs|smb.*");

    void run() {
        if (config.node().replica().isEmpty()) {
            checkDataDirectory(config.node().dataDir());
            config.backup().dir().ifPresent(this::checkBackupDirectory);
        }
        checkHostNames();
        checkCapacity();
    }

    private void checkDataDirectory(Path directory) {
        String subject = "node.data-dir: " + directory;
        try {
            FileStore store = Files.getFileStore(nearestExisting(directory));
            if (VOLATILE_OR_REMOTE.matcher(store.type()).matches()) {
                warnings.accept(subject + " is on " + store.type() + " (expected: a local disk)");
            }
            if (store.getUsableSpace() < config.raft().logReserveBytes()) {
                warnings.accept(subject + " has less than the " + (config.raft().logReserveBytes() >> 20)
                        + " MiB free that raft.snapshot-size and raft.log-segment-size need");
            }
        } catch (IOException e) {
            warnings.accept(subject + " cannot be examined: " + e);
        }
    }

    private void checkBackupDirectory(Path directory) {
        String subject = "backup.dir: " + directory;
        Path existing = nearestExisting(directory);
        if (!Files.isDirectory(existing) || !Files.isWritable(existing) || !Files.isExecutable(existing)) {
            warnings.accept(subject + " cannot be written, so every scheduled backup fails: " + existing
                    + " is not a writable directory");
            return;
        }
        Path data = config.node().dataDir();
        try {
            if (!config.backup().isDefaultDir()
                    && Files.exists(data)
                    && existing.toRealPath().startsWith(data.toRealPath())) {
                warnings.accept(
                        subject + " is inside node.data-dir through a symbolic link, so it does not outlive the data");
            }
        } catch (IOException e) {
            warnings.accept(subject + " cannot be examined: " + e);
        }
    }

    private void checkHostNames() {
        Set<String> seen = new HashSet<>();
        for (ClusterMember member : config.cluster().members()) {
            for (HostPort address : List.of(member.peer(), member.raft())) {
                if (seen.add(address.host()) && new InetSocketAddress(address.host(), 0).isUnresolved()) {
                    warnings.accept("cluster.members: this machine cannot resolve " + address.host() + ", the host of "
                            + member.id());
                }
            }
        }
    }

    private void checkCapacity() {
        long retainedBytes = config.watch().historyBytes()
                + config.limits().queueBytes()
                + 3 * config.raft().logSegmentBytes()
                + (config.kv().enabled() ? config.kv().maxBytes() : 0);
        if (retainedBytes > heapBytes) {
            warnings.accept(
                    "watch.history-size, limits.lane-size, kv.max-size and three times raft.log-segment-size allow "
                            + (retainedBytes >> 20) + " MiB, but the heap has " + (heapBytes >> 20) + " MiB");
        }
        int connections = PortLimits.forClients(config).connections();
        if (connections < config.limits().maxConnections()) {
            warnings.accept("limits.max-connections: this process's limit on open files allows only " + connections
                    + " connections");
        }
    }

    /** Returns the path or its nearest ancestor that exists. A dangling link counts, because no directory can be created in its place. */
    private static Path nearestExisting(Path path) {
        Path parent = path.toAbsolutePath().getParent();
        return parent == null || Files.exists(path, LinkOption.NOFOLLOW_LINKS) ? path : nearestExisting(parent);
    }
}
