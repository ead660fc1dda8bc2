package io.serviceregistry.bench.robustness.inject;

import io.serviceregistry.bench.cluster.DirectoryDeleter;
import io.serviceregistry.internal.file.FileMode;
import io.serviceregistry.internal.file.StagedFile;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.SystemCommand;
import io.serviceregistry.testkit.Unchecked;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs nodes with {@code libfaketime}, so that the wall clock of each running node can be shifted independently. Monotonic clocks are not
 * affected. The library rereads the node's offset from a file every second. Not thread-safe.
 */
public record FakeWallClocks(NodeEnvironment site, Path directory, Path library) implements NodeEnvironment {
    /** The maximum time after {@link #shift} until a node sees its new clock offset. */
    public static final Duration MAX_SHIFT_DELAY = Duration.ofSeconds(2);

    private static final Path LIBRARIES = Path.of("/usr/lib");
    private static final String LIBRARY = "faketime/libfaketime.so.1";

    /**
     * Wraps a site, so that its nodes start with libfaketime.
     *
     * @param directory the directory for the files that hold each node's clock offset
     * @throws IllegalStateException if libfaketime is not installed
     */
    public static FakeWallClocks of(NodeEnvironment site, Path directory) {
        return new FakeWallClocks(site, directory, findLibrary());
    }

    /** Returns the reason why clocks cannot be shifted on this machine, or empty if a trial with a JVM succeeds. */
    public static Optional<String> unavailableReason() {
        Path directory = null;
        try {
            directory = Files.createTempDirectory("clock-");
            FakeWallClocks clocks = of(NodeEnvironment.LOOPBACK, directory);
            clocks.shift("trial", FakeClockVerifier.OFFSET);
            return FakeClockVerifier.verify(SystemCommand.run(clocks.command("trial", FakeClockVerifier.command())));
        } catch (IllegalStateException | UncheckedIOException | IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } finally {
            if (directory != null) {
                DirectoryDeleter.delete(directory);
            }
        }
    }

    @Override
    public String host(String nodeId) {
        return site.host(nodeId);
    }

    @Override
    public List<String> command(String nodeId, List<String> command) {
        if (!Files.exists(file(nodeId))) {
            shift(nodeId, Duration.ZERO);
        }
        List<String> clocked = new ArrayList<>(List.of(
                "env",
                "LD_PRELOAD=" + library,
                "FAKETIME_TIMESTAMP_FILE=" + file(nodeId),
                "FAKETIME_CACHE_DURATION=1",
                // Leaves the monotonic clock unchanged. Without the second variable, timed waits on it return
                // immediately.
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                "FAKETIME_FORCE_MONOTONIC_FIX=0",
                "NO_FAKE_STAT=1"));
        clocked.addAll(command);
        return site.command(nodeId, clocked);
    }

    /** Sets the offset of a node's wall clock from real time. The offset may be negative. */
    public void shift(String nodeId, Duration offset) {
        byte[] content = "%+d%n".formatted(offset.toSeconds()).getBytes(StandardCharsets.UTF_8);
        Unchecked.run(() -> StagedFile.replaceWithoutFsync(file(nodeId), content, FileMode.DEFAULT));
    }

    private Path file(String nodeId) {
        return directory.resolve(nodeId + ".clock");
    }

    private static Path findLibrary() {
        List<Path> directories = new ArrayList<>(List.of(LIBRARIES));
        try (DirectoryStream<Path> architectures = Files.newDirectoryStream(LIBRARIES, "*-linux-*")) {
            architectures.forEach(directories::add);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return directories.stream()
                .map(parent -> parent.resolve(LIBRARY))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no " + LIBRARY + " below " + LIBRARIES));
    }
}
