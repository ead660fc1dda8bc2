package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.robustness.inject.FakeWallClocks;
import io.serviceregistry.bench.robustness.inject.NetworkNamespaces;
import io.serviceregistry.bench.robustness.inject.PowerLossDisks;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.SmallDisk;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The optional infrastructure for fault injection: network namespaces, fake clocks and special disks. Each part must be added before the
 * nodes start. Also records the faults that are skipped because this machine does not support them.
 */
final class FaultEnvironment implements AutoCloseable {
    private static final int SMALL_DISK_MEGABYTES = 256;

    private final Path directory;
    private final List<String> nodes;
    private final List<String> skipped = new ArrayList<>();
    private final Deque<Runnable> cleanups = new ArrayDeque<>();
    private NodeEnvironment site = NodeEnvironment.LOOPBACK;
    private @Nullable NetworkNamespaces network;
    private @Nullable FakeWallClocks clocks;
    private @Nullable PowerLossDisks disks;

    FaultEnvironment(RobustnessPlan plan) {
        this.directory = plan.directory();
        this.nodes = plan.nodeIds();
    }

    /** Returns true if {@code unavailableReason} is empty. Otherwise records the faults as skipped for that reason, and returns false. */
    boolean checkAvailable(String feature, Optional<String> unavailableReason) {
        unavailableReason.ifPresent(reason -> skipped.add(feature + ": " + reason));
        return unavailableReason.isEmpty();
    }

    /** Creates a network namespace for each node. */
    void addNetwork() {
        NetworkNamespaces namespaces = NetworkNamespaces.create(nodes.size());
        onClose(namespaces::close);
        network = namespaces;
        site = namespaces;
    }

    /** Runs the nodes with wall clocks that can be shifted. Must be called after {@link #addNetwork} if both are used. */
    void addClocks() {
        FakeWallClocks movable = FakeWallClocks.of(site, directory);
        clocks = movable;
        site = movable;
    }

    /** Gives each node a disk on which power cuts can be simulated. */
    void addPowerLossDisks() {
        PowerLossDisks cut = PowerLossDisks.create(directory, nodes);
        onClose(cut::close);
        disks = cut;
    }

    /** Gives one node a small disk that can be filled up. */
    SmallDisk addSmallDisk(String node) {
        SmallDisk disk = SmallDisk.mount(directory.resolve(node), SMALL_DISK_MEGABYTES);
        onClose(disk::close);
        return disk;
    }

    /** Returns the site that determines the address and the launch command of each node. */
    NodeEnvironment site() {
        return site;
    }

    /** Returns the faults that this machine does not support, each with the reason. */
    List<String> skipped() {
        return List.copyOf(skipped);
    }

    boolean hasNetwork() {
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
        if (part == null) {
            throw new IllegalStateException("the fault needs a network, clock or disk that was not set up");
        }
        return part;
    }

    /** Copies the contents of the power-cut disks to directories that survive {@link #close}. */
    void saveDisks() {
        if (disks != null) {
            disks.saveCopies();
        }
    }

    /** Registers a cleanup action. Actions run in reverse order of registration. */
    synchronized void onClose(Runnable cleanup) {
        cleanups.push(cleanup);
    }

    /** Runs the cleanup actions. Idempotent and thread-safe. */
    @Override
    public synchronized void close() {
        RuntimeException failure = null;
        while (!cleanups.isEmpty()) {
            try {
                cleanups.pop().run();
            } catch (RuntimeException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
