package io.serviceregistry.node.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.raft.storage.DurableLogIndexFile.Mark;
import io.serviceregistry.node.raft.storage.LogSegmentFiles.Segment;
import io.serviceregistry.node.storage.file.StorageRepairRecorder.Kind;
import io.serviceregistry.node.testkit.SeededProperty;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the startup checks and repairs on a log that Ratis wrote and that was then damaged. */
class StorageRecoveryTest {
    private static final long LAST = 7;
    private static final Mark ALL = new Mark(1, LAST);

    @TempDir
    private Path data;

    private Path storage;
    private Path group;
    private List<Segment> segments;

    @BeforeEach
    void writeALog() throws IOException {
        storage = data.resolve("raft");
        group = storage.resolve(RaftPaths.groupUuid(TestSnapshots.CLUSTER).toString());
        Path current = TestRaftLogs.write(group, (int) LAST + 1);
        TermAndVoteFile.write(current, 1, "n2");
        DurableLogIndexFile.create(RaftPaths.lowWaterFile(storage), new Mark(1, 2));
        DurableLogIndexFile.create(AcknowledgedIndexFile.file(storage), ALL);
        segments = LogSegmentFiles.list(current);
        assertThat(segments).as("closed ones and an open one").hasSizeGreaterThan(2);
    }

    @Test
    void anIntactLogIsUnchanged() throws IOException {
        Map<Path, byte[]> before = files();

        assertThat(recover(3).fence().isActive()).isFalse();

        assertThat(files()).containsExactlyEntriesOf(before);
    }

    @Test
    void aTornWriteIsTruncatedKeptAndCountedWithoutAFence() throws IOException {
        Path open = last().file();
        long intact = LogSegmentScan.of(last()).intactBytes();
        byte[] record =
                TestRaftLogs.records(LAST + 1, 1, index -> "x".repeat(3_000).getBytes(StandardCharsets.UTF_8));
        byte[] torn = Arrays.copyOf(Arrays.copyOf(record, 1_024 - (int) intact), 4_096);
        Files.write(open, Arrays.copyOf(Files.readAllBytes(open), (int) intact));
        Files.write(open, torn, StandardOpenOption.APPEND);

        StorageRecovery recovered = recover(1);

        assertThat(recovered.fence().isActive()).isFalse();
        assertThat(recovered.repairs().count(Kind.TORN_WRITE)).isOne();
        assertThat(recovered.repairs().count(Kind.LOG)).isZero();
        assertThat(data.resolve("damaged/1/" + open.getFileName() + ".from-byte-" + intact))
                .hasBinaryContent(torn);
        assertThat(TestRaftLogs.lastIndex(group)).isEqualTo(LAST);
    }

    /** The invariant of the voting fence: after damage, the node never votes for a candidate whose log is behind its former log. */
    @Test
    void afterAnyFlippedBitOrTruncationTheLogIsCompleteOrItsFormerEndIsNotUnderestimated() throws IOException {
        for (Segment segment : segments) {
            byte[] intact = Files.readAllBytes(segment.file());
            for (int bit = 0; bit < 8 * intact.length; bit++) {
                TestSnapshots.flip(segment.file(), bit);
                assertThat(checkInvariant(Mark.NONE).isTornWrite())
                        .as("bit %s", bit)
                        .isFalse();
                Files.write(segment.file(), Arrays.copyOf(intact, bit / 8));
                checkInvariant(ALL);
                Files.write(segment.file(), intact);
            }
        }
    }

    private LogIntegrityCheck checkInvariant(Mark acknowledged) throws IOException {
        LogIntegrityCheck check = check(Mark.NONE, acknowledged);
        assertThat(check.losesEntries() || check.end().getIndex() == LAST).isTrue();
        if (check.formerEnd() != null) {
            assertThat(check.formerEnd()).isGreaterThanOrEqualTo(TermIndex.valueOf(1, LAST));
        }
        return check;
    }

