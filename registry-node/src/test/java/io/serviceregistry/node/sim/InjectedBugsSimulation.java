package io.serviceregistry.node.sim;

import io.serviceregistry.node.testkit.InjectedBugReport;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the cluster simulation detects each injected bug: some seed in a fixed range must violate an expected guarantee with the bug,
 * and pass without it.
 */
@Tag("planted-bugs")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InjectedBugsSimulation {
    private static final int SEEDS = 300;

    private final InjectedBugReport report = new InjectedBugReport("simulated cluster");
    private final Set<ControlRun> passed = new HashSet<>();

    private record ControlRun(long seed, boolean withReplicas) {}

    @ParameterizedTest
    @MethodSource("bugs")
    void detectsTheInjectedBug(SimBug bug) {
        report.assertDetected(
                bug.description(),
                bug.violates(),
                SEEDS,
                seed -> run(seed, bug, bug.needsReplicas()),
                seed -> runOnce(new ControlRun(seed, bug.needsReplicas())));
    }

    @ParameterizedTest
    @MethodSource("controls")
    void detectsNoViolationWithoutABug(SimBug control) {
        report.assertClean(control.description(), 20, seed -> run(seed, control, false));
    }

    @AfterAll
    void writeReport() {
        report.write();
    }

    /** Most bugs are detected with the same few seeds, and a simulation is deterministic. */
    private void runOnce(ControlRun control) {
        if (!passed.contains(control)) {
            run(control.seed(), SimBug.NONE, control.withReplicas());
            passed.add(control);
        }
    }

    private static void run(long seed, SimBug bug, boolean withReplicas) {
        SimCluster cluster = withReplicas ? SimCluster.withReplicas(seed, bug) : new SimCluster(seed, bug);
        cluster.run();
    }

    private static Stream<SimBug> bugs() {
        return Arrays.stream(SimBug.values()).filter(bug -> !bug.violates().isEmpty());
    }

    private static Stream<SimBug> controls() {
        return Arrays.stream(SimBug.values()).filter(bug -> bug.violates().isEmpty());
    }
}
