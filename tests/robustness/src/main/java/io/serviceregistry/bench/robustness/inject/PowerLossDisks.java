package io.serviceregistry.bench.robustness.inject;

import io.serviceregistry.bench.cluster.DirectoryDeleter;
import io.serviceregistry.bench.robustness.storage.TornWriteSimulator;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.ServerProcess;
import io.serviceregistry.testkit.SystemCommand;
import io.serviceregistry.testkit.Unchecked;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * Gives each node a disk on which a power cut can be simulated. A cut loses all data that the node has not fsynced, including directory
 * entries, and tears the writes in progress.
 *
 * <p>Each disk is an ext4 image on one shared file system in memory. A cut first freezes the shared file system, which stops all disks at
 * the same instant: the nodes continue to write to the page cache, but no fsync returns. The frozen images therefore hold everything that
 * was synced. Their copies become the disks, and {@link TornWriteSimulator} adds a random subset of the other sectors. Two mount options keep
 * the kernel from syncing on its own: the journal is committed only every five minutes, and a file that replaces another is not flushed
 * early.
 *
 * <p>Needs root and loop devices; see {@link #unavailableReason}. Not thread-safe.
 */
public final class PowerLossDisks implements AutoCloseable {
    private static final String SIZE = "1g"; // sparse, so only written blocks use memory
    private static final String SHARED_SIZE = "6g"; // enough for five nodes
    private static final String MOUNT = "mount -o loop,commit=300,noauto_da_alloc ";
    private static final Duration UNMOUNT_TIMEOUT = Duration.ofSeconds(15); // killed processes release files late
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

    /** The time between the freeze and the kill, in which the nodes write their next entries. */
    private static final Duration WRITE_WINDOW = Duration.ofMillis(40);

    private static final Duration TIMESTAMP_RESOLUTION = Duration.ofSeconds(1);

    private final Path directory;
    private final Path memory;
    private final Path images;
    private final Map<String, FileTime> syncedAt = new HashMap<>();
    private final Deque<Path> mounted = new ArrayDeque<>(); // newest first, which is the order of unmounting

    private PowerLossDisks(Path directory) {
        this.directory = directory;
        this.memory = directory.resolve("memory");
        this.images = directory.resolve("images");
    }

    /** Returns the reason why power cuts cannot be simulated by this user on this machine, or empty if a trial succeeds. */
    public static Optional<String> unavailableReason() {
        return Unchecked.findFailure(() -> {
            Path trial = Files.createTempDirectory("registry-power-");
            try (PowerLossDisks disks = create(trial, List.of("n1"))) {
                disks.cut(Map.of(), new SplittableRandom(0));
            } finally {
                DirectoryDeleter.delete(trial);
            }
        });
    }

    /**
     * Creates a disk for each node, and mounts it on a subdirectory named after the node.
     *
     * @param directory the parent directory of the mount points and the disk images
     * @throws IllegalStateException if the setup fails, after unmounting the disks created so far
     */
    public static PowerLossDisks create(Path directory, Collection<String> nodeIds) {
        PowerLossDisks disks = new PowerLossDisks(directory);
        try {
            disks.mount(disks.memory, "mount -t tmpfs registry-power ");
            Path shared = disks.memory.resolve("shared.ext4"); // tmpfs itself cannot be frozen
            SystemCommand.run("truncate -s " + SHARED_SIZE + ' ' + shared);
            SystemCommand.run("mkfs.ext4 -q -F -O ^has_journal -N 64 " + shared);
            disks.mount(disks.images, "mount -o loop,noatime " + shared + ' ');
            for (String nodeId : nodeIds) {
                Path image = disks.image(nodeId);
                SystemCommand.run("truncate -s " + SIZE + ' ' + image);
                SystemCommand.run("mkfs.ext4 -q -F -J size=4 -N 8192 " + image);
                disks.mount(disks.disk(nodeId), MOUNT + image + ' ');
                Unchecked.run(
                        () -> Files.delete(disks.disk(nodeId).resolve("lost+found"))); // a node rejects unknown files
            }
            return disks;
        } catch (IllegalStateException | UncheckedIOException e) {
            disks.close();
            throw e;
        }
    }

    /** Cuts the power of nodes at the same instant, which kills their processes. The nodes can be restarted on return. */
    public void cut(Map<String, ServerProcess> nodes, RandomGenerator random) {
        freezeAndKill(nodes);
        try {
            for (String nodeId : new TreeSet<>(nodes.keySet())) {
                TornWriteSimulator unsynced =
                        TornWriteSimulator.read(disk(nodeId), syncedAt.getOrDefault(nodeId, FileTime.fromMillis(0)));
                unmount(disk(nodeId));
                Files.delete(image(nodeId));
                SystemCommand.run("cp --sparse=always " + frozenCopy(nodeId) + ' ' + image(nodeId));
                mount(disk(nodeId), MOUNT + image(nodeId) + ' ');
                unsynced.tear(disk(nodeId), random);
                syncedAt.put(nodeId, FileTime.from(Instant.now().minus(TIMESTAMP_RESOLUTION)));
            }
            SystemCommand.run("sync -f " + images); // otherwise the next freeze has to write the images first
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Synchronized with {@link #close}, which a shutdown hook may call: a frozen file system would block it. */
    private synchronized void freezeAndKill(Map<String, ServerProcess> nodes) {
        SystemCommand.run("fsfreeze --freeze " + images);
        try {
            LockSupport.parkNanos(WRITE_WINDOW.toNanos());
            // A process that is blocked in fsync exits only after the thaw, but it executes no further instruction.
            nodes.values().forEach(process -> process.signal("KILL"));
            for (String nodeId : nodes.keySet()) {
                SystemCommand.run("cp --sparse=always " + image(nodeId) + ' ' + frozenCopy(nodeId));
            }
        } finally {
            SystemCommand.run("fsfreeze --unfreeze " + images);
        }
        ServerProcess.killAll(nodes.values());
    }

    /** Copies the contents of each disk to a sibling directory, which survives {@link #close}. */
    public void saveCopies() {
        mounted.stream()
                .filter(point -> !point.equals(images) && !point.equals(memory))
                .forEach(point -> SystemCommand.run("cp -a " + point + ' ' + point + ".kept"));
    }

    private Path disk(String nodeId) {
        return directory.resolve(nodeId);
    }

    private Path image(String nodeId) {
        return images.resolve(nodeId + ".ext4");
    }

    private Path frozenCopy(String nodeId) {
        return memory.resolve(nodeId + ".left");
    }

    private void mount(Path point, String command) {
        Unchecked.run(() -> Files.createDirectories(point));
        SystemCommand.run(command + point);
        mounted.push(point);
    }

    /** Unmounts a file system, with retries, because a killed process may hold its files open for a moment. */
    private void unmount(Path point) {
        Runnable umount = () -> SystemCommand.run("umount " + point);
        Polling.retry("unmount " + point, UNMOUNT_TIMEOUT, RETRY_INTERVAL, IllegalStateException.class, umount);
        mounted.remove(point);
    }

    /**
     * Unmounts the disks and discards their contents. The processes that use them must have exited. Idempotent.
     *
     * @throws IllegalStateException if a disk cannot be unmounted; the others are still unmounted
     */
    @Override
    public synchronized void close() {
        Unchecked.cleanUpAll(List.copyOf(mounted), this::unmount);
    }
}
