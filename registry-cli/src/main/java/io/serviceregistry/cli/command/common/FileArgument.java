package io.serviceregistry.cli.command.common;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The rule for the name of a file on the command line: {@code -} is never a file. It is rejected unless the argument is declared with
 * {@link OrStream}, and is then read with {@link InputFile} or written with {@link OutputFile}.
 */
public final class FileArgument implements ITypeConverter<Path> {
    private static final String STREAM = "-";
    private static final Set<String> STANDARD_INPUT = Set.of(STREAM, "/dev/stdin", "/dev/fd/0", "/proc/self/fd/0");
    private static final Set<String> STANDARD_OUTPUT = Set.of(STREAM, "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1");

    /** Also accepts {@code -}, for standard input or output. */
    public static final class OrStream implements ITypeConverter<Path> {
        @Override
        public Path convert(String name) {
            return name.equals(STREAM) ? Path.of(name) : new FileArgument().convert(name);
        }
    }

    @Override
    public Path convert(String name) {
        try {
            return path(name);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    /** Returns the path, or throws {@link IllegalArgumentException} for {@code -} and for a blank name, which means the working directory. */
    public static Path path(String name) {
        if (name.isBlank()) {
            throw new IllegalArgumentException("empty (expected: a path)");
        }
        if (name.equals(STREAM)) {
            throw new IllegalArgumentException(
                    "- (expected: a path, because this argument cannot be standard input or output; a file of that name is ./-)");
        }
        return Path.of(name);
    }

    static boolean isStandardInput(Path file) {
        return STANDARD_INPUT.contains(file.toString());
    }

    public static boolean isStandardOutput(Path file) {
        return STANDARD_OUTPUT.contains(file.toString());
    }

    /** Returns true for an open descriptor, a pipe or a device, which can be read only once and must not be replaced. */
    public static boolean isStream(Path file) {
        return isStandardInput(file)
                || isStandardOutput(file)
                || file.toString().matches("/dev/stderr|(/dev|/proc/self)/fd/\\d+")
                || (Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file));
    }
}
