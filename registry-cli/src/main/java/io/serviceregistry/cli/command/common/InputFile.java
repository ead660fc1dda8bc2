package io.serviceregistry.cli.command.common;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a file that the command line names, where {@code -} means standard input. */
public final class InputFile {
    /** Reads the content of a stream. */
    public interface Reader<T> {
        T read(InputStream in) throws IOException;
    }

    private InputFile() {}

    /** Returns the file itself, or for a stream a private copy, which can be read repeatedly and is deleted when the command ends. */
    public static Path seekable(CliInvocationContext session, Path file) throws IOException {
        if (!FileArgument.isStream(file)) {
            return file;
        }
        Path copy = session.temporaryFile();
        try (OutputStream out = Files.newOutputStream(copy)) {
            long unused = read(file.toString(), in -> in.transferTo(out));
        }
        return copy;
    }

    /** Returns the result of the reader, or fails with a usage error if the file cannot be read. */
    public static <T> T read(String name, Reader<T> reader) {
        try (InputStream in =
                FileArgument.isStandardInput(Path.of(name)) ? System.in : Files.newInputStream(Path.of(name))) {
            return reader.read(in);
        } catch (IOException e) {
            String cause = e instanceof NoSuchFileException
                    ? "no such file"
                    : e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
            throw new CliException(CliExitCode.USAGE, "NO_FILE", "cannot read " + name + ": " + cause);
        }
    }
}
