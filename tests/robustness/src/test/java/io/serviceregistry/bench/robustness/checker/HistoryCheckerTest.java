package io.serviceregistry.bench.robustness.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.robustness.checker.HistoryMutation.MutatedRun;
import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.bench.robustness.history.HistoryWriter;
import io.serviceregistry.bench.robustness.history.OperationHistory;
import io.serviceregistry.bench.robustness.model.ModelCommandResult;
import io.serviceregistry.bench.robustness.model.RegistryModel;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests all checkers together: a valid history is clean, and every kind of mutation is detected. */
class HistoryCheckerTest {
    private static final int RUNS = 12;
    private static final int OPERATIONS = 120;

    @TempDir
    private Path directory;

    @Test
    void acceptsAValidHistory() throws IOException {
        for (long seed = 1; seed <= RUNS; seed++) {
            SimulatedRun run = SimulatedRun.of(seed, OPERATIONS);
            RobustnessReport result = HistoryChecker.of(
                    SimulatedRun.history(run.operations(), run.watch()), SimulatedRun.logs(run.entries()));
            assertThat(result.violations()).as("seed %s", seed).isEmpty();
            assertThat(result.undecided()).as("seed %s", seed).isEmpty();
        }
    }

    /** After a long run, the nodes only have snapshots and the tail of the log. */
    @Test
    void skipsOperationsBeforeTheRetainedLog() throws IOException {
        SimulatedRun run = SimulatedRun.of(1, OPERATIONS);
        RecordedWatch watch = RecordedWatch.of(1, run.watch());
        int last = 0;
        for (int first = 1; first < run.entries().size(); first++) {
            ResponseOrderChecker witness = new ResponseOrderChecker(run.operations());
            LeaseExpiryChecker leases = new LeaseExpiryChecker(run.operations());
            ExpectedEventCollector truth = new ExpectedEventCollector();
            RegistryModel model = replayFrom(first, run.entries(), List.of(witness, leases, truth));
            assertThat(witness.finish(List.of())).as("from %s", first).isEmpty();
            assertThat(leases.finish(model)).as("from %s", first).isEmpty();
            assertThat(watch.check(truth.expectedEvents())).as("from %s", first).isEmpty();
            assertThat(witness.checked() + witness.skipped())
                    .isEqualTo(run.operations().stream().filter(HistoryOp::isOk).count());
            last = WatchChecker.countStepsBefore(truth.expectedEvents(), watch.steps());
        }
        assertThat(last).isPositive();
    }

    private static RegistryModel replayFrom(
            int first, List<ExportedEntry> entries, List<? extends MergedRaftLog.Visitor> visitors) {
        RegistryModel model = new RegistryModel();
        for (ExportedEntry entry : entries.subList(0, first)) {
            model.apply(entry.getIndex(), entry.getTerm(), entry.getEntry());
        }
        visitors.forEach(visitor -> visitor.begin(model));
        for (ExportedEntry entry : entries.subList(first, entries.size())) {
            List<ModelCommandResult> effects = model.apply(entry.getIndex(), entry.getTerm(), entry.getEntry());
            visitors.forEach(visitor -> visitor.after(entry, effects, model));
        }
        return model;
    }

    @Test
    void detectsEveryMutation() throws IOException {
        Map<HistoryMutation, Integer> found = new EnumMap<>(HistoryMutation.class);
        Map<HistoryMutation, Integer> made = new EnumMap<>(HistoryMutation.class);
        for (long seed = 1; seed <= RUNS; seed++) {
            SimulatedRun run = SimulatedRun.of(seed, OPERATIONS);
            for (HistoryMutation mutation : HistoryMutation.values()) {
                Optional<MutatedRun> bad = mutation.apply(run, new SplittableRandom(seed));
                if (bad.isPresent()) {
                    RobustnessReport result =
                            HistoryChecker.of(bad.get().history(), bad.get().logs());
                    made.merge(mutation, 1, Integer::sum);
                    found.merge(mutation, result.violations().isEmpty() ? 0 : 1, Integer::sum);
                }
            }
        }
        assertThat(made.keySet()).containsExactly(HistoryMutation.values());
        assertThat(found).as("found of %s", made).isEqualTo(made);
    }

