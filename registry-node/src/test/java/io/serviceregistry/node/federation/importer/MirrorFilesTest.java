package io.serviceregistry.node.federation.importer;

import static io.serviceregistry.node.federation.importer.MirrorFixture.instance;
import static io.serviceregistry.node.federation.importer.MirrorFixture.position;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.mirror.MirrorImportException;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualScheduler;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MirrorFilesTest {
    private static final long LOG_INDEX = 100;

    @TempDir
    Path data;

    @Test
    void aRestoredMirrorHasAnUnknownAgeAndResumesOnlyWithTheSameToken() {
        NodeRun before = saved();

        NodeRun after = new NodeRun();

        assertThat(MirrorFixture.encoded(after.local.current().view()))
                .isEqualTo(MirrorFixture.encoded(before.local.current().view()));
        assertThat(after.local.current().ageMillis()).isEmpty();
        assertThat(after.local.current().stale()).isTrue();
        assertThat(after.local
                        .applier
                        .start(position(1, 9), "token")
                        .getResume()
                        .getRevision())
                .isEqualTo(5);
        assertThat(after.local.applier.start(position(1, 9), "other").hasResume())
                .isFalse();
    }

    @Test
    void restoresTheLargestInstance() {
        NodeRun before = saved();
        before.local.load(position(1, 6), "other", List.of(instance(Fixtures.largest("orders"))));
        before.stop();

        assertThat(MirrorFixture.encoded(new NodeRun().local.current().view()))
                .hasSize(1)
                .allMatch(instance -> instance.getSerializedSize() > 64 << 10)
                .isEqualTo(MirrorFixture.encoded(before.local.current().view()));
    }

    @Test
    void retentionContinuesAfterARestart() {
        NodeRun before = saved();
        before.local.load(position(2, 1), "token", List.of());
        before.local.clock.advance(Duration.ofMillis(Fixtures.TTL_MILLIS - 1_000));
        before.stop();

        MirrorFixture after = new NodeRun().local;
        after.writer.removeExpiredRetained();
        assertThat(after.ids()).containsExactly("a");
        after.clock.advance(Duration.ofSeconds(1));
        after.writer.removeExpiredRetained();
        assertThat(after.ids()).isEmpty();
    }

    @Test
    void changesAreSavedAfterADelay() {
        NodeRun running = saved();
        running.local.load(position(1, 6), "other", List.of());
        running.slot.saveLater(1); // as for a change, without a new snapshot

        running.local.clock.advance(Duration.ofSeconds(29));
        assertThat(new NodeRun().local.ids()).containsExactly("a");
        running.local.clock.advance(Duration.ofSeconds(1));
        assertThat(new NodeRun().local.ids()).isEmpty();
    }

    @Test
    void everyFlippedBitAndTruncationIsDetected() throws IOException {
        saved();
        byte[] intact = Files.readAllBytes(file());
        MirrorFixture reader = new MirrorFixture();

        for (int i = 0; i < intact.length; i++) {
            byte[] flipped = intact.clone();
            flipped[i] ^= (byte) (1 << (i % 8));
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, i))) {
                assertThatThrownBy(() -> MirrorFileCodec.read(
                                new ByteArrayInputStream(damaged), MirrorFixture.NAMESPACE, reader.share, 0))
                        .isInstanceOfAny(IOException.class, MirrorImportException.class);
            }
        }
        byte[] garbage = intact.clone();
        Arrays.fill(garbage, 2 * Long.BYTES, garbage.length, (byte) -1);
        for (byte[] damaged : List.of(Arrays.copyOf(intact, intact.length - 1), new byte[0], garbage)) {
            Files.write(file(), damaged);
            assertThat(new NodeRun().local.mirror.current()).isEmpty();
        }
    }

    @Test
    void aFailedWriteIsRetriedAndCostsNoContent() throws IOException {
        Path obstacle = Files.createFile(data.resolve("mirrors"));
        NodeRun running = saved();
        assertThat(running.local.ids()).containsExactly("a");

        Files.delete(obstacle);
        running.local.clock.advance(Duration.ofSeconds(30));

        assertThat(new NodeRun().local.ids()).containsExactly("a");
    }

    @Test
    void onlyALaterConfigurationDeletesAFile() throws IOException {
        NodeRun running = saved();

        running.files.retainOnly(List.of(), LOG_INDEX - 1); // as during the replay of the log
        running.local.clock.runReady();
        assertThat(file()).exists();

        running.files.retainOnly(List.of(), LOG_INDEX + 1);
        running.stop();
        assertThat(data).isEmptyDirectory();
    }

    private NodeRun saved() {
        NodeRun run = new NodeRun();
        run.local.load(position(1, 5), "token", List.of(instance("a")));
        run.slot.saveLater(1);
        run.local.clock.advance(Duration.ofSeconds(1));
        return run;
    }

    private Path file() throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("mirrors"))) {
            return files.findFirst().orElseThrow();
        }
    }

    /** One run of a node, which has loaded its file. */
    private final class NodeRun {
        final MirrorFixture local = new MirrorFixture();
        final MirrorFiles files =
                new MirrorFiles(data.resolve("mirrors"), new ManualScheduler(local.clock), local.clock);
        final MirrorFiles.Slot slot = files.slot(local.mirror, local.writer::checkpoint);

        NodeRun() {
            files.retainOnly(local.set.all(), LOG_INDEX);
            slot.load(local.share, saved -> saved.ifPresent(local.writer::restore));
            local.clock.runReady();
        }

        void stop() {
            files.flush(new CompletableFuture<>());
            local.clock.runReady();
        }
    }
}
