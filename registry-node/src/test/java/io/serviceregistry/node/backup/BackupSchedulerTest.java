package io.serviceregistry.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.codec.file.BackupFile;
import io.serviceregistry.node.codec.file.BackupMetadata;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupSchedulerTest implements BackupScheduler.Source {
    private static final Duration INTERVAL = Duration.ofHours(1);
    private static final BackupFileNaming SERIES = series("n1", "a");

    private final ManualClock clock = new ManualClock();
    private StateMachineDriver registry = StateMachineDriver.started();
    private boolean confirmed = true;
    private boolean trusted = true;
    private double maxShare = 1;
    private Runnable afterRead = () -> {};

    @TempDir
    private Path temporary;

    private Path dir;
    private BackupScheduler schedule;

    @BeforeEach
    void register() {
        registry.registerMany("payments", 4, 10_000, 10_000);
        dir = temporary.resolve("backups");
        schedule = start(SERIES, 0);
    }

    @Test
    void theFirstBackupIsTakenAtOnceAndOnlyItsOwnerCanReadIt() throws IOException {
        assertThat(schedule.ageSeconds()).isInfinite();

        assertThat(schedule.run()).isEqualTo(INTERVAL);

        assertThat(files()).hasSize(1);
        assertThat(BackupFile.read(files().get(0)).image().digest()).isEqualTo(registry.digest());
        assertThat(Files.getPosixFilePermissions(files().get(0)))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(schedule.ageSeconds()).isZero();
    }

    @Test
    void restartsNeitherDelayNorMultiplyBackups() throws IOException {
        schedule.run();
        for (int restart = 1; restart <= 3; restart++) {
            clock.advance(Duration.ofMinutes(15));
            BackupScheduler restarted = start(SERIES, 0);
            restarted.run();
            assertThat(restarted.ageSeconds()).isBetween(restart * 900.0, restart * 900.0 + 1);
            assertThat(files()).hasSize(1);
        }
        clock.advance(Duration.ofMinutes(15));
        start(SERIES, 0).run();

        assertThat(files()).hasSize(2);
    }

    @Test
    void aDamagedFileOrOneFromTheFutureDoesNotPostponeTheNextBackup() throws IOException {
        schedule.run();
        Path file = files().get(0);
        Instant tomorrow = Instant.ofEpochMilli(clock.wallMillis()).plus(Duration.ofDays(1));
        Files.copy(file, dir.resolve(SERIES.fileName(tomorrow, 1, 4)));
        Files.writeString(file, "damaged");
        Files.writeString(dir.resolve(SERIES.temporaryName()), "left by a crash");
        clock.advance(Duration.ofMinutes(1));

        start(SERIES, 0).run();

        assertThat(files()).hasSize(3).allMatch(each -> each.toString().endsWith(".backup"));
    }

    @Test
    void retentionDeletesOnlyTheOldestFilesOfItsOwnSeries() throws IOException {
        start(series("n10", "a"), 0).run();
        start(series("n1", "an earlier founding"), 0).run();
        Files.writeString(dir.resolve("manual.backup"), "");
        List<Path> foreign = files();
        runIntervals(1);
        List<Path> first =
                files().stream().filter(file -> !foreign.contains(file)).toList();

        runIntervals(3);

        assertThat(files()).hasSize(3 + 2).containsAll(foreign).doesNotContainAnyElementsOf(first);
    }

    @Test
    void backupsOfAnEmptiedRegistryDisplaceOnlyEachOther() throws IOException {
        runIntervals(2);
        List<Path> good = files();
        registry = StateMachineDriver.started();
        for (int i = 0; i < 10; i++) {
            registry.changeLeader(); // raises the log index
        }

        runIntervals(5);

        assertThat(files()).hasSize(4).containsAll(good);
    }

    @Test
    void backupsOfARolledBackLogDisplaceOnlyEachOther() throws IOException {
        registry.register("orders/1");
        runIntervals(2);
        List<Path> good = files();
        registry = StateMachineDriver.started();
        registry.registerMany("payments", 4, 10_000, 10_000);

        runIntervals(5);

        assertThat(files()).hasSize(4).containsAll(good);
    }

    @Test
    void aStaleOrDivergedStateIsNotBackedUp() throws IOException {
        runIntervals(2);
        List<Path> good = files();

        confirmed = false;
        runIntervals(1);
        confirmed = true;
        afterRead = () -> trusted = false;
        runIntervals(2);

        assertThat(files()).isEqualTo(good);
        assertThat(schedule.ageSeconds()).isEqualTo(4.0 * INTERVAL.toSeconds());
    }

    @Test
    void aFailureIsCountedAndRetried() throws IOException {
        Files.writeString(dir, "not a directory");
        assertThat(schedule.run()).isEqualTo(Duration.ofMinutes(1));
        assertThat(schedule.failures()).isOne();

        Files.delete(dir);
        schedule.run();

        assertThat(files()).hasSize(1);
    }

    @Test
    void aBackupLeavesSpaceForTheDataDirectory() throws IOException {
        runIntervals(2);
        List<Path> good = files();
        schedule = start(SERIES, Long.MAX_VALUE / 2);

        runIntervals(1);

        assertThat(schedule.failures()).isOne();
        assertThat(files()).isEqualTo(good);
    }

    @Test
    void aFullDirectoryKeepsTheNewestBackupAndTheLastOneBeforeALoss() throws IOException {
        runIntervals(2);
        Path lastGood = files().get(1);
        registry = StateMachineDriver.started();
        runIntervals(1);
        double twoFiles = Files.size(lastGood) + 1.5 * Files.size(files().get(2));
        maxShare = twoFiles / Files.getFileStore(dir).getTotalSpace();
        schedule = start(SERIES, 0);

        runIntervals(3);
        assertThat(files()).hasSize(2).contains(lastGood);

        maxShare = 0;
        start(SERIES, 0).run();
        assertThat(files()).hasSize(1).doesNotContain(lastGood);
    }

    private static BackupFileNaming series(String nodeId, String incarnation) {
        return new BackupFileNaming("test", nodeId, new TreeMap<>(Map.of("n1", incarnation)));
    }

    private BackupScheduler start(BackupFileNaming series, long reserveBytes) {
        return new BackupScheduler(
                NodeConfigs.with("backup: {keep: 2, interval: " + INTERVAL.toMillis() + "ms, dir: '" + dir + "'}")
                        .backup(),
                new BackupDirectory(dir, series, temporary, reserveBytes, maxShare),
                this,
                clock);
    }

    private void runIntervals(int count) {
        for (int i = 0; i < count; i++) {
            schedule.run();
            clock.advance(INTERVAL);
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(dir)) {
            return files.sorted().toList();
        }
    }

    @Override
    public Optional<CatalogView> currentView() {
        afterRead.run();
        return confirmed ? Optional.of(new CatalogView(registry.image())) : Optional.empty();
    }

    @Override
    public boolean isTrusted() {
        return trusted;
    }

    @Override
    public BackupMetadata origin(long wallMillis) {
        return new BackupMetadata("test", "n1", "1.0", wallMillis, List.of());
    }
}
