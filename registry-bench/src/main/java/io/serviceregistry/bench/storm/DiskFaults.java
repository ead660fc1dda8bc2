package io.serviceregistry.bench.storm;

import io.serviceregistry.bench.storm.Kind.Reach;
import io.serviceregistry.testkit.SmallDisk;
import io.serviceregistry.testkit.Strace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Disk faults: slow or failing fsync, failing writes and a full disk. */
public final class DiskFaults {
    /** The node's exit code for a disk failure; see docs/runbooks.md. */
    private static final int DISK_FAILED = 72;

    private static final Duration ENDS_WITHIN = Duration.ofSeconds(30);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(20);

    /** The disk faults that strace injects into the system calls of a node. */
    public static final List<Kind> TRACED = List.of(
            // Delays each fsync of the Raft log by 0.2 to 1 s.
            Kind.of("slow fdatasync", Reach.ONE, (ground, victims, random) -> {
                ground.attack(victims.get(0));
                Strace slow = Strace.attach(
                        ground.process(victims.get(0)).pid(),
                        "-e",
                        "trace=fdatasync",
                        "-e",
                        "inject=fdatasync:delay_enter=" + random.nextInt(200_000, 1_000_000));
                return Injury.of(Kind.between(3_000, 8_000, random), slow::close);
            }),
            Kind.of(
                            "failing fdatasync",
                            Reach.ONE,
                            (ground, victims, random) -> failing(
                                    ground,
                                    victims.get(0),
                                    "-e",
                                    "trace=fdatasync",
                                    "-e",
                                    "inject=fdatasync:error=EIO:when=1"))
                    .alone(),
            // Fails each write to the open log segment with ENOSPC.
            Kind.of(
                            "failing log write",
                            Reach.ONE,
                            (ground, victims, random) -> failing(
                                    ground,
                                    victims.get(0),
                                    "-P",
                                    openLog(ground.data(victims.get(0))).toString(),
                                    "-e",
                                    "trace=write,pwrite64",
                                    "-e",
                                    "inject=write,pwrite64:error=ENOSPC"))
                    .alone());

    private DiskFaults() {}

    /** Returns a fault that fills a node's small disk completely, and frees the space after the node has exited. */
    public static Kind full(String node, SmallDisk disk) {
        return Kind.of("full disk", Reach.ONE, (ground, victims, random) -> {
                    ground.attack(node);
                    ground.mayEnd(node);
                    disk.fill();
                    ground.growLog(); // uses up the space that the log has preallocated
                    return deadly(ground, node, disk::empty);
                })
                .alone()
                .onlyOf(node);
    }

    private static Injury failing(Ground ground, String node, String... options) {
        ground.attack(node);
        ground.mayEnd(node);
        return deadly(ground, node, Strace.attach(ground.process(node).pid(), options)::close);
    }

    /**
     * Returns a fault that must make the node exit with {@link #DISK_FAILED}. The node only notices it on a write, so it must not be
     * partitioned.
     */
    private static Injury deadly(Ground ground, String node, Runnable undo) {
        return new Injury(Duration.ofSeconds(1), () -> {
            awaitEnd(ground, node);
            undo.run();
            awaitEnd(ground, node); // the exit of a traced process may only show after strace detaches
            Optional<String> wrong = judge(ground, node);
            ground.restart(node);
            return wrong;
        });
    }

    private static void awaitEnd(Ground ground, String node) {
        long endNanos = System.nanoTime() + ENDS_WITHIN.toNanos();
        while (ground.process(node).isAlive() && System.nanoTime() - endNanos < 0) {
            ground.elapse(LOOK_AGAIN);
        }
    }

    private static Optional<String> judge(Ground ground, String node) {
        OptionalInt code = ground.process(node).exitCode();
        if (code.isEmpty()) {
            ground.process(node).kill();
            return Optional.of(node + " kept running although its disk had failed");
        }
        return code.getAsInt() == DISK_FAILED
                ? Optional.empty()
                : Optional.of(node + " exited with code " + code.getAsInt() + " after a disk failure (expected: "
                        + DISK_FAILED + ')');
    }

    private static Path openLog(Path data) {
        try (Stream<Path> files = Files.walk(data.resolve("raft"))) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_inprogress"))
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("no open log segment in " + data));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
