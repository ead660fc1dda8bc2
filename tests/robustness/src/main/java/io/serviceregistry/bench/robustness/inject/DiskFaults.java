package io.serviceregistry.bench.robustness.inject;

import io.serviceregistry.bench.robustness.inject.FaultType.VictimScope;
import io.serviceregistry.testkit.Polling;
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
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Disk faults: slow or failing fsync, failing writes and a full disk. */
public final class DiskFaults {
    /** The node's exit code for a disk failure; see docs/operations/runbooks.md. */
    private static final int DISK_FAILED = 72;

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);

    /** The disk faults that strace injects into the system calls of a node. */
    public static final List<FaultType> SYSCALL_FAULTS = List.of(
            FaultType.of("slow fdatasync", VictimScope.ONE, DiskFaults::delayFsync),
            FaultType.of("failing fdatasync", VictimScope.ONE, DiskFaults::failFsync)
                    .exclusive(),
            FaultType.of("failing log write", VictimScope.ONE, DiskFaults::failLogWrites)
                    .exclusive());

    private DiskFaults() {}

    /** Returns a fault that fills a node's small disk completely, and frees the space after the node has exited. */
    public static FaultType full(String node, SmallDisk disk) {
        return FaultType.of("full disk", VictimScope.ONE, (target, victims, random) -> {
                    target.markFaulty(node);
                    target.expectExit(node);
                    disk.fill();
                    target.growLog(); // uses up the space that the log has preallocated
                    return fatal(target, node, disk::empty);
                })
                .exclusive()
                .onlyOn(node);
    }

    /** Delays each fsync of the Raft log by 0.2 to 1 s. */
    private static InjectedFault delayFsync(FaultTargetCluster target, List<String> victims, RandomGenerator random) {
        target.markFaulty(victims.get(0));
        String delay = "inject=fdatasync:delay_enter=" + random.nextInt(200_000, 1_000_000);
        Strace slow = Strace.attach(target.process(victims.get(0)).pid(), "-e", "trace=fdatasync", "-e", delay);
        return InjectedFault.of(FaultType.randomDuration(3_000, 8_000, random), slow::close);
    }

    private static InjectedFault failFsync(FaultTargetCluster target, List<String> victims, RandomGenerator random) {
        return failing(target, victims.get(0), "-e", "trace=fdatasync", "-e", "inject=fdatasync:error=EIO:when=1");
    }

    /** Fails each write to the open log segment with ENOSPC. */
    private static InjectedFault failLogWrites(
            FaultTargetCluster target, List<String> victims, RandomGenerator random) {
        String log = openLog(target.dataDirectory(victims.get(0))).toString();
        String inject = "inject=write,pwrite64:error=ENOSPC";
        return failing(target, victims.get(0), "-P", log, "-e", "trace=write,pwrite64", "-e", inject);
    }

    private static InjectedFault failing(FaultTargetCluster target, String node, String... options) {
        target.markFaulty(node);
        target.expectExit(node);
        return fatal(target, node, Strace.attach(target.process(node).pid(), options)::close);
    }

    /**
     * Returns a fault that must make the node exit with {@link #DISK_FAILED}. The node only notices it on a write, so it must not be
     * partitioned.
     */
    private static InjectedFault fatal(FaultTargetCluster target, String node, Runnable undo) {
        return new InjectedFault(Duration.ofSeconds(1), () -> {
            Polling.until(EXIT_TIMEOUT, () -> !target.process(node).isAlive());
            undo.run();
            // The exit of a traced process may only show after strace detaches.
            Polling.until(EXIT_TIMEOUT, () -> !target.process(node).isAlive());
            Optional<String> problem = checkExitCode(target, node);
            target.restart(node);
            return problem;
        });
    }

    private static Optional<String> checkExitCode(FaultTargetCluster target, String node) {
        OptionalInt code = target.process(node).exitCode();
        if (code.isEmpty()) {
            target.process(node).kill();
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
