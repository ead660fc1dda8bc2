package io.serviceregistry.bench.cluster;

import io.serviceregistry.testkit.Site;
import io.serviceregistry.testkit.SystemCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs nodes with {@code libfaketime}, so that the wall clock of each running node can be shifted independently. Monotonic clocks are not
 * affected. The library rereads the node's offset from a file every second. Not thread-safe.
 */
public final class MovableClocks implements Site {
    /** The maximum time after {@link #move} until a node sees its new clock offset. */
    public static final Duration SEEN_WITHIN = Duration.ofSeconds(2);

    private static final Path LIBRARIES = Path.of("/usr/lib");
    private static final String LIBRARY = "faketime/libfaketime.so.1";

    private final Site site;
    private final Path directory;
    private final Path library;

    private MovableClocks(Site site, Path directory, Path library) {
        this.site = site;
        this.directory = directory;
        this.library = library;
    }

    /**
     * Wraps a site, so that its nodes start with libfaketime.
     *
     * @param directory the directory for the files that hold each node's clock offset
     * @throws IllegalStateException if libfaketime is not installed
     */
    public static MovableClocks of(Site site, Path directory) {
        return new MovableClocks(site, directory, library());
    }

    /** Returns the reason why clocks cannot be shifted on this machine, or empty if a trial with a JVM succeeds. */
    public static Optional<String> missing() {
        Path directory = null;
        try {
            directory = Files.createTempDirectory("clock-");
            MovableClocks clocks = of(Site.LOOPBACK, directory);
            clocks.move("trial", ClockTrial.MOVED);
            return ClockTrial.judge(SystemCommand.run(clocks.command("trial", ClockTrial.command())));
        } catch (IllegalStateException | UncheckedIOException | IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } finally {
            if (directory != null) {
                DirectoryTree.delete(directory);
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
            move(nodeId, Duration.ZERO);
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
    public void move(String nodeId, Duration by) {
        try {
            Path next = Files.writeString(directory.resolve(nodeId + ".clock.next"), "%+d%n".formatted(by.toSeconds()));
            Files.move(next, file(nodeId), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path file(String nodeId) {
        return directory.resolve(nodeId + ".clock");
    }

    private static Path library() {
        List<Path> places = new ArrayList<>(List.of(LIBRARIES));
        try (DirectoryStream<Path> architectures = Files.newDirectoryStream(LIBRARIES, "*-linux-*")) {
            architectures.forEach(places::add);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return places.stream()
                .map(place -> place.resolve(LIBRARY))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no " + LIBRARY + " below " + LIBRARIES));
    }
}
