package io.serviceregistry.bench.robustness.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.cluster.NetworkNamespaces;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings.Mode;
import io.serviceregistry.bench.robustness.inject.PowerLossDisks;
import io.serviceregistry.bench.robustness.operator.OperatorMistake;
import io.serviceregistry.bench.robustness.operator.OperatorScenario;
import io.serviceregistry.node.boot.PlantedBugMain;
import io.serviceregistry.node.testkit.InjectedBugReport;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the robustness scenarios detect bugs, by running them against nodes with one planted bug each. The runs take minutes, so they
 * need {@code -Dcluster -Dgroups=planted-faults}, as in {@code .ci/run long-planted}.
 */
@Tag("planted-faults")
class PlantedFaultsClusterTest {
    private static final long SEED = Long.getLong("seed", 3);
    private static final NodeJvmCommand CORRECT = NodeJvmCommand.forTests();
    private static final InjectedBugReport FOUND = new InjectedBugReport("three real nodes");
    private static final int MANY_LATE = 300; // so that some renew just after the leader dies
    private static final int CUTS = 12;
    private static final int MISTAKES = 3; // the run stops at the first violation
    private static final int DAMAGED_FILES = 15; // five chances to detect the bug; the run stops at the first

    /** Disables the grace period, and delays elections until followers have dropped their buffered renewals, which takes one second. */
    private static final String NO_GRACE = """
        lease:
          grace: 0ms
        raft:
          election-timeout-min: 1100ms
          election-timeout-max: 1650ms
        """;

    @TempDir
    private Path directory;

    /**
     * Uses partitions, during which two nodes briefly act as leader and the old one treats its commit index as confirmed. Ninety pauses did
     * not expose the bug under this load: a resumed leader first processes the queued responses to its last appends and commits, after
     * which its read index is no longer confirmed.
     */
    @Test
    void detectsStaleReadsFromTheRatisReadIndex() {
        assumeThat(NetworkNamespaces.unavailableReason())
                .as("SKIPPED: isolations need network namespaces")
                .isEmpty();
        assertDetected(
                "linearizable reads are confirmed by Ratis' own read index",
                "Linearizable",
                plan("RATIS_READS"),
                FaultSchedule.leader(0, 0, 40));
    }

    @Test
    void detectsAMissingGracePeriod() {
        assertDetected(
                "a new leader grants no grace period",
                "NoEarlyExpiry",
                plan(CORRECT).withLateRenewed(MANY_LATE).plusSettings(NO_GRACE),
                FaultSchedule.leader(15, 15, 0));
    }

    @Test
    void detectsAMissingProposerTermCheck() {
        assertDetected(
                "the term of a proposer is not checked",
                "NoEarlyExpiry",
                plan("NO_TERM_CHECK"),
                FaultSchedule.leader(2, 3, 0));
    }

    @Test
    void detectsLostUpdates() {
        assertDetected(
                "the expected revision of a registration is ignored",
                "AckedMeansDurable",
                plan("UNCONDITIONAL_REGISTRATIONS").with(Mode.HTTP_WRITERS),
                FaultSchedule.leader(1, 0, 0));
    }

    /** The lost update must be visible in the clients' history alone, and not only as a difference from the model. */
    @Test
    void detectsAnUnfencedCounter() {
        long startedNanos = System.nanoTime();
        assertThat(violations(plan("UNFENCED_TRANSACTIONS"), FaultSchedule.leader(2, 2, 0)))
                .anyMatch(violation -> violation.promise().equals("AtomicKeys")
                        && violation.toString().contains("lost an update"));
        found("a transaction does not check its fencing token", "AtomicKeys", startedNanos);
    }

    @Test
    void detectsAnUnfairLock() {
        assertDetected(
                "the waiters of a lock are not queued",
                "OneHolder",
                plan("NO_LOCK_QUEUE"),
                FaultSchedule.leader(1, 0, 0));
    }

    @Test
    void termCheckMakesDelayedProposalsHarmless() {
        long startedNanos = System.nanoTime();
        assertThat(violations(plan("HELD_BACK_DECISIONS"), FaultSchedule.leader(2, 3, 0)))
                .isEmpty();
        found("none, but decisions of an old term reach the log in the next", "nothing", startedNanos);
    }

    @AfterAll
    static void writeReport() {
        FOUND.write();
    }

