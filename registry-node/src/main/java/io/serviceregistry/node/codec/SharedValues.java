package io.serviceregistry.node.codec;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.Entry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RegisterInstance;
import io.serviceregistry.node.core.command.ReportCheck;
import io.serviceregistry.node.core.command.UpdateInstance;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.Metadata;
import io.serviceregistry.node.core.model.Origin;
import io.serviceregistry.node.core.model.Probe;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Interns values that many instances have in common, such as zones, versions and endpoint names, to save memory. Otherwise each decoded
 * command and snapshot record would keep its own copies.
 *
 * <p>Recent values are cached in fixed-size tables, where a new value replaces the one in its slot. An eviction costs only an extra copy,
 * so unique values are harmless. Interning does not affect equality, and so is invisible to the state machine.
 *
 * <p>Not thread-safe.
 */
final class SharedValues {
    /** Size of each cache table. A power of two, far above the number of common values: a million unique values evict each one 60 times. */
    private static final int SLOTS = 1 << 14;

    private final @Nullable String[] texts = new @Nullable String[SLOTS];
    private final @Nullable Metadata[] metadata = new @Nullable Metadata[SLOTS];
    private final @Nullable Probe[] probes = new @Nullable Probe[SLOTS];

    /** Returns an equal log entry in which the values that the state will retain are interned. */
    Entry in(Entry entry) {
        List<LoggedCommand> same = new ArrayList<>(entry.commands().size());
        entry.commands().forEach(command -> same.add(in(command)));
        return new Entry(entry.proposerTerm(), entry.timeMillis(), same, entry.wallMillis());
    }

    LoggedCommand in(LoggedCommand logged) {
        if (logged.command() instanceof RegisterInstance register) {
            return with(
                    logged,
                    new RegisterInstance(
                            in(register.spec()),
                            register.condition(),
                            register.previousLeaseId(),
                            register.expectedRevision()));
        }
        if (logged.command() instanceof UpdateInstance update
                && (update.metadata() != null || update.checks() != null)) {
            return with(logged, in(update));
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

    private UpdateInstance in(UpdateInstance update) {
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
    InstanceSpec in(InstanceSpec spec) {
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

    private List<Check> checks(List<Check> checks) {
        List<Check> same = new ArrayList<>(checks.size());
        for (Check check : checks) {
            same.add(new Check(
                    text(check.name()),
                    check.status(),
                    text(check.output()),
                    check.probe() == null ? null : probe(check.probe()),
                    check.removeAfterMillis(),
                    check.sinceMillis()));
        }
        return same;
    }

    private Probe probe(Probe probe) {
        int slot = slot(probe);
        Probe known = probes[slot];
        if (known == null || !known.equals(probe)) {
            known = probe;
            probes[slot] = known;
        }
        return known;
    }

    /**
     * Interns only the protocol name. The document is unique to an instance, and too large to stay cached after the instance is removed.
     */
    private Origin origin(Origin origin) {
        return origin.equals(Origin.NONE) ? Origin.NONE : new Origin(text(origin.door()), origin.document());
    }

    private SortedMap<String, String> metadata(SortedMap<String, String> map) {
        int slot = slot(map);
        Metadata known = metadata[slot];
        if (known == null || !known.equals(map)) {
            known = Metadata.copyOf(map).keptAs(this::text);
            metadata[slot] = known;
        }
        return known;
    }

    String text(String text) {
        int slot = slot(text);
        String known = texts[slot];
        if (known == null || !known.equals(text)) {
            known = text;
            texts[slot] = known;
        }
        return known;
    }

    private static int slot(Object value) {
        int hash = value.hashCode();
        return (hash ^ (hash >>> 16)) & (SLOTS - 1);
    }
}
