package io.serviceregistry.node.backup;

import io.serviceregistry.internal.file.FileMode;
import io.serviceregistry.internal.file.StagedFile;
import io.serviceregistry.node.backup.BackupFileNaming.Entry;
import io.serviceregistry.node.codec.file.BackupFile;
import io.serviceregistry.node.codec.file.BackupMetadata;
import io.serviceregistry.node.codec.file.PeriodicFsyncStream;
import io.serviceregistry.node.core.view.CatalogView;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The files of one {@link BackupFileNaming}, in a directory that other nodes may share. Used by one thread; every method blocks on the disk.
 *
 * @param dataDir the node's data directory
 * @param reserveBytes the space that backups leave free for the Raft log, if they are on the file system of {@code dataDir}
 * @param maxShare the share of the file system that all files in the directory may use together
 */
public record BackupDirectory(Path path, BackupFileNaming series, Path dataDir, long reserveBytes, double maxShare) {

    /** Returns the backups of the series, newest first. */
    List<Entry> list() throws IOException {
        if (Files.notExists(path)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.flatMap(file -> series.parse(String.valueOf(file.getFileName())).stream())
                    .filter(entry -> Files.isRegularFile(fileOf(entry), LinkOption.NOFOLLOW_LINKS))
                    .sorted(Comparator.comparing(Entry::takenAt).reversed())
                    .toList();
        }
    }

    /** Returns true if the files in the directory, including those of other series, exceed their share of the file system. */
    boolean isOverLimit() throws IOException {
        long totalBytes = Files.getFileStore(path).getTotalSpace(); // 0 if the file system does not report it
        try (Stream<Path> files = Files.list(path)) {
            // File.length returns 0 for a file that another node has just deleted.
            return totalBytes > 0
                    && files.mapToLong(file -> file.toFile().length()).sum() > maxShare * totalBytes;
        }
    }

    Path fileOf(Entry entry) {
        return path.resolve(entry.fileName());
    }

    /**
     * Writes a backup and reads it back. The file gets its final name only if it is complete, durable and verified.
     *
     * @param stillTrusted checked last; if it is false, the backup is discarded
     * @return the new file
     */
    Path write(String fileName, CatalogView view, BackupMetadata origin, BooleanSupplier stillTrusted)
            throws IOException {
        if (!Files.isDirectory(path)) {
            Files.createDirectories(path, FileMode.OWNER_ONLY_DIRECTORY.attributesFor(path));
        }
        Path target = path.resolve(fileName);
        try (StagedFile staged = StagedFile.createNamed(target, series.temporaryName())) {
            staged.write(channel -> writeContent(channel, view, origin));
            BackupFile.verify(staged.path());
            if (!stillTrusted.getAsBoolean()) {
                throw new IOException("this node's state has diverged from the majority");
            }
            staged.commit();
        }
        return target;
    }

    private void writeContent(FileChannel channel, CatalogView view, BackupMetadata origin) throws IOException {
        requireSpace(0);
        PeriodicFsyncStream.Syncable step = () -> {
            channel.force(true);
            requireSpace(channel.size());
        };
        BackupFile.write(
                view,
                origin,
                new BufferedOutputStream(new PeriodicFsyncStream(Channels.newOutputStream(channel), step)));
        step.fsync();
    }

    /**
     * Fails if the backup would leave too little space for the data directory, which would stop the node. The node needs space for the log,
     * and for a snapshot about as large as the backup.
     */
    private void requireSpace(long backupBytes) throws IOException {
        long needed = reserveBytes + backupBytes;
        if (sharesFileSystemWithData() && Files.getFileStore(path).getUsableSpace() < needed) {
            throw new IOException("the file system also holds node.data-dir, and has less than the " + (needed >> 20)
                    + " MiB free that the node needs");
        }
    }

    private boolean sharesFileSystemWithData() throws IOException {
        // Compare device ids, because two bind mounts of one device are different file stores.
        return path.getFileSystem().supportedFileAttributeViews().contains("unix")
                ? Files.getAttribute(path, "unix:dev").equals(Files.getAttribute(dataDir, "unix:dev"))
                : Files.getFileStore(path).equals(Files.getFileStore(dataDir));
    }
}
