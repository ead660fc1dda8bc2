package io.serviceregistry.testkit;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A small tmpfs file system that can be filled completely. Requires root. Not thread-safe. */
public final class SmallDisk implements AutoCloseable {
    private static final int PAGE_BYTES = 4_096;

    private final Path mountPoint;
    private final Thread shutdownHook = new Thread(this::unmount, "unmount");

    private SmallDisk(Path mountPoint) {
        this.mountPoint = mountPoint;
    }

    /**
     * Mounts a file system. Creates the mount point if it does not exist.
     *
     * @throws IllegalStateException if mounting is not permitted
     */
    public static SmallDisk mount(Path mountPoint, int megabytes) {
        Unchecked.run(() -> Files.createDirectories(mountPoint));
        SystemCommand.run(
                List.of("mount", "-t", "tmpfs", "-o", "size=" + megabytes + "m", "none", mountPoint.toString()));
        SmallDisk disk = new SmallDisk(mountPoint);
        Runtime.getRuntime().addShutdownHook(disk.shutdownHook);
        return disk;
    }

    /** Uses up all free space. */
    public void fill() {
        byte[] page = new byte[PAGE_BYTES];
        try (OutputStream out = Files.newOutputStream(filler())) {
            FileStore store = Files.getFileStore(mountPoint);
            while (store.getUsableSpace() >= page.length) {
                out.write(page);
            }
        } catch (IOException e) {
            // Another writer used the last space, so the disk is full as intended.
        }
    }

    /** Frees the space that {@link #fill} used. */
    public void empty() {
        Unchecked.run(() -> Files.deleteIfExists(filler()));
    }

    private Path filler() {
        return mountPoint.resolve("filler");
    }

    private void unmount() {
        SystemCommand.run(List.of("umount", "-l", mountPoint.toString())); // lazy, because it may still be in use
    }

    /** Unmounts the file system, which discards its content. */
    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        unmount();
    }
}
