package io.serviceregistry.cli.command;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ExitCode;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** An output file that is written atomically, through a temporary file, and that only its owner can read. */
final class NewFile {
    /** Writes the content to an existing temporary file, and fsyncs it. */
    interface Writer<T> {
        T write(Path file) throws IOException;
    }

    private final Path file;
    private final boolean replaces;

    private NewFile(Path file, boolean replaces) {
        this.file = file;
        this.replaces = replaces;
    }

    /**
     * Returns an output file for the path, and fails early if the path is a directory or must not be overwritten.
     *
     * @param replaces whether an existing file may be overwritten
     */
    static NewFile at(Path file, boolean replaces) {
        NewFile target = new NewFile(file.toAbsolutePath(), replaces);
        target.refuseToReplace();
        return target;
    }

    private void refuseToReplace() {
        if (Files.isDirectory(file)) {
            throw new CliException(ExitCode.USAGE, "IS_DIRECTORY", file + " is a directory (expected: a file in it)");
        }
        if (!replaces && Files.exists(file)) {
            throw new CliException(
                    ExitCode.USAGE, "FILE_EXISTS", file + " already exists; use --force to overwrite it");
        }
    }

    /** Writes the file and returns the writer's result. An existing file stays intact until the new content is complete. */
    <T> T write(Writer<T> writer) throws IOException {
        Path directory = file.getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            throw new CliException(ExitCode.USAGE, "NO_DIRECTORY", directory + " is not a directory");
        }
        Path unfinished =
                // created with owner-only permissions
                Files.createTempFile(directory, file.getFileName() + ".", ".unfinished");
        try {
            T written = writer.write(unfinished);
            refuseToReplace();
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
            try (FileChannel name = FileChannel.open(directory, StandardOpenOption.READ)) {
                name.force(true);
            }
            return written;
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }
}
