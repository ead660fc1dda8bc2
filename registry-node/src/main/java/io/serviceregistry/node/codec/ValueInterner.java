package io.serviceregistry.node.codec;

import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.MetadataMap;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Interns values that many instances have in common, such as zones, versions and endpoint names, to save memory. Otherwise each decoded
 * command and snapshot record would keep its own copies.
 *
 * <p>Recent values are cached in fixed-size tables, where a new value replaces the one in its slot. An eviction costs only an extra copy,
 * so unique values are harmless. The references are weak, because the values of removed instances do not count against the limit on
 * data. Interning does not affect equality, and so is invisible to the state machine.
 *
 * <p>Not thread-safe.
 */
final class ValueInterner {
    /** Size of each cache table. A power of two, far above the number of common values: a million unique values evict each one 60 times. */
    private static final int SLOTS = 1 << 14;

    private final Table<String> texts = new Table<>();
    private final Table<SortedMap<String, String>> metadata = new Table<>();
    private final Table<ProbeSpec> probes = new Table<>();

    /** Returns an equal log entry in which the values that the state will retain are interned. */
    LogEntry intern(LogEntry entry) {
        List<LoggedCommand> same = new ArrayList<>(entry.commands().size());
        entry.commands().forEach(command -> same.add(intern(command)));
        return new LogEntry(entry.proposerTerm(), entry.timeMillis(), same, entry.wallMillis());
    }

    LoggedCommand intern(LoggedCommand logged) {
        if (logged.command() instanceof RegisterInstance register) {
            return with(
                    logged,
                    new RegisterInstance(
                            intern(register.spec()),
                            register.condition(),
                            register.previousLeaseId(),
                            register.expectedRevision()));
        }
        if (logged.command() instanceof UpdateInstance update
                && (update.metadata() != null || update.checks() != null)) {
            return with(logged, intern(update));
        }
        if (logged.command() instanceof ReportCheck report) {
            return with(
                    logged,
                    new ReportCheck(
                            report.key(),
                            report.leaseId(),
                            report.name(),
                            report.status(),
                            text(report.output()),
                            report.probe()));
        }
        return logged;
    }

    private static LoggedCommand with(LoggedCommand logged, Command command) {
        return new LoggedCommand(logged.request(), logged.notAfterMillis(), command, logged.caller());
    }

    private UpdateInstance intern(UpdateInstance update) {
        return new UpdateInstance(
                update.key(),
                update.leaseId(),
                update.expectedRevision(),
                update.status(),
                update.metadata() == null ? null : metadata(update.metadata()),
                update.checks() == null ? null : checks(update.checks()),
                update.weight(),
                update.origin());
    }

    /** Returns an equal spec with its values interned, except for the unique ones: its key and its endpoint addresses. */
    InstanceSpec intern(InstanceSpec spec) {
        return spec.toBuilder()
                .endpoints(endpoints(spec.endpoints()))
                .metadata(metadata(spec.metadata()))
                .tags(texts(spec.tags()))
                .zone(text(spec.zone()))
                .checks(checks(spec.checks()))
                .origin(origin(spec.origin()))
                .build();
    }

    private List<String> texts(List<String> texts) {
        List<String> same = new ArrayList<>(texts.size());
        texts.forEach(text -> same.add(text(text)));
        return same;
    }

    private List<Endpoint> endpoints(List<Endpoint> endpoints) {
        List<Endpoint> same = new ArrayList<>(endpoints.size());
        for (Endpoint endpoint : endpoints) {
            same.add(new Endpoint(text(endpoint.name()), endpoint.uri()));
        }
        return same;
    }

    private List<HealthCheck> checks(List<HealthCheck> checks) {
        List<HealthCheck> same = new ArrayList<>(checks.size());
        for (HealthCheck check : checks) {
            same.add(new HealthCheck(
                    text(check.name()),
                    check.status(),
                    text(check.output()),
                    check.probe() == null ? null : probe(check.probe()),
                    check.removeAfterMillis(),
                    check.sinceMillis()));
        }
        return same;
    }

    private ProbeSpec probe(ProbeSpec probe) {
        return probes.intern(probe, UnaryOperator.identity());
    }

    /**
     * Interns only the protocol name. The document is unique to an instance, and too large to stay cached after the instance is removed.
     */
    private ProtocolSpecificData origin(ProtocolSpecificData origin) {
        return origin.equals(ProtocolSpecificData.NONE)
                ? ProtocolSpecificData.NONE
                : new ProtocolSpecificData(text(origin.protocol()), origin.document());
    }

    private SortedMap<String, String> metadata(SortedMap<String, String> map) {
        return metadata.intern(map, first -> MetadataMap.copyOf(first).interned(this::text));
    }

    String text(String text) {
        return texts.intern(text, UnaryOperator.identity());
    }

    private static final class Table<T> {
        private final List<@Nullable WeakReference<T>> slots = new ArrayList<>(Collections.nCopies(SLOTS, null));

        /** Returns the cached value that equals the given one, or else caches and returns the equal value that {@code compact} makes. */
        T intern(T value, UnaryOperator<T> compact) {
            int hash = value.hashCode();
            int slot = (hash ^ (hash >>> 16)) & (SLOTS - 1);
            WeakReference<T> reference = slots.get(slot);
            T known = reference == null ? null : reference.get();
            if (known == null || !known.equals(value)) {
                known = compact.apply(value);
                slots.set(slot, new WeakReference<>(known));
            }
            return known;
        }
    }
}
