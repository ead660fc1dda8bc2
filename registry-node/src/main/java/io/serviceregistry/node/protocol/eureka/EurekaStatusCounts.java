package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.eureka.model.EurekaStatus;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;

/** The number of instances in each Eureka status. A client compares these counts with its own after applying a delta. Not thread-safe. */
final class EurekaStatusCounts {
    private static final List<EurekaStatus> STATUSES = List.of(EurekaStatus.values());

    private final int[] counts = new int[STATUSES.size()];

    static EurekaStatusCounts of(Collection<EurekaListEntry> instances) {
        EurekaStatusCounts all = new EurekaStatusCounts();
        instances.forEach(listed -> all.add(listed.status(), 1));
        return all;
    }

    void add(EurekaStatus status, int count) {
        counts[STATUSES.indexOf(status)] += count;
    }

    void add(EurekaStatusCounts other) {
        for (int i = 0; i < counts.length; i++) {
            counts[i] += other.counts[i];
        }
    }

    int total() {
        return IntStream.of(counts).sum();
    }

    /** Returns Eureka's {@code apps__hashcode}, such as {@code DOWN_1_UP_20_}. */
    String hash() {
        StringBuilder hash = new StringBuilder();
        for (int i = 0; i < counts.length; i++) {
            if (counts[i] != 0) {
                hash.append(STATUSES.get(i)).append('_').append(counts[i]).append('_');
            }
        }
        return hash.toString();
    }
}
