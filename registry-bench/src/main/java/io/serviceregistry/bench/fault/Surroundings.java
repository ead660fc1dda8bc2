package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.cluster.MovableClocks;
import io.serviceregistry.bench.cluster.NetworkNamespaces;
import io.serviceregistry.bench.cluster.PowerDisks;
import io.serviceregistry.testkit.Site;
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
final class Surroundings implements AutoCloseable {
    private static final int SMALL_DISK_MEGABYTES = 256;

    private final Path directory;
    private final List<String> nodes;
    private final List<String> skipped = new ArrayList<>();
    private final Deque<Runnable> ends = new ArrayDeque<>();
    private Site site = Site.LOOPBACK;
    private @Nullable NetworkNamespaces network;
    private @Nullable MovableClocks clocks;
    private @Nullable PowerDisks disks;

    Surroundings(FaultPlan plan) {
        this.directory = plan.directory();
        this.nodes = plan.nodeIds();
    }

    /** Returns true if {@code missing} is empty. Otherwise records the faults as skipped for that reason, and returns false. */
    boolean has(String what, Optional<String> missing) {
        missing.ifPresent(why -> skipped.add(what + ": " + why));
        return missing.isEmpty();
    }

    /** Creates a network namespace for each node. */
    void addNetwork() {
        NetworkNamespaces namespaces = NetworkNamespaces.create(nodes.size());
        atEnd(namespaces::close);
        network = namespaces;
        site = namespaces;
    }

    /** Runs the nodes with wall clocks that can be shifted. Must be called after {@link #addNetwork} if both are used. */
    void addClocks() {
        MovableClocks movable = MovableClocks.of(site, directory);
        clocks = movable;
        site = movable;
    }

    /** Gives each node a disk on which power cuts can be simulated. */
    void addPower() {
        PowerDisks cut = PowerDisks.create(directory, nodes);
        atEnd(cut::close);
        disks = cut;
    }

    /** Gives one node a small disk that can be filled up. */
    SmallDisk addSmallDisk(String node) {
        SmallDisk disk = SmallDisk.mount(directory.resolve(node), SMALL_DISK_MEGABYTES);
        atEnd(disk::close);
        return disk;
    }

    /** Returns the site that determines the address and the launch command of each node. */
    Site site() {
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
        return there(network);
    }

    MovableClocks clocks() {
        return there(clocks);
    }

    PowerDisks disks() {
        return there(disks);
    }

    private static <T> T there(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("the fault needs a network, clock or disk that was not set up");
        }
        return part;
    }

    /** Copies the contents of the power-cut disks to directories that survive {@link #close}. */
    void keep() {
        if (disks != null) {
            disks.keep();
        }
    }

    /** Registers a cleanup action. Actions run in reverse order of registration. */
    synchronized void atEnd(Runnable end) {
        ends.push(end);
    }

    /** Runs the cleanup actions. Idempotent and thread-safe. */
    @Override
    public synchronized void close() {
        RuntimeException failure = null;
        while (!ends.isEmpty()) {
            try {
                ends.pop().run();
            } catch (RuntimeException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
