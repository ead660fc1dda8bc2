package io.serviceregistry.bench.robustness.inject;

import io.serviceregistry.bench.cluster.NetworkNamespaces;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.SmallDisk;
import io.serviceregistry.testkit.Unchecked;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The optional infrastructure for fault injection: network namespaces, fake clocks and special disks. Each part must be added before the
 * nodes start. Also records the faults that are skipped because this machine does not support them.
 */
public final class FaultInjectionEnvironment implements AutoCloseable {
    private static final int SMALL_DISK_MEGABYTES = 256;

    private final Path directory;
    private final List<String> nodes;
    private final int replicas;
    private final List<String> skipped = new ArrayList<>();
    private final Deque<Runnable> cleanups = new ArrayDeque<>();
    private NodeEnvironment site = NodeEnvironment.LOOPBACK;
    private @Nullable NetworkNamespaces network;
    private @Nullable FakeWallClocks clocks;
    private @Nullable PowerLossDisks disks;

    /** Creates an environment for the nodes n1, n2 and so on, whose files are in the given directory. */
    public FaultInjectionEnvironment(Path directory, int nodes, int replicas) {
        this.replicas = replicas;
        this.directory = directory;
        this.nodes =
                IntStream.rangeClosed(1, nodes).mapToObj(number -> "n" + number).toList();
    }

    /** Returns true if {@code unavailableReason} is empty. Otherwise records the faults as skipped for that reason, and returns false. */
    public boolean checkAvailable(String feature, Optional<String> unavailableReason) {
        unavailableReason.ifPresent(reason -> skipped.add(feature + ": " + reason));
        return unavailableReason.isEmpty();
    }

    /** Gives each node a network namespace. Idempotent. */
    public void addNetwork() {
        if (hasNetwork()) {
            return;
        }
        network = NetworkNamespaces.create(nodes.size(), replicas);
        onClose(network::close);
        site = network;
    }

    /** Runs the nodes with wall clocks that can be shifted. Must be called after {@link #addNetwork} if both are used. */
    public void addClocks() {
        clocks = FakeWallClocks.of(site, directory);
        site = clocks;
    }

    public void addPowerLossDisks() {
        disks = PowerLossDisks.create(directory, nodes);
        onClose(disks::close);
    }

    public SmallDisk addSmallDisk(String node) {
        SmallDisk disk = SmallDisk.mount(directory.resolve(node), SMALL_DISK_MEGABYTES);
        onClose(disk::close);
        return disk;
    }

    /** Returns the site that determines the address and the launch command of each node. */
    public NodeEnvironment site() {
        return site;
    }

    /** Returns the faults that this machine does not support, each with the reason. */
    public List<String> skipped() {
        return List.copyOf(skipped);
    }

    public boolean hasNetwork() {
        return network != null;
    }

    NetworkNamespaces network() {
        return require(network);
    }

    FakeWallClocks clocks() {
        return require(clocks);
    }

    PowerLossDisks disks() {
        return require(disks);
    }

    private static <T> T require(@Nullable T part) {
        return Objects.requireNonNull(part, "the fault needs a network, clock or disk that was not set up");
    }

    /** Copies the contents of the power-cut disks to directories that survive {@link #close}. */
    public void saveDisks() {
        if (disks != null) {
            disks.saveCopies();
        }
    }

    /** Registers a cleanup action. Actions run in reverse order of registration. */
    public synchronized void onClose(Runnable cleanup) {
        cleanups.push(cleanup);
    }

    /** Runs the cleanup actions. Idempotent and thread-safe. */
    @Override
    public synchronized void close() {
        List<Runnable> pending = List.copyOf(cleanups);
        cleanups.clear();
        Unchecked.cleanUpAll(pending, Runnable::run);
    }
}
