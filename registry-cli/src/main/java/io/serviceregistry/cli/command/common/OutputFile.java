package io.serviceregistry.cli.command.common;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.AtomicOutputFile.Writer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The output that the command line names: an {@link AtomicOutputFile}, or a stream such as standard output or a pipe. A stream receives
 * its first byte only once the content is complete.
 */
public final class OutputFile {
    private static final int CHUNK_BYTES = 64 << 10;

    private final CliInvocationContext session;
    private final Path file;
    private final boolean overwrite;

    private OutputFile(CliInvocationContext session, Path file, boolean overwrite) {
        this.session = session;
        this.file = file;
        this.overwrite = overwrite;
    }

    /** Returns the output, and fails early if it is a directory, or a file that must not be overwritten. */
    public static OutputFile at(CliInvocationContext session, Path file, boolean overwrite) {
        if (!FileArgument.isStream(file)) {
            var unused = AtomicOutputFile.at(file, overwrite);
        }
        return new OutputFile(session, file, overwrite);
    }

    /** Like {@link #at}, for content that must not go to a terminal. */
    public static OutputFile binary(CliInvocationContext session, Path file, boolean overwrite) {
        if (FileArgument.isStandardOutput(file) && Boolean.getBoolean("registryctl.tty")) {
            throw new IllegalArgumentException(
                    "the output is binary, and standard output is a terminal: redirect it, or name a file");
        }
        return at(session, file, overwrite);
    }

    /** Writes the content, and returns the writer's result. */
    public <T> T write(Writer<T> writer) throws IOException {
        if (!FileArgument.isStream(file)) {
            return AtomicOutputFile.at(file, overwrite).write(writer);
        }
        Path complete = session.temporaryFile();
        if (!FileArgument.isStandardOutput(file)) {
            // Opened first, so that the writer activates no token that cannot be delivered.
            try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.APPEND)) {
                T written = writer.write(complete);
                Files.copy(complete, out);
                return written;
            }
        }
        T written = writer.write(complete);
        try (InputStream in = Files.newInputStream(complete)) {
            for (byte[] chunk = in.readNBytes(CHUNK_BYTES); chunk.length > 0; chunk = in.readNBytes(CHUNK_BYTES)) {
                session.terminal().write(chunk);
            }
        }
        return written;
    }

    /** Prints the result of the command, unless standard output has the content. The text then goes to standard error. */
    public void report(ObjectNode json, String line) {
        if (FileArgument.isStandardOutput(file)) {
            session.noticeUnlessJson(line);
        } else {
            session.print(json, line);
        }
    }
}