    @Test
    void afterRandomDamageToAnyFileRatisReadsTheLogAndItIsCompleteOrFenced() throws IOException {
        TestSnapshots.write(Files.createDirectories(group.resolve("sm")), 1, 1);
        Map<Path, byte[]> intact = files();
        SeededProperty.check(getClass(), 20, seed -> {
            try {
                Random random = new Random(seed);
                reset(intact);
                damage(List.copyOf(intact.keySet()).get(random.nextInt(intact.size())), random);

                boolean isFenced = recover(3).fence().isActive();

                LogIntegrityCheck after = check(Mark.NONE, Mark.NONE);
                assertThat(after.problems()).isEmpty();
                assertThat(isFenced || after.end().getIndex() == LAST).isTrue();
                for (Segment segment : LogSegmentFiles.list(group.resolve("current"))) {
                    LogSegmentFiles.read(segment, TestRaftLogs.LARGEST_ENTRY, entry -> {}); // uses Ratis' own reader
                }
                assertThat(recover(3).fence().isActive())
                        .as("after another start")
                        .isEqualTo(isFenced);
                assertThat(group.resolve("current/raft-meta")).content().contains("term=1", "votedFor=n2");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static void damage(Path file, Random random) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int at = random.nextInt(bytes.length);
        switch (random.nextInt(4)) {
            case 0 -> Files.delete(file);
            case 1 -> Files.write(file, Arrays.copyOf(bytes, at));
            case 2 -> Files.write(file, Arrays.copyOf(Arrays.copyOf(bytes, at), bytes.length));
            default -> TestSnapshots.flip(file, 8 * at + random.nextInt(8));
        }
    }

    @Test
    void damageBeforeAnIntactEndIsFencedAtThatEnd() throws IOException {
        TestSnapshots.flip(segments.get(1).file(), 8 * 12);

        assertThat(recover(3).fence().isActive()).isTrue();

        assertThat(data.resolve("raft.fence")).content().contains("term=1", "index=" + LAST);
        assertThat(data.resolve("damaged/1").resolve(last().file().getFileName()))
                .exists();
    }

    @Test
    void deletingTheFenceAndTheMarksDoesNotEndARepair() throws IOException {
        Files.delete(last().file());
        recover(3);
        try (var files = Files.newDirectoryStream(data, "raft.*")) {
            for (Path file : files) {
                Files.delete(file);
            }
        }

        VoteBlockAfterLogLoss fence = recover(3).fence();
        assertThat(fence.isActive()).isTrue();

        fence.lift();
        assertThat(recover(3).fence().isActive()).isFalse();
    }

    @Test
    void theLossOfTheNewestEntriesIsFencedUntilALaterTerm() throws IOException {
        Files.delete(last().file());

        assertThat(recover(3).fence().isActive()).isTrue();

        assertThat(data.resolve("raft.fence")).content().contains("term=2", "index=0");
    }

    @Test
    void theLossOfEntriesThatWereAcknowledgedDuringARepairRaisesTheFence() throws IOException {
        recover(3).fence().activate(TermIndex.valueOf(1, LAST - 1));
        Files.delete(last().file());

        recover(3);

        assertThat(data.resolve("raft.fence")).content().contains("term=2", "index=0");
    }

    @Test
    void aRestartDuringARepairKeepsTheKnownEnd() throws IOException {
        TestSnapshots.flip(segments.get(1).file(), 8 * 12);
        recover(3);

        assertThat(recover(3).repairs().count(Kind.LOG)).isZero();

        assertThat(data.resolve("raft.fence")).content().contains("term=1", "index=" + LAST);
    }

    @Test
    void aWithheldAcknowledgementDoesNotHideTheLossOfEarlierEntries() throws IOException {
        TermAndVoteFile.write(group.resolve("current"), 2, "n3");
        recover(3).acknowledged().raise(2, -1);
        Files.delete(last().file());

        assertThat(recover(3).fence().isActive()).isTrue();
    }

    @Test
    void aLaterLeaderMayHaveReplacedAcknowledgedEntries() throws IOException {
        assertThat(check(Mark.NONE, new Mark(0, LAST + 5)).losesEntries()).isFalse();
        assertThat(check(Mark.NONE, new Mark(1, LAST + 5)).losesEntries()).isTrue();
        assertThat(check(new Mark(0, LAST + 5), Mark.NONE).losesEntries()).isTrue();
    }

    @Test
    void aSingleMemberWithLostEntriesFailsAndChangesNothing() throws IOException {
        TestSnapshots.flip(segments.get(1).file(), 8 * 12);
        Map<Path, byte[]> before = files();

        assertThatThrownBy(() -> recover(1))
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContainingAll(segments.get(1).file().getFileName() + " is damaged", "no other member");

        assertThat(files()).containsExactlyEntriesOf(before);
    }

    @Test
    void damageThatOtherFilesCoverNeedsNoPeer() throws IOException {
        Path snapshots = Files.createDirectories(group.resolve("sm"));
        TestSnapshots.write(snapshots, 1, segments.get(1).last());
        TestSnapshots.flip(TestSnapshots.write(snapshots, 1, LAST), 100);
        TestSnapshots.flip(segments.get(1).file(), 8 * 12);

        StorageRecovery recovered = recover(1);

        assertThat(recovered.fence().isActive()).isFalse();
        assertThat(recovered.repairs().count(Kind.LOG)).isOne();
        assertThat(LogSegmentFiles.list(group.resolve("current"))).isEqualTo(segments.subList(2, segments.size()));
    }

    /** Ratis purges from the newest file to the oldest, and a node may stop right after it has installed a snapshot. */
    @Test
    void deletesSegmentsBelowTheSnapshotWithoutReportingDamage() throws IOException {
        Path snapshots = Files.createDirectories(group.resolve("sm"));
        TestSnapshots.write(snapshots, 1, segments.get(1).last());
        Files.delete(segments.get(1).file());
        assertThat(recover(1).repairs().count(Kind.LOG)).isZero();
        assertThat(segments.get(0).file()).doesNotExist();

        TestSnapshots.write(snapshots, 1, LAST + 1);
        assertThat(recover(1).repairs().count(Kind.LOG)).isZero();
        assertThat(LogSegmentFiles.list(group.resolve("current"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removesALogThatHasAnEarlierTermAtTheIndexOfTheSnapshot(boolean isAtEndOfSegment) throws IOException {
        TermAndVoteFile.write(group.resolve("current"), 2, "n3");
        long index = isAtEndOfSegment ? segments.get(1).last() : segments.get(1).first();
        TestSnapshots.write(Files.createDirectories(group.resolve("sm")), 2, index);

        assertThat(recover(3).repairs().count(Kind.LOG)).isOne();

        assertThat(LogSegmentFiles.list(group.resolve("current"))).isEmpty();
        assertThat(data.resolve("damaged/1").resolve(last().file().getFileName()))
                .exists();
    }

    @Test
    void keepsTheSegmentsThatMayContinueASnapshotWhichReplacedTheEarlierOnes() throws IOException {
        TestSnapshots.write(
                Files.createDirectories(group.resolve("sm")), 0, segments.get(1).last());

        assertThat(recover(1).fence().isActive()).isFalse();

        assertThat(LogSegmentFiles.list(group.resolve("current"))).isEqualTo(segments.subList(2, segments.size()));
    }

    @Test
    void aDamagedMarkIsRecreatedAndCounted() throws IOException {
        for (Path mark : List.of(RaftPaths.lowWaterFile(storage), AcknowledgedIndexFile.file(storage))) {
            Files.write(mark, new byte[3]);

            StorageRecovery recovered = recover(1);

            assertThat(recovered.repairs().count(Kind.METADATA)).isOne();
            assertThat(DurableLogIndexFile.read(mark)).isPresent();
        }
    }

    @Test
    void aNodeThatHasLostItsTermDoesNotStart() throws IOException {
        TermAndVoteFile.write(group.resolve("current"), 0, "");

        assertThatThrownBy(() -> recover(3))
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContaining("has term 0, but this node was in term 1");
    }

    private LogIntegrityCheck check(Mark committed, Mark acknowledged) throws IOException {
        return LogIntegrityCheck.of(group, 1, committed, acknowledged, SnapshotPreload.none());
    }

    private StorageRecovery recover(int voters) throws IOException {
        return StorageRecovery.run(
                storage,
                TestSnapshots.CLUSTER,
                voters,
                SnapshotPreload.start(storage, TestSnapshots.CLUSTER, Runnable::run));
    }

    private Segment last() {
        return segments.get(segments.size() - 1);
    }

    private Map<Path, byte[]> files() throws IOException {
        Map<Path, byte[]> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(data)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(file, Files.readAllBytes(file));
            }
        }
        files.keySet().removeIf(file -> file.endsWith("in_use.lock"));
        return files;
    }

    private void reset(Map<Path, byte[]> intact) throws IOException {
        for (Path file : files().keySet()) {
            Files.delete(file);
        }
        for (Map.Entry<Path, byte[]> file : intact.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
    }
}
