package io.serviceregistry.cli.template;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.internal.file.FileMode;
import io.serviceregistry.internal.file.StagedFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replaces files atomically, so that a reader sees either the old or the new content. No file is replaced until all are staged on disk and
 * have passed validation. A {@linkplain BindMountDetector bind-mounted} file must keep its inode, so it is overwritten in place, which is not
 * atomic.
 */
public final class AtomicFileWriter {
    private final Predicate<Path> keepsInode;
    private final @Nullable Consumer<List<Path>> check;

    private record Change(
            Path file,
            byte[] bytes,
            boolean inPlace,
            @Nullable StagedFile candidate) {}

    /**
     * Creates a writer.
     *
     * @param inPlace whether to overwrite every existing file in place, for mounts that cannot be detected
     * @param check receives, for each target in order, a file with its new content, and throws to reject them all
     */
    public AtomicFileWriter(boolean inPlace, @Nullable Consumer<List<Path>> check) {
        this.keepsInode = inPlace ? file -> true : new BindMountDetector(Path.of("/proc"))::contains;
        this.check = check;
    }

    /** Writes the files whose content differs, and passes each of them to {@code replaced}. Symbolic links are preserved. */
    public void write(Map<Path, String> texts, Consumer<Path> replaced) {
        List<Change> changes = new ArrayList<>();
        try {
            try {
                List<Path> candidates = new ArrayList<>();
                for (Map.Entry<Path, String> text : texts.entrySet()) {
                    candidates.add(stage(text.getKey(), text.getValue().getBytes(StandardCharsets.UTF_8), changes));
                }
                if (check != null && !changes.isEmpty()) {
                    check.accept(candidates);
                }
                for (Change change : changes) {
                    apply(change);
                    replaced.accept(change.file());
                }
            } finally {
                for (Change change : changes) {
                    if (change.candidate() != null) {
                        change.candidate().close();
                    }
                }
            }
        } catch (IOException e) {
            throw new CliException(
                    CliExitCode.FAILED,
                    "NOT_WRITTEN",
                    "cannot write " + texts.keySet() + ": " + e.getClass().getSimpleName() + ": " + e.getMessage());
        }
    }

    /** Stages the new content if it differs from the file's, and returns the path to validate. */
    private Path stage(Path named, byte[] bytes, List<Change> changes) throws IOException {
        boolean exists = Files.exists(named);
        Path file = exists ? named.toRealPath() : named;
        if (exists && Files.size(file) == bytes.length && Arrays.equals(Files.readAllBytes(file), bytes)) {
            return file;
        }
        if (exists && keepsInode.test(file)) {
            if (!Files.isWritable(file)) {
                throw new AccessDeniedException(file.toString());
            }
            // Use the temporary directory, because in a container the target's folder is often read-only.
            Path scratch = Path.of(System.getProperty("java.io.tmpdir"), "registryctl");
            StagedFile candidate = check == null ? null : StagedFile.create(scratch, FileMode.OWNER_ONLY);
            changes.add(new Change(file, bytes, true, candidate));
            return candidate == null ? file : Files.write(candidate.path(), bytes);
        }
        StagedFile staged = StagedFile.create(file, exists ? FileMode.OWNER_ONLY : FileMode.DEFAULT);
        changes.add(new Change(file, bytes, false, staged));
        if (exists) {
            // Copying preserves the owner, if permitted.
            Files.copy(file, staged.path(), StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
            FileMode.OWNER_ONLY.applyTo(staged.path());
        }
        staged.write(bytes);
        if (exists) {
            FileMode.copy(file, staged.path());
        }
        return staged.path();
    }

    private static void apply(Change change) throws IOException {
        if (!change.inPlace()) {
            Objects.requireNonNull(change.candidate()).rename();
            return;
        }
        byte[] old = Files.readAllBytes(change.file());
        try (RandomAccessFile file = new RandomAccessFile(change.file().toFile(), "rw")) {
            try {
                overwrite(file, change.bytes());
            } catch (IOException e) {
                overwrite(file, old); // works on a full disk: the old blocks are still allocated
                throw e;
            }
        }
    }

    /** Overwrites a file and truncates it afterwards, so that a reader never sees it empty. */
    private static void overwrite(RandomAccessFile file, byte[] bytes) throws IOException {
        file.seek(0);
        file.write(bytes);
        file.setLength(bytes.length);
        file.getFD().sync();
    }
}
