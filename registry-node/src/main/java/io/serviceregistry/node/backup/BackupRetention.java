package io.serviceregistry.node.backup;

import io.serviceregistry.node.backup.BackupFileNaming.Entry;
import java.util.Comparator;
import java.util.List;

/** Selects the backups of a series that may be deleted. Has no side effects. */
final class BackupRetention {
    private BackupRetention() {}

    /** Returns the backups that at least {@code keep} others supersede. */
    static List<Entry> expired(List<Entry> series, int keep) {
        return series.stream()
                .filter(old ->
                        series.stream().filter(other -> supersedes(other, old)).count() >= keep)
                .toList();
    }

    /** Returns the backups in the order in which they make room: redundant ones first, and then by age. */
    static List<Entry> leastUsefulFirst(List<Entry> series) {
        List<Entry> redundant = expired(series, 1);
        return series.stream()
                .sorted(Comparator.comparing((Entry entry) -> !redundant.contains(entry))
                        .thenComparing(Entry::takenAt))
                .toList();
    }

    /**
     * Returns true if one backup makes an older one redundant. Being newer is not enough: a state that was rolled back, or that has lost
     * more than half of its instances, may be the very incident for which the older backup is needed.
     */
    private static boolean supersedes(Entry later, Entry earlier) {
        return later.takenAt().isAfter(earlier.takenAt())
                && later.logIndex() >= earlier.logIndex()
                && 2L * later.instances() >= earlier.instances();
    }
}
