package io.serviceregistry.node.raft.storage;

import io.serviceregistry.node.codec.file.SnapshotFile;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the newest snapshot in the background while the rest of the node is built. This is only a read-only optimization: if it fails, or
 * if the file is replaced meanwhile, {@link #readState} reads the requested file itself. Thread-safe.
 */
public final class SnapshotPreload {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotPreload.class);

    /** Distinguishes a file from another one that is later moved to the same path. */
    private record Identity(Path file, @Nullable Object key, long size, FileTime modified) {
        static Identity of(Path file) throws IOException {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return new Identity(
                    file.toRealPath(), attributes.fileKey(), attributes.size(), attributes.lastModifiedTime());
        }
    }

    private record Loaded(Identity identity, RegistryState state) {}

    private final CompletableFuture<Optional<Identity>> verified = new CompletableFuture<>();

    /** The preloaded state; null once it has been used, because a state is mutable and must not stay in memory after it is replaced. */
    private final AtomicReference<@Nullable CompletableFuture<Optional<Loaded>>> pending = new AtomicReference<>();

    private SnapshotPreload() {}

    /** Returns an instance that has preloaded nothing. */
    public static SnapshotPreload none() {
        SnapshotPreload none = new SnapshotPreload();
        none.verified.complete(Optional.empty());
        return none;
    }

    /** Starts reading the newest snapshot in the Raft storage directory, if there is one. */
    public static SnapshotPreload start(Path storageDir, String clusterId, Executor executor) {
        SnapshotPreload preload = new SnapshotPreload();
        preload.pending.set(CompletableFuture.supplyAsync(() -> preload.load(storageDir, clusterId), executor)
                .whenComplete((loaded, failure) -> preload.verified.complete(Optional.empty())));
        return preload;
    }

    private Optional<Loaded> load(Path storageDir, String clusterId) {
        Path directory =
                RaftPaths.groupDirectory(storageDir, clusterId).resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME);
        try {
            List<Path> files = Files.isDirectory(directory) ? SnapshotDirectory.files(directory) : List.of();
            if (files.isEmpty()) {
                return Optional.empty();
            }
            Identity identity = Identity.of(files.get(0));
            RegistryState state = SnapshotFile.readState(
                    identity.file(), clusterId, StateImage.empty(), () -> verified.complete(Optional.of(identity)));
            return Optional.of(new Loaded(identity, state));
        } catch (IOException | RuntimeException e) {
            LOG.debug("Failed to preload a snapshot from {}", directory, e);
            return Optional.empty();
        }
    }

    /** Returns whether a snapshot is intact, like {@link SnapshotFile#isIntact}, but waits for and reuses the preload's checksum. */
    boolean isIntact(Path file) throws IOException {
        return verified.join().equals(Optional.of(Identity.of(file))) || SnapshotFile.isIntact(file);
    }

    /** Returns the state in a snapshot, like {@link SnapshotFile#readState}. The first call waits for the preload. */
    public RegistryState readState(Path file, String clusterId, StateImage replaced) throws IOException {
        CompletableFuture<Optional<Loaded>> first = pending.getAndSet(null);
        Optional<Loaded> loaded = first == null ? Optional.empty() : first.join();
        return loaded.isPresent() && loaded.get().identity().equals(Identity.of(file))
                ? loaded.get().state()
                : SnapshotFile.readState(file, clusterId, replaced, () -> {});
    }

    /** Releases the preloaded state if it has not been used. */
    public void discard() {
        pending.set(null);
    }
}
