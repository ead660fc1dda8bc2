package io.serviceregistry.bench.robustness.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.storage.file.StorageRepairRecorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageRepairCounterTest {
    @Test
    void countsEachWarningOfTheNodesRepairLoggerOnce(@TempDir Path folder) throws IOException {
        Path log = Files.writeString(
                folder.resolve("n1.log"),
                "WARN  [main] " + StorageRepairRecorder.class.getSimpleName() + ": Truncated a torn write\n");
        StorageRepairCounter counter = new StorageRepairCounter(List.of(log));

        assertThat(counter.readNew()).isEqualTo(Map.of(StorageRepairCounter.Kind.TORN_WRITE, 1));
        assertThat(counter.readNew()).isEmpty();
    }
}
