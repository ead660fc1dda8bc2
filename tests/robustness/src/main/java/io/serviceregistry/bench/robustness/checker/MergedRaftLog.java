package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.robustness.history.ExportedLog;
import io.serviceregistry.bench.robustness.model.ModelCommandResult;
import io.serviceregistry.bench.robustness.model.RegistryModel;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.proto.log.v1.SnapshotRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The committed Raft log, reconstructed from the exported logs of all nodes. If a majority has an entry, every node must have the same one,
 * except in an uncommitted suffix of its log. Immutable.
 *
 * @param state the snapshot before the first entry; empty if the entries start at index 0
 * @param entries the committed entries, without gaps
 * @param uncommitted the remaining entries of any node, none of which may have been acknowledged
 * @param violations the contradictions between the logs
 */
public record MergedRaftLog(
        List<SnapshotRecord> state,
        List<ExportedEntry> entries,
        List<ExportedEntry> uncommitted,
        List<GuaranteeViolation> violations) {
    /** A callback that receives each entry while the log is replayed on the model. */
    public interface Visitor {
        /** Called with the initial model, before the first entry is applied. */
        default void begin(RegistryModel model) {}

        /** Called after an entry is applied, with the effects of its commands. */
        void after(ExportedEntry entry, List<ModelCommandResult> effects, RegistryModel model);
    }

    /**
     * Merges the exported logs of the nodes.
     *
     * @throws IllegalArgumentException if a committed entry is in none of the logs
     */
    public static MergedRaftLog of(List<ExportedLog> logs) {
        return of(logs, List.of());
    }

    /**
     * Merges the logs of nodes, and fills in the entries that all of them have purged.
     *
     * @param archive entries that were seen committed during the run, from index 0 without a gap
     */
    static MergedRaftLog of(List<ExportedLog> logs, List<ExportedEntry> archive) {
        SortedMap<Long, Map<ExportedEntry, Integer>> votes = new TreeMap<>();
        for (ExportedLog log : logs) {
            for (ExportedEntry entry : log.entries()) {
                votes.computeIfAbsent(entry.getIndex(), index -> new HashMap<>())
                        .merge(entry, 1, Integer::sum);
            }
        }
        ExportedLog longest = logs.stream()
                .min(Comparator.comparingLong(ExportedLog::stateIndex))
                .orElseThrow(() -> new IllegalArgumentException("no logs"));
        // A snapshot also proves that an entry was committed, although that node's log no longer has it.
        long newestState =
                logs.stream().mapToLong(ExportedLog::stateIndex).max().orElse(-1);
        long committed = votes.entrySet().stream()
                .filter(here -> here.getKey() <= newestState
                        || here.getValue().values().stream().anyMatch(count -> 2 * count > logs.size()))
                .mapToLong(Map.Entry::getKey)
                .max()
                .orElse(longest.stateIndex());
        boolean fromStart = archive.size() > longest.stateIndex();
        List<ExportedEntry> entries = new ArrayList<>();
        for (long index = fromStart ? 0 : longest.stateIndex() + 1; index <= committed; index++) {
            Map<ExportedEntry, Integer> here = votes.get(index);
            if (here == null && index >= archive.size()) {
                throw new IllegalArgumentException("entry " + index + " is in none of the logs");
            }
            entries.add(here == null ? archive.get((int) index) : mostCommon(here));
        }
        List<ExportedEntry> uncommitted = new ArrayList<>();
        votes.tailMap(committed + 1).values().forEach(here -> uncommitted.addAll(here.keySet()));
        List<GuaranteeViolation> violations = checkLogMatching(logs, entries);
        if (fromStart) {
            firstLoss(archive, entries).ifPresent(violations::add);
        }
        return new MergedRaftLog(fromStart ? List.of() : longest.state(), entries, uncommitted, violations);
    }

    private static Optional<GuaranteeViolation> firstLoss(List<ExportedEntry> archive, List<ExportedEntry> merged) {
        return archive.stream()
                .filter(entry -> entry.getIndex() >= merged.size() || !entry.equals(merged.get((int) entry.getIndex())))
                .findFirst()
                .map(entry -> new GuaranteeViolation(
                        "AckedMeansDurable",
                        "entry " + entry.getIndex() + " of term " + entry.getTerm()
                                + " was committed, but a majority no longer has it"));
    }

    private static ExportedEntry mostCommon(Map<ExportedEntry, Integer> here) {
        return here.entrySet().stream()
                .max(Map.Entry.<ExportedEntry, Integer>comparingByValue()
                        .thenComparing(entry -> entry.getKey().getTerm()))
                .orElseThrow()
                .getKey();
    }

    /** Checks Raft's log matching property: if two logs have the same entry at an index, all their earlier entries are equal too. */
    private static List<GuaranteeViolation> checkLogMatching(List<ExportedLog> logs, List<ExportedEntry> merged) {
        List<GuaranteeViolation> violations = new ArrayList<>();
        long first = merged.isEmpty() ? 0 : merged.get(0).getIndex();
        for (ExportedLog log : logs) {
            ExportedEntry differing = null;
            for (ExportedEntry entry : log.entries()) {
                long offset = entry.getIndex() - first;
                if (offset < 0 || offset >= merged.size()) {
                    continue;
                }
                boolean same = merged.get((int) offset).equals(entry);
                if (same && differing != null) {
                    violations.add(new GuaranteeViolation(
                            "SingleLeaderPerTerm",
                            "%s has an entry %s of term %s that differs from the majority's, but a matching entry at %s"
                                    .formatted(
                                            log.node(), differing.getIndex(), differing.getTerm(), entry.getIndex())));
                    break;
                }
                differing = same || differing != null ? differing : entry;
            }
        }
        return violations;
    }

    /** Returns the index of the first entry that can be replayed. */
    public long firstIndex() {
        return state.isEmpty() ? 0 : state.get(0).getHeader().getLogIndex() + 1;
    }

    /** Applies every committed entry to a new model, notifies the visitors, and returns the model. */
    public RegistryModel replay(List<? extends Visitor> visitors) {
        RegistryModel model = state.isEmpty() ? new RegistryModel() : new RegistryModel(state);
        visitors.forEach(visitor -> visitor.begin(model));
        for (ExportedEntry entry : entries) {
            List<ModelCommandResult> effects = List.of();
            if (entry.hasEntry()) {
                effects = model.apply(entry.getIndex(), entry.getTerm(), entry.getEntry());
            } else {
                model.skip(entry.getIndex(), entry.getTerm());
            }
            for (Visitor visitor : visitors) {
                visitor.after(entry, effects, model);
            }
        }
        return model;
    }
}