    @Test
    void detectsTwoWritesAtOnePositionWithoutTheLog() throws IOException {
        List<HistoryOp> writes = SimulatedRun.of(1, OPERATIONS).operations().stream()
                .filter(op -> op.isSuccess() && op.kind() == HistoryOp.Kind.REGISTER)
                .toList();
        HistoryOp first = writes.get(0);
        HistoryOp samePosition = HistoryOp.of(writes.get(1).record().toBuilder()
                .setLogIndex(first.record().getLogIndex())
                .setCommandIndex(first.record().getCommandIndex())
                .build());

        assertThat(ResponseOrderChecker.realTimeViolations(writes)).isEmpty();
        assertThat(ResponseOrderChecker.realTimeViolations(List.of(first, samePosition)))
                .extracting(GuaranteeViolation::promise)
                .containsExactly("AckedMeansDurable");
    }

    /** The linearizability search uses no logs, only the calls, returns and results. */
    @Test
    void linearizabilitySearchAloneDetectsMostWrongResults() throws IOException {
        for (HistoryMutation mutation : new HistoryMutation[] {
            HistoryMutation.SWAPPED_VALUE,
            HistoryMutation.STALE_READ,
            HistoryMutation.SHARED_LEASE,
            HistoryMutation.WRONG_RENEWAL
        }) {
            int made = 0;
            int found = 0;
            for (long seed = 1; seed <= RUNS; seed++) {
                SimulatedRun run = SimulatedRun.of(seed, OPERATIONS);
                Optional<MutatedRun> bad = mutation.apply(run, new SplittableRandom(seed));
                if (bad.isPresent()) {
                    made++;
                    found += HistoryChecker.linearizabilityViolations(
                                            bad.get().history().operations())
                                    .isEmpty()
                            ? 0
                            : 1;
                }
            }
            assertThat((double) found / made)
                    .as("%s: %s of %s", mutation, found, made)
                    .isGreaterThanOrEqualTo(0.5);
        }
    }

    @Test
    void historyFileRoundTrips() throws IOException {
        SimulatedRun run = SimulatedRun.of(1, OPERATIONS);
        Path file = directory.resolve("clients" + CheckHistoryCommand.HISTORY_SUFFIX);
        try (HistoryWriter writer = new HistoryWriter(file, "a test")) {
            run.operations().forEach(op -> writer.add(op.record().toBuilder()));
            run.watch().forEach(piece -> writer.add(piece.toBuilder()));
        }
        OperationHistory read = OperationHistory.read(file);
        OperationHistory written = SimulatedRun.history(run.operations(), run.watch());
        assertThat(read.operations()).isEqualTo(written.operations());
        assertThat(read.watches()).isEqualTo(written.watches());
        assertThat(read.truncated()).isFalse();

        byte[] bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(bytes, bytes.length - 3));
        assertThat(OperationHistory.read(file).truncated()).isTrue();
    }

    @Test
    void aDamagedHistoryIsNotClean() throws IOException {
        SimulatedRun run = SimulatedRun.of(1, OPERATIONS);
        Path file = directory.resolve("clients" + CheckHistoryCommand.HISTORY_SUFFIX);
        try (HistoryWriter writer = new HistoryWriter(file, "a test")) {
            run.operations().forEach(op -> writer.add(op.record().toBuilder()));
        }
        byte[] intact = Files.readAllBytes(file);
        byte[] garbled = intact.clone();
        Arrays.fill(garbled, intact.length / 2, intact.length / 2 + 4_096, (byte) 0xff);
        assertThat(CheckHistoryCommand.check(file).undecided()).noneMatch(reason -> reason.contains("damaged"));

        for (byte[] damaged : List.of(
                garbled, Arrays.copyOf(intact, intact.length - 3), Arrays.copyOf(intact, intact.length + 512))) {
            Files.write(file, damaged);
            assertThat(CheckHistoryCommand.check(file).undecided()).anyMatch(reason -> reason.contains("damaged"));
        }
    }
}
