package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceTrace;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.permission.CallerIdentity;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.pcollections.TreePMap;

/**
 * A bounded history of instance changes and their callers, which evicts the oldest records first. Each service also has its own limit, so
 * that a flapping service cannot evict the history of the others. Changing a limit requires a new feature level.
 */
final class ChangeHistoryTable {
    static final int MAX_RECORDS = 50_000;
    static final int MAX_PER_SERVICE = 5_000;

    /** Maximum number of records of one command. An override of a large zone would otherwise stall apply, and evict all other records. */
    static final int MAX_PER_COMMAND = 10_000;

    /** Maximum total number of characters in the history. Only records with long names reach it before the other limits. */
    static final int MAX_CHARACTERS = 8 << 20;

    private static final int RECORD = 15;

    private final FingerprintedMap<Long, ChangeHistoryRecord> records;

    // The fields below are derived from the history records.
    private final Map<ServiceKey, Deque<ChangeHistoryRecord>> byService = new TreeMap<>();
    private long characters;
    private long lastNumber;

    ChangeHistoryTable(TreePMap<Long, ChangeHistoryRecord> records) {
        this.records = new FingerprintedMap<>(RECORD, records);
        records.values().forEach(this::index);
    }

    /** Returns at most {@link #MAX_PER_COMMAND} of a command's sorted changes: if there are more, an equal share from each service. */
    static List<InstanceChange> sample(List<InstanceChange> changes) {
        if (changes.size() <= MAX_PER_COMMAND) {
            return changes;
        }
        int services = (int) IntStream.range(0, changes.size())
                .filter(i -> isAmongFirst(1, changes, i))
                .count();
        int share = Math.max(1, MAX_PER_COMMAND / services);
        return IntStream.range(0, changes.size())
                .filter(i -> isAmongFirst(share, changes, i))
                .limit(MAX_PER_COMMAND)
                .mapToObj(changes::get)
                .toList();
    }

    /** Returns true if the change at an index is one of the first {@code count} of its service. */
    private static boolean isAmongFirst(int count, List<InstanceChange> changes, int index) {
        return index < count
                || !changes.get(index - count)
                        .key()
                        .service()
                        .equals(changes.get(index).key().service());
    }

    /** Appends the changes of one command to the history. An eviction names no caller, which may belong to another service or namespace. */
    void append(List<InstanceChange> changes, long revision, LoggedCommand command, long wallMillis, int featureLevel) {
        CallerIdentity caller = command.effectiveCaller();
        String callerName = caller == null ? "" : caller.toString();
        String user = caller == null || featureLevel < FeatureLevel.RECORDED_USERS ? "" : caller.user();
        String address = caller == null ? "" : caller.address();
        records.batch(changes.size(), () -> {
            for (InstanceChange change : changes) {
                boolean evicted =
                        change.reason() == ChangeReason.EXPIRED && command.command() instanceof RegisterInstance;
                String detail =
                        evicted ? ChangeDescriptionBuilder.EVICTED : ChangeDescriptionBuilder.of(change, featureLevel);
                InstanceTrace trace =
                        featureLevel >= FeatureLevel.INSTANCE_TRACES ? InstanceTrace.of(change) : InstanceTrace.NONE;
                if (change.reason() == ChangeReason.DEREGISTERED
                        && command.command() instanceof DeregisterInstance deregistration) {
                    detail = ChangeDescriptionBuilder.of(change, deregistration);
                    trace = deregistration.crashed() ? InstanceTrace.ofCrash(change) : trace;
                }
                append(new ChangeHistoryRecord(
                        lastNumber + 1,
                        revision,
                        wallMillis,
                        change.key(),
                        change.reason(),
                        evicted ? "" : callerName,
                        evicted ? "" : user,
                        evicted ? "" : address,
                        detail,
                        trace));
            }
        });
    }

    private void append(ChangeHistoryRecord entry) {
        records.put(entry.number(), entry);
        if (index(entry) > MAX_PER_SERVICE) {
            evictOldest(entry.key().service());
        }
        while (records.size() > MAX_RECORDS || (characters > MAX_CHARACTERS && records.size() > 1)) {
            evictOldest(records.first().key().service());
        }
    }

    /** Adds a record to the derived fields, and returns the number of records of its service. */
    private int index(ChangeHistoryRecord entry) {
        Deque<ChangeHistoryRecord> ofService =
                byService.computeIfAbsent(entry.key().service(), service -> new ArrayDeque<>(1));
        ofService.add(entry);
        characters += characters(entry);
        lastNumber = entry.number();
        return ofService.size();
    }

    /** Removes a record that may be the newest of all. The next number must be the same as on a node that loads a snapshot. */
    void discardOldest(ServiceKey service) {
        evictOldest(service);
        lastNumber = records.size() == 0 ? 0 : records.map().lastKey();
    }

    private void evictOldest(ServiceKey service) {
        Deque<ChangeHistoryRecord> ofService = Objects.requireNonNull(byService.get(service));
        ChangeHistoryRecord oldest = ofService.remove();
        records.remove(oldest.number());
        characters -= characters(oldest);
        if (ofService.isEmpty()) {
            byService.remove(service);
        }
    }

    private static int characters(ChangeHistoryRecord entry) {
        ServiceKey service = entry.key().service();
        return service.namespace().length()
                + service.service().length()
                + entry.key().instanceId().length()
                + entry.caller().length()
                + entry.user().length()
                + entry.address().length()
                + entry.detail().length()
                + entry.trace().zone().length()
                + entry.trace().endpoint().length();
    }

    /** Returns true if the history shows that the registry removed this instance. Visits up to {@link #MAX_PER_SERVICE} records. */
    boolean hasRemoval(InstanceKey key) {
        Deque<ChangeHistoryRecord> ofService = byService.get(key.service());
        return ofService != null
                && ofService.stream()
                        .anyMatch(entry -> entry.reason() == ChangeReason.EXPIRED
                                && entry.key().equals(key));
    }

    TreePMap<Long, ChangeHistoryRecord> records() {
        return records.map();
    }

    long sum() {
        return records.sum();
    }
}
