package io.serviceregistry.bench.robustness.operator;

import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings.Mode;
import io.serviceregistry.bench.robustness.harness.RedundancyCheck;
import io.serviceregistry.bench.robustness.harness.RobustnessScenario;
import io.serviceregistry.bench.robustness.inject.SeededShuffle;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The {@code operator} scenario: makes a random sequence of mistakes on a cluster under load, and undoes each. A node may reject requests
 * meanwhile, but must not return a wrong result. Afterwards, every member must serve all acknowledged writes.
 *
 * <p>If the seed is odd, the cluster grows from one node. Otherwise, all nodes bootstrap it together.
 */
public final class OperatorScenario extends RobustnessScenario {
    private final List<OperatorMistake> sequence = new ArrayList<>();
    private final Map<OperatorMistake, Integer> counts = new EnumMap<>(OperatorMistake.class);
    private final SupervisedMachines machines = new SupervisedMachines(plan, random.split(), this::progress);
    private final OperatedCluster cluster = new OperatedCluster(machines, random.split(), this::progress);
    private final DirectoryMistakes directories = new DirectoryMistakes(cluster, random.split());
    private final MembershipMistakes membership = new MembershipMistakes(cluster, random.split());
    private final RecoveryMistakes recoveries = new RecoveryMistakes(cluster, random.split());
    private final boolean growsFromOne = plan.seed() % 2 != 0;
    private @Nullable GenerationRecording recording;
    private int generation;

    /** Plans {@code total} mistakes, in rounds that have each of the given kinds once. */
    public OperatorScenario(FaultTestSettings plan, List<OperatorMistake> kinds, int total) {
        super(plan.with(Mode.LIGHT_LOAD));
        if (kinds.isEmpty() || total < 0) {
            throw new IllegalArgumentException(
                    "mistakes, faults: " + kinds + ", " + total + " (expected: at least one kind, >= 0)");
        }
        while (sequence.size() < total) {
            sequence.addAll(SeededShuffle.shuffled(kinds, random));
        }
        // A snapshot or a recovery would remove the configuration with a single voter from the log that a replaced node
        // copies.
        if (growsFromOne && sequence.remove(OperatorMistake.INTERRUPTED_REPLACEMENT)) {
            sequence.add(0, OperatorMistake.INTERRUPTED_REPLACEMENT);
        }
        sequence.subList(total, sequence.size()).clear();
    }

    @Override
    protected void execute() {
        onClose(machines::close);
        try {
            startCluster();
            makeMistakes();
        } catch (ViolationException e) {
            report.violated(e.guarantee(), String.valueOf(e.getMessage()));
        } catch (IllegalStateException | CompletionException e) {
            report.violated("Availability", String.valueOf(e.getMessage()));
        }
        if (recording != null) {
            recording.stopAndCheck(report);
        }
        report.count(
                "mistakes", counts.values().stream().mapToInt(Integer::intValue).sum());
        report.countEach("  ", counts);
        report.count("random kills", machines.kills());
    }

    private void startCluster() {
        progress("starting " + (growsFromOne ? "one node" : plan.nodes() + " nodes") + ", with logs and data in "
                + plan.directory());
        cluster.bootstrap(growsFromOne ? 1 : plan.nodes());
        startRecording();
        membership.resizeTo(plan.nodes());
        if (sequence.contains(OperatorMistake.OLDER_BACKUP)) {
            recoveries.saveBackup();
        }
    }

    private void makeMistakes() {
        for (int i = 0; i < sequence.size() && report.isClean(); i++) {
            Objects.requireNonNull(recording).awaitProgress();
            OperatorMistake mistake = sequence.get(i);
            progress((i + 1) + " of " + sequence.size() + ": " + mistake);
            counts.merge(mistake, 1, Integer::sum);
            machines.setFrequentSnapshots(generation == 1 && i > 0 && random.nextBoolean());
            steps(mistake).run();
            if (report.isClean()) {
                cluster.heal();
            }
        }
        if (recording != null) {
            progress("running the final checks");
            recording.awaitProgress();
            checkRedundancy();
            recording.finish();
        }
    }

    private void checkRedundancy() {
        if (report.isClean()) {
            List<SingleNodeClient> members = cluster.members().stream()
                    .map(node -> machines.get(node).client())
                    .toList();
            report.addAll(RedundancyCheck.run(machines.processes(), members, node -> {}).stream()
                    .toList());
            Objects.requireNonNull(recording).awaitProgress();
        }
    }

    private Runnable steps(OperatorMistake mistake) {
        return switch (mistake) {
            case EMPTY_DIRECTORY -> directories::emptyDirectory;
            case FORBIDDEN_BOOTSTRAP -> directories::forbiddenBootstrap;
            case SUPERSEDED_DIRECTORY -> directories::supersededDirectory;
            case SWAPPED_DIRECTORIES -> directories::swappedDirectories;
            case FOREIGN_DIRECTORY -> directories::foreignDirectory;
            case SECOND_BOOTSTRAP -> directories::secondBootstrap;
            case CLONED_NODE -> directories::clonedNode;
            case OUTDATED_LIST -> membership::outdatedList;
            case SOLO_BOOTSTRAP -> membership::soloBootstrap;
            case RESIZE -> membership::resize;
            case REMOVED_NODE -> membership::removedNode;
            case INTERRUPTED_REPLACEMENT -> membership::interruptedReplacement;
            case SALVAGE -> () -> nextGeneration(recoveries::salvageAndRecover);
            case OLDER_BACKUP -> () -> nextGeneration(recoveries::recoverOlderBackup);
        };
    }

    private void nextGeneration(Runnable recovery) {
        GenerationRecording previous = Objects.requireNonNull(recording);
        previous.finish();
        recording = null;
        previous.stopAndCheck(report);
        if (report.isClean()) {
            machines.setFrequentSnapshots(false);
            recovery.run();
            startRecording();
        }
    }

    private void startRecording() {
        recording = new GenerationRecording(++generation, plan, cluster, random.split());
        onClose(recording::close);
    }
}
