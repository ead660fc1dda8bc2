package io.serviceregistry.node.codec.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeriodicFsyncStreamTest {
    private final ByteArrayOutputStream file = new ByteArrayOutputStream();
    private final List<Integer> syncedAt = new ArrayList<>();
    private final PeriodicFsyncStream out = new PeriodicFsyncStream(file, () -> syncedAt.add(file.size()));

    @Test
    void boundsTheNumberOfUnsyncedBytes() throws IOException {
        byte[] part = new byte[60_000];
        int parts = 10 * PeriodicFsyncStream.FSYNC_INTERVAL_BYTES / part.length;
        for (int i = 0; i < parts; i++) {
            out.write(part);
            int synced = syncedAt.isEmpty() ? 0 : syncedAt.get(syncedAt.size() - 1);
            assertThat(file.size() - synced).isLessThan(PeriodicFsyncStream.FSYNC_INTERVAL_BYTES);
        }
        assertThat(syncedAt).hasSizeBetween(8, 10);
    }

    @Test
    void doesNotFsyncAShortFile() throws IOException {
        out.write(7);
        out.write(new byte[] {1, 2, 3}, 1, 2);
        assertThat(file.toByteArray()).containsExactly(7, 2, 3);
        assertThat(syncedAt).isEmpty();
    }
}
