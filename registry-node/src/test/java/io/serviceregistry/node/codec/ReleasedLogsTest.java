package io.serviceregistry.node.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.RandomLog;
import io.serviceregistry.node.testkit.Released;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays logs written by released versions, and checks the state digest after each entry. Later versions must reach the same states, or
 * nodes would diverge during a rolling upgrade.
 */
class ReleasedLogsTest {
    private static final String FILE = "logs.gz";
    private static final int LOGS = 12;
    private static final int ENTRIES = 400;

    @BeforeAll
    static void writeLogsOfThisRelease() throws IOException {
        if (Released.isWritten()) {
            write(Released.written().resolve(FILE));
        }
    }

    static List<Path> releases() {
        return Released.folders();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void replayingReleasedLogsGivesTheSameDigests(Path release) throws IOException {
        try (DataInputStream in =
                new DataInputStream(new GZIPInputStream(Files.newInputStream(release.resolve(FILE))))) {
            int logs = in.readInt();
            assertThat(logs).isPositive();
            for (int log = 0; log < logs; log++) {
                replay(log, in);
            }
        }
    }

    private static void replay(int log, DataInputStream in) throws IOException {
        RegistryState state = new RegistryState(StateImage.empty());
        CommittedEntryReader committed = new CommittedEntryReader();
        int entries = in.readInt();
        for (int index = 1; index <= entries; index++) {
            long term = in.readLong();
            byte[] bytes = in.readNBytes(in.readInt());
            apply(state, term, index, committed.read(ByteBuffer.wrap(bytes), null));
            assertThat(state.digest())
                    .as("digest of log %d after entry %d", log, index)
                    .isEqualTo(in.readLong());
        }
    }

    private static void apply(RegistryState state, long term, long index, LogEntry entry) {
        state.beginEntry(new LogEntryHeader(term, index, entry.proposerTerm(), entry.timeMillis()));
        entry.commands().forEach(state::apply);
    }

    private static void write(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        try (DataOutputStream out = new DataOutputStream(new GZIPOutputStream(Files.newOutputStream(file)))) {
            out.writeInt(LOGS);
            for (long seed = 1; seed <= LOGS; seed++) {
                RandomLog log = new RandomLog(seed);
                RegistryState state = new RegistryState(StateImage.empty());
                CommittedEntryReader committed = new CommittedEntryReader();
                out.writeInt(ENTRIES);
                for (int index = 1; index <= ENTRIES; index++) {
                    RandomLog.LogEntry next = log.next(state.image());
                    LogEntry entry = new LogEntry(
                            next.header().proposerTerm(), next.header().timeMillis(), loggable(next.commands()));
                    byte[] bytes = LogEntryCodec.encode(entry);
                    apply(state, next.header().term(), index, committed.read(ByteBuffer.wrap(bytes), null));
                    out.writeLong(next.header().term());
                    out.writeInt(bytes.length);
                    out.write(bytes);
                    out.writeLong(state.digest());
                }
            }
        }
    }

    /** Returns the commands that a node could log: those that can be encoded and do not raise the feature level above the supported one. */
    private static List<LoggedCommand> loggable(List<LoggedCommand> commands) {
        return commands.stream()
                .filter(logged ->
                        !(logged.command() instanceof RaiseFeatureLevel raise) || raise.level() <= FeatureLevel.NEWEST)
                .filter(ReleasedLogsTest::isEncodable)
                .toList();
    }

    private static boolean isEncodable(LoggedCommand command) {
        try {
            return CommandCodec.toProto(command).getSerializedSize() > 0;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
