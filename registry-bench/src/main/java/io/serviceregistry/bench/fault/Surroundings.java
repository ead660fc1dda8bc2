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
 * What the nodes of a run have around them that faults can be done to, beside their processes: nothing, until something is added
 * before they start. Knows what this machine could not give.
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

    /** Whether something can be had here; otherwise what it was for is skipped. */
    boolean has(String what, Optional<String> missing) {
        missing.ifPresent(why -> skipped.add(what + ": " + why));
        return missing.isEmpty();
    }

    /** A network namespace for each node. */
    void addNetwork() {
        NetworkNamespaces namespaces = NetworkNamespaces.create(nodes.size());
        atEnd(namespaces::close);
        network = namespaces;
        site = namespaces;
    }

    /** Wall clocks that can be moved; after the network. */
    void addClocks() {
        MovableClocks movable = MovableClocks.of(site, directory);
        clocks = movable;
        site = movable;
    }

    /** A disk for each node whose power can be cut. */
    void addPower() {
        PowerDisks cut = PowerDisks.create(directory, nodes);
        atEnd(cut::close);
        disks = cut;
    }

    /** A disk for a node that can be filled. */
    SmallDisk addSmallDisk(String node) {
        SmallDisk disk = SmallDisk.mount(directory.resolve(node), SMALL_DISK_MEGABYTES);
        atEnd(disk::close);
        return disk;
    }

    /** Where the nodes run. */
    Site site() {
        return site;
    }

    /** What cannot be done here, with the reason. */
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
            throw new IllegalStateException("a fault of what the nodes do not have around them");
        }
        return part;
    }

    /** Leaves what is on disks that go with this beside them. */
    void keep() {
        if (disks != null) {
            disks.keep();
        }
    }

    /** Has something ended before all that was there earlier. */
    synchronized void atEnd(Runnable end) {
        ends.push(end);
    }

    /** Any number of times, and by any thread. */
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
