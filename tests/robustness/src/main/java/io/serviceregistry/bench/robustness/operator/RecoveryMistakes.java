package io.serviceregistry.bench.robustness.operator;

import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.internal.backup.BackupProgress;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.ServerProcess;
import io.serviceregistry.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Interrupted and repeated recoveries. Each method needs a stopped cluster, and leaves a healthy, recovered one. */
final class RecoveryMistakes {
    private static final int BACKUP_REFUSED = 14;
    private static final int OLD_CLUSTER_RUNS = 15;
    private static final int KILL_ONE_IN = 3;

    private record Backup(Path file, Map<String, Long> markers) {}

    private final OperatedCluster cluster;
    private final SupervisedMachines machines;
    private final DataVolumes volumes;
    private final RandomGenerator random;

    /** The backups so far, except the source of the current cluster, whose recovery would change nothing. */
    private final List<Backup> older = new ArrayList<>();

    private @Nullable Backup source;
    private int files;

    RecoveryMistakes(OperatedCluster cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.machines = cluster.machines();
        this.volumes = cluster.volumes();
        this.random = random;
    }

    /** Takes a backup of the running cluster, for {@link #recoverOlderBackup}. */
    void saveBackup() {
        Backup backup = nextBackup();
        Unchecked.run(() -> Files.createFile(backup.file()));
        List<String> addresses =
                cluster.members().stream().map(machines.processes()::address).toList();
        try (RegistryClient client =
                RegistryClient.builder().name("backup").addresses(addresses).build()) {
            Polling.retry(
                    "take a backup",
                    Polling.TIMEOUT,
                    Polling.INTERVAL,
                    RegistryException.class,
                    () -> Unchecked.run(() -> AdminCalls.of(client)
                            .backup(backup.file(), ReadOptions.linearizable(), BackupProgress.NONE)));
        }
        older.add(backup);
    }

    /** A majority loses its disks, and all members are recovered from a survivor. */
    void salvageAndRecover() {
        List<String> lost = cluster.anyMembers(cluster.quorum());
        List<String> survivors = cluster.membersExcept(lost);
        cluster.step(lost + " lose their disks");
        volumes.unmount(lost).forEach(volumes::keepForeign);
        Backup backup = salvage(survivors.get(0));
        // Of at most two survivors, the second rejects the backup if it has later writes.
        if (survivors.size() > 1 && startRecovery(survivors.get(1), backup).awaitExit() == BACKUP_REFUSED) {
            backup = salvage(survivors.get(1));
        }
        recover(backup);
    }

    private Backup salvage(String survivor) {
        cluster.step(survivor + " is salvaged");
        Backup backup = nextBackup();
        Supplier<ServerProcess> salvage = () -> machines.processes()
                .startTool(survivor, "--salvage", backup.file().toString());
        maybeInterrupt("the salvage", salvage, machines.processes().directory());
        Unchecked.run(() -> Files.deleteIfExists(backup.file()));
        requireSuccess("the salvage of " + survivor, salvage.get());
        return backup;
    }

    /** The cluster falls back to an earlier backup, which may have been recovered before. */
    void recoverOlderBackup() {
        recover(older.remove(random.nextInt(older.size())));
    }

    private void recover(Backup backup) {
        cluster.step("all members are recovered from " + backup.file().getFileName());
        String interrupted = cluster.anyMember();
        maybeInterrupt(
                "the recovery of " + interrupted,
                () -> startRecovery(interrupted, backup),
                machines.processes().dataDirectory(interrupted));
        cluster.members().forEach(node -> startRecovery(node, backup));
        cluster.members()
                .forEach(node -> requireSuccess(
                        "the recovery of " + node, machines.processes().process(node)));
        if (source != null) {
            older.add(source);
        }
        source = backup;
        cluster.markers().rollBackTo(backup.markers());
        cluster.heal();
        recoverBesideRunningCluster(backup);
    }

    private void recoverBesideRunningCluster(Backup backup) {
        cluster.step("the backup is recovered again on machine " + SupervisedMachines.SPARE);
        volumes.unmount(SupervisedMachines.SPARE);
        machines.get(SupervisedMachines.SPARE).configure(cluster.launch(cluster.anyMember()));
        int code = startRecovery(SupervisedMachines.SPARE, backup).awaitExit();
        if (code != OLD_CLUSTER_RUNS) {
            throw new ViolationException(
                    "OneHolder",
                    "a recovery beside the recovered cluster exited with code " + code + " (expected: "
                            + OLD_CLUSTER_RUNS + ')');
        }
    }

    private ServerProcess startRecovery(String machine, Backup backup) {
        return machines.processes()
                .startTool(machine, "--recover", backup.file().toString(), "--lock-wait", "0s");
    }

    /** Decides at random whether to start a command, and to kill it as soon as it adds a file to a directory or removes one. */
    private void maybeInterrupt(String what, Supplier<ServerProcess> command, Path directory) {
        if (random.nextInt(KILL_ONE_IN) == 0) {
            String[] before = directory.toFile().list();
            try (ServerProcess process = command.get()) {
                Polling.await(
                        what,
                        () -> !process.isAlive()
                                || !Arrays.equals(before, directory.toFile().list()));
            }
            cluster.step(what + " is killed and repeated");
        }
    }

    private static void requireSuccess(String what, ServerProcess process) {
        int code = process.awaitExit();
        if (code != 0) {
            throw new IllegalStateException(what + " exited with code " + code);
        }
    }

    private Backup nextBackup() {
        return new Backup(
                machines.processes().directory().resolve(++files + ".backup"),
                cluster.markers().current());
    }
}