    private static void assertDetected(
            String planted, String promise, FaultTestSettings plan, FaultSchedule.Factory faults) {
        long startedNanos = System.nanoTime();
        // Other checkers may report the same bug under other guarantees, so additional violations are allowed.
        assertThat(violations(plan, faults))
                .extracting(GuaranteeViolation::promise)
                .contains(promise);
        found(planted, promise, startedNanos);
    }

    private static void found(String planted, String promise, long startedNanos) {
        FOUND.addRow(planted, promise, "seed " + SEED + ", " + InjectedBugReport.secondsSince(startedNanos));
    }

    /** A power cut of all nodes loses acknowledged writes that no node has fsynced. */
    @Test
    void detectsAcknowledgementsBeforeFsync() {
        assumeThat(PowerLossDisks.unavailableReason())
                .as("SKIPPED: power cuts need loop devices")
                .isEmpty();
        long startedNanos = System.nanoTime();
        RobustnessReport report = new PowerLossScenario(plan("LATE_FORCES"), CUTS).run();
        System.out.println(report.text());
        assertThat(report.violations()).extracting(GuaranteeViolation::promise).contains("AckedMeansDurable");
        String promises = report.violations().stream()
                .map(GuaranteeViolation::promise)
                .distinct()
                .collect(Collectors.joining(", "));
        found("entries are acknowledged before their fsync", promises, startedNanos);
    }

    /** Without the voting fence, a node with a corrupted log helps to elect a leader that lacks acknowledged writes. */
    @Test
    void detectsAMissingVotingFence() {
        long startNanos = System.nanoTime();
        RobustnessReport report = new FileCorruptionScenario(plan("NO_VOTING_FENCE"), DAMAGED_FILES).run();
        System.out.println(report.text());
        assertThat(report.violations()).extracting(GuaranteeViolation::promise).contains("AckedMeansDurable");
        found("a node that has lost log entries votes", "AckedMeansDurable", startNanos);
    }

    @Test
    void detectsAReplacedFounderThatElectsItself() {
        assertDetected(
                "a replaced node inherits the vote of its id",
                "AckedMeansDurable",
                "VOTERS_BY_NODE_ID",
                OperatorMistake.INTERRUPTED_REPLACEMENT);
    }

    @Test
    void detectsASupersededDirectoryThatVotes() {
        assertDetected(
                "a superseded data directory votes",
                "OwnHistory",
                "VOTERS_BY_NODE_ID",
                OperatorMistake.SUPERSEDED_DIRECTORY);
    }

    @Test
    void detectsMixedBootstraps() {
        assertDetected(
                "nodes accept the calls of another bootstrap",
                "OwnHistory",
                "NO_BOOTSTRAP_CHECK",
                OperatorMistake.SECOND_BOOTSTRAP);
    }

    /** Uses an odd seed, so that the cluster grows from one node. A lost write can show before the expected violation does. */
    private void assertDetected(String description, String promise, String planted, OperatorMistake mistake) {
        long startNanos = System.nanoTime();
        FaultTestSettings plan = FaultTestSettings.of(SEED | 1, plan(planted).java(), directory);
        RobustnessReport report = new OperatorScenario(plan, List.of(mistake), MISTAKES).run();
        System.out.println(report.text());

        assertThat(report.violations())
                .extracting(GuaranteeViolation::promise)
                .containsAnyOf(promise, "AckedMeansDurable");
        found(description, report.violations().get(0).promise(), startNanos);
    }

    private FaultTestSettings plan(String planted) {
        return plan(CORRECT.plusFlags(List.of("-Dplanted=" + planted))
                .withMain(PlantedBugMain.class.getName(), testCode()));
    }

    private FaultTestSettings plan(NodeJvmCommand java) {
        return FaultTestSettings.of(SEED, java, directory).with(Mode.STOP_AT_FIRST);
    }

    /** Returns the location of the node's test classes, which is a directory or a jar depending on the build. */
    private static Path testCode() {
        return new File(PlantedBugMain.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .getPath())
                .toPath();
    }

    private static List<GuaranteeViolation> violations(FaultTestSettings plan, FaultSchedule.Factory faults) {
        System.out.println("seed " + SEED);
        RobustnessReport report = new FaultScheduleRunner(plan, faults).run();
        System.out.println(report.text());
        return report.violations();
    }
}
