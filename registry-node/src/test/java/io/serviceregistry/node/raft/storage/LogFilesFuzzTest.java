package io.serviceregistry.node.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.serviceregistry.node.raft.storage.DurableLogIndexFile.Mark;
import io.serviceregistry.node.raft.storage.LogSegmentFiles.Segment;
import io.serviceregistry.node.testkit.ParserFuzzer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Fuzzes the names and contents of log files, which must be either read correctly or reported as damaged. */
class LogFilesFuzzTest {
    private static final int LONGEST_NAME = 255;

    private final Logger reader =
            (Logger) LoggerFactory.getLogger("org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogReader");

    @TempDir
    private Path root;

    @BeforeEach
    void beQuiet() {
        reader.setLevel(Level.OFF); // Ratis logs a line for each truncated input
    }

    @AfterEach
    void logAgain() {
        reader.setLevel(null);
    }

    @Test
    void closedSegments() throws IOException {
        fuzz(LogSegmentFiles.list(TestRaftLogs.write(root, 12)).get(0));
    }

    @Test
    void openSegments() throws IOException {
        fuzz(LogSegmentFiles.list(TestRaftLogs.write(root, 12)).stream()
                .filter(Segment::open)
                .findFirst()
                .orElseThrow());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log_1000000000000-1000000000009",
                "log_inprogress_1000000000000",
                "snapshot.1000000000000_1000000000000"
            })
    void names(String good) {
        ParserFuzzer.text(getClass(), good, DamagedLogException.class, name -> {
            // Skips the valid name: that of a closed segment implies entries, which this file lacks.
            if (!name.equals(good) && name.matches("\\w[\\w.-]*") && name.length() <= LONGEST_NAME) {
                readFileOf(name);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log_0-99999999999999999999",
                "log_99999999999999999999-0",
                "log_inprogress_99999999999999999999",
                "log_5-3",
                "snapshot.1_99999999999999999999",
                "snapshot.99999999999999999999_1"
            })
    void aNameWithImpossibleNumbersIsDamage(String name) {
        assertThatThrownBy(() -> readFileOf(name))
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContaining(name);
    }

    @Test
    void aDamagedMarkFileNeverYieldsAWrongMark() throws IOException {
        Path file = root.resolve("mark");
        Mark raised = new Mark(3, 40);
        DurableLogIndexFile.open(file).raise(raised);

        ParserFuzzer.bytes(
                getClass(),
                Files.readAllBytes(file),
                DamagedLogException.class,
                bytes -> assertThat(DurableLogIndexFile.open(Files.write(file, bytes))
                                .mark())
                        .isIn(Mark.NONE, raised));
    }

    /** Fuzzes a segment, and asserts that the entries read are a prefix of those written. */
    private void fuzz(Segment segment) throws IOException {
        ParserFuzzer.bytes(getClass(), Files.readAllBytes(segment.file()), DamagedLogException.class, bytes -> {
            Files.write(segment.file(), bytes);
            List<LogEntryProto> entries = new ArrayList<>();
            long last = LogSegmentFiles.read(segment, TestRaftLogs.LARGEST_ENTRY, entries::add);

            assertThat(last).isEqualTo(segment.first() + entries.size() - 1);
            assertThat(entries)
                    .allSatisfy(entry -> assertThat(
                                    entry.getStateMachineLogEntry().getLogData().toStringUtf8())
                            .isEqualTo("entry " + entry.getIndex()));
        });
    }

    private void readFileOf(String name) throws IOException {
        Path file = Files.writeString(root.resolve(name), "RaftLog1"); // a segment without entries
        try {
            SnapshotDirectory.files(root).forEach(SnapshotDirectory::index);
            for (Segment segment : LogSegmentFiles.list(root)) {
                LogSegmentFiles.read(segment, TestRaftLogs.LARGEST_ENTRY, entry -> {});
            }
        } finally {
            Files.deleteIfExists(file);
        }
    }
}
