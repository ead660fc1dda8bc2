package io.serviceregistry.node.consumer;

import io.serviceregistry.node.core.common.ServiceKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Merges consumer records into at most {@link ServiceCall#MAX_REPORTED} calls. Not thread-safe. */
final class CallCollector {
    private record Key(String reportedService, String address, ServiceKey target, String cluster) {}

    /** A call, and the rank of the record that supplied its address. The lowest rank wins. */
    private record Ranked(ServiceCall call, long rank) {}

    private final Map<Key, Ranked> calls = new LinkedHashMap<>();
    private final Set<String> preferredAddresses;
    private boolean truncated;

    /** Creates a collector whose calls have a preferred address if possible, and otherwise the one that was used last. */
    CallCollector(Set<String> preferredAddresses) {
        this.preferredAddresses = preferredAddresses;
    }

    /** Adds a record to the call of its reported service, or of {@code unnamedGroup} if it has none. */
    void add(ConsumerId consumer, String unnamedGroup, ServiceKey target, long idleNanos) {
        String name = consumer.reportedService();
        Key key = new Key(name, name.isEmpty() ? unnamedGroup : "", target, consumer.cluster());
        if (calls.size() >= ServiceCall.MAX_REPORTED && !calls.containsKey(key)) {
            truncated = true;
            return;
        }
        String address = consumer.ipAddress();
        calls.merge(
                key,
                new Ranked(
                        new ServiceCall(name, address, target, consumer.cluster()),
                        preferredAddresses.contains(address) ? -1 : idleNanos),
                (known, other) -> other.rank() < known.rank() ? other : known);
    }

    List<ServiceCall> calls() {
        return calls.values().stream().map(Ranked::call).toList();
    }

    boolean isTruncated() {
        return truncated;
    }
}
