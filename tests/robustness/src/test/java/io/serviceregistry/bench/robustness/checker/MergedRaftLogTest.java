package io.serviceregistry.bench.robustness.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.robustness.history.ExportedLog;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.proto.log.v1.SnapshotRecord;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MergedRaftLogTest {
    private final List<ExportedLog> purged = List.of(log(4, 9), log(6, 9), log(6, 9));

    @Test
    void theArchiveSuppliesPurgedEntries() {
        MergedRaftLog merged = MergedRaftLog.of(purged, entries(0, 7, 1));
        assertThat(merged.state()).isEmpty();
        assertThat(merged.entries()).isEqualTo(entries(0, 9, 1));
        assertThat(merged.violations()).isEmpty();
    }

    @Test
    void anArchiveThatEndsTooEarlyIsIgnored() {
        assertThat(MergedRaftLog.of(purged, entries(0, 3, 1)).firstIndex()).isEqualTo(5);
    }

    @Test
    void anArchivedEntryThatWasReplacedOrDroppedIsALostWrite() {
        for (List<ExportedEntry> archive : List.of(entries(0, 7, 2), entries(0, 10, 1))) {
            assertThat(MergedRaftLog.of(purged, archive).violations())
                    .extracting(GuaranteeViolation::promise)
                    .containsExactly("AckedMeansDurable");
        }
    }

    @Test
    void anEntryThatASnapshotCoversIsCommitted() {
        MergedRaftLog merged = MergedRaftLog.of(List.of(log(2, 9), log(9, 9), log(2, 5)));
        assertThat(merged.firstIndex() + merged.entries().size() - 1).isEqualTo(9);
        assertThat(merged.uncommitted()).isEmpty();
    }

    private static ExportedLog log(long snapshotIndex, long lastIndex) {
        SnapshotRecord.Builder header = SnapshotRecord.newBuilder();
        header.getHeaderBuilder().setLogIndex(snapshotIndex);
        return new ExportedLog("n", List.of(header.build()), entries(snapshotIndex + 1, lastIndex, 1));
    }

    private static List<ExportedEntry> entries(long first, long last, long term) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index ->
                        ExportedEntry.newBuilder().setIndex(index).setTerm(term).build())
                .toList();
    }
}
