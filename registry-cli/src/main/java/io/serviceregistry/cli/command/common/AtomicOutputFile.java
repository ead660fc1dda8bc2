package io.serviceregistry.cli.command.common;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.internal.file.FileMode;
import io.serviceregistry.internal.file.StagedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An output file that is written atomically, through a temporary file, and that only its owner can read. */
public final class AtomicOutputFile {
    /** Writes the content to an existing temporary file, and fsyncs it. */
    public interface Writer<T> {
        T write(Path file) throws IOException;
    }

    private final Path file;
    private final boolean overwrite;

    private AtomicOutputFile(Path file, boolean overwrite) {
        this.file = file;
        this.overwrite = overwrite;
    }

    /**
     * Returns an output file for the path, and fails early if the path is a directory or must not be overwritten.
     *
     * @param overwrite whether an existing file may be overwritten
     */
    public static AtomicOutputFile at(Path file, boolean overwrite) {
        AtomicOutputFile target = new AtomicOutputFile(file.toAbsolutePath(), overwrite);
        target.checkTarget();
        return target;
    }

    private void checkTarget() {
        if (Files.isDirectory(file)) {
            throw new CliException(
                    CliExitCode.USAGE, "IS_DIRECTORY", file + " is a directory (expected: a file in it)");
        }
        requireReplaceable(file, overwrite);
    }

    /** Fails if the file exists and may not be overwritten. */
    public static void requireReplaceable(Path file, boolean overwrite) {
        if (!overwrite && Files.exists(file)) {
            throw new CliException(
                    CliExitCode.USAGE, "FILE_EXISTS", file + " already exists; use --force to overwrite it");
        }
    }

    /** Writes the file and returns the writer's result. An existing file stays intact until the new content is complete. */
    public <T> T write(Writer<T> writer) throws IOException {
        Path directory = file.getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            throw new CliException(CliExitCode.USAGE, "NO_DIRECTORY", directory + " is not a directory");
        }
        try (StagedFile staged = StagedFile.create(file, FileMode.OWNER_ONLY)) {
            T written = writer.write(staged.path());
            checkTarget();
            staged.commit();
            return written;
        }
    }
}
