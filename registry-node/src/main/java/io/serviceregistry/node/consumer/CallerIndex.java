package io.serviceregistry.node.consumer;

import io.serviceregistry.node.core.common.ServiceKey;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Finds the consumer records of a reported service, or of the unnamed clients at an address, without reading those of others. Thread-safe
 * and lock-free.
 */
final class CallerIndex {
    /** Estimated heap of one entry. It shares its texts with the record. */
    static final int ENTRY_BYTES = 64;

    private static final ServiceKey LOWEST_SERVICE = new ServiceKey("", "");
    private static final ConsumerProtocol LOWEST_PROTOCOL = ConsumerProtocol.values()[0];
    private static final Comparator<Entry> ORDER = Comparator.comparing(
                    (Entry entry) -> entry.consumer().reportedService())
            .thenComparing(Entry::consumer)
            .thenComparing(Entry::service);

    /** Receives the records that a query finds. */
    interface Visitor {
        void visit(ConsumerId consumer, ServiceKey service, ConsumerActivity activity);
    }

    private record Entry(ConsumerId consumer, ServiceKey service) {}

    private final NavigableMap<Entry, ConsumerActivity> entries = new ConcurrentSkipListMap<>(ORDER);

    void add(ConsumerId consumer, ServiceKey service, ConsumerActivity activity) {
        entries.put(new Entry(consumer, service), activity);
    }

    void remove(ConsumerId consumer, ServiceKey service) {
        entries.remove(new Entry(consumer, service));
    }

    void visitNamed(String reportedService, Visitor visitor) {
        visit(first(reportedService, ""), first(reportedService + '\0', ""), visitor);
    }

    void visitUnnamedAt(String ipAddress, Visitor visitor) {
        for (String address : new String[] {ipAddress, ConsumerProtocol.DNS_ADDRESS_PREFIX + ipAddress}) {
            visit(first("", address), first("", address + '\0'), visitor);
        }
    }

    private void visit(Entry from, Entry until, Visitor visitor) {
        for (Map.Entry<Entry, ConsumerActivity> each :
                entries.subMap(from, until).entrySet()) {
            visitor.visit(each.getKey().consumer(), each.getKey().service(), each.getValue());
        }
    }

    /** Returns the lowest entry with these components. A consumer is ordered by its address first. */
    private static Entry first(String reportedService, String address) {
        return new Entry(new ConsumerId("", address, LOWEST_PROTOCOL, "", reportedService), LOWEST_SERVICE);
    }
}
