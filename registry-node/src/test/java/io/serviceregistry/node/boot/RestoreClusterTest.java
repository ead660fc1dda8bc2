package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.boot.NodeProcessRunner.ExitResult;
import io.serviceregistry.node.codec.file.BackupFile;
import io.serviceregistry.node.codec.file.BackupMetadata;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.datadir.DataDirectory;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LongForm;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a restore process can be killed at any time and then rerun with the same arguments. */
@LongForm
class RestoreClusterTest {
    /** Number of instances in the backup, chosen so that the restore takes about as long as the JVM's startup. */
    private static final int INSTANCES = 30_000;

    /** Number of kills: half during the restore itself, half at a random time. {@code -Drounds=N} multiplies it by N. */
    private static final int KILLS = 6 * Integer.getInteger("rounds", 1);

    private static final String MARKER = "restore.unfinished";

    @TempDir
    private Path directory;

    @Test
    void aKilledRestoreIsEitherCompleteOrDetectedAsUnfinished() throws Exception {
        Path backup = backup();
        NodeProcessRunner nodes = new NodeProcessRunner(directory);
        long startNanos = System.nanoTime();
        Path data = directory.resolve("whole");
        assertThat(restore(nodes, data, backup).exitCode()).isZero();
        long usualMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        Map<String, String> complete = content(data);
        assertThat(complete).containsKeys("membership.properties").doesNotContainKey(MARKER);

        Random random = new Random(4_711);
        int unfinished = 0;
        for (int kill = 0; kill < KILLS; kill++) {
            Path killed = directory.resolve("killed-" + kill);
            Process process = nodes.start(Main.class, arguments(nodes, killed, backup));
            long afterMillis;
            if (kill % 2 == 0) {
                // Waits for the marker file, so that the kill hits the restore itself even on a busy machine.
                awaitMarker(killed, process);
                afterMillis = random.nextLong(1 + usualMillis / 20);
            } else {
                // Picks a time between the end of the JVM's startup and shortly after the end of the restore.
                afterMillis = usualMillis / 3 + random.nextLong(usualMillis);
            }
            process.waitFor(afterMillis, TimeUnit.MILLISECONDS);
            process.destroyForcibly().waitFor();
            boolean isStarted = Files.exists(killed.resolve(MARKER));
            boolean isDone = !isStarted && Files.exists(killed.resolve("membership.properties"));
            unfinished += isStarted ? 1 : 0;
            if (isStarted) {
                assertThatThrownBy(() -> DataDirectory.open(killed, "restored", "n1"))
                        .hasMessageContaining("contains a restore that was interrupted");
            }
            ExitResult again = restore(nodes, killed, backup);
            if (isDone) {
                assertThat(again.exitCode()).isEqualTo(ExitCode.DATA_DIRECTORY.number());
                assertThat(again.errorLines()).singleElement().asString().contains("is not empty");
            } else {
                assertThat(again.exitCode())
                        .as("killed after %s ms: %s", afterMillis, again)
                        .isZero();
            }
            assertThat(content(killed)).as("killed after %s ms", afterMillis).isEqualTo(complete);
        }
        assertThat(unfinished).as("kills within the restore itself").isPositive();

        // Simulates a kill while the marker file is being written, which a random kill rarely hits.
        Path killedAtMark = Files.createDirectory(directory.resolve("killed-at-mark"));
        Files.createFile(killedAtMark.resolve(MARKER + ".tmp"));
        assertThat(restore(nodes, killedAtMark, backup).exitCode()).isZero();
        assertThat(content(killedAtMark)).isEqualTo(complete);
    }

    private static void awaitMarker(Path data, Process process) {
        await("the restore begins or ends")
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(90))
                .until(() -> Files.exists(data.resolve(MARKER)) || !process.isAlive());
    }

    private ExitResult restore(NodeProcessRunner nodes, Path data, Path backup) throws Exception {
        return nodes.run(arguments(nodes, data, backup));
    }

    private String[] arguments(NodeProcessRunner nodes, Path data, Path backup) throws IOException {
        Path config = nodes.config(data.getFileName().toString(), "");
        Files.writeString(config, Files.readString(config).replace("id: test\n", "id: restored\n"));
        return new String[] {"--config", config.toString(), "--restore", backup.toString()};
    }

    /** Returns a comparable form of each file by name. Omits the lock file and the values that are unique to a data directory. */
    private static Map<String, String> content(Path data) throws IOException {
        Map<String, String> content = new TreeMap<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = data.relativize(file).toString();
                if (!name.equals("lock")) {
                    content.put(name, comparable(file));
                }
            }
        }
        return content;
    }

    private static String comparable(Path file) throws IOException {
        if (String.valueOf(file.getFileName()).matches("(.*\\.properties|raft-meta)(\\.copy)?")) {
            return Files.readAllLines(file).stream()
                    .filter(line -> !line.startsWith("#") && !line.startsWith("incarnation"))
                    .sorted()
                    .toList()
                    .toString();
        }
        return Files.size(file) + " bytes, " + Arrays.hashCode(Files.readAllBytes(file));
    }

    private Path backup() throws IOException {
        RegistryState state = new RegistryState(StateImage.empty());
        state.beginEntry(new LogEntryHeader(1, 1, 1, 0));
        for (int i = 0; i < INSTANCES; i++) {
            state.apply(LoggedCommand.internal(Fixtures.register("payments/i-" + i)));
        }
        Path file = directory.resolve("backup");
        try (OutputStream out = Files.newOutputStream(file)) {
            BackupFile.write(
                    new CatalogView(state.image()), new BackupMetadata("test", "n1", "1.2.3", 0, List.of()), out);
        }
        return file;
    }
}
