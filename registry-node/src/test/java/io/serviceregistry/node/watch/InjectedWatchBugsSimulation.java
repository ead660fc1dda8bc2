package io.serviceregistry.node.watch;

import io.serviceregistry.node.testkit.InjectedBugReport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that the watch simulation detects each injected bug: some seed must violate an expected guarantee with the bug, and pass without
 * it.
 */
@Tag("planted-bugs")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InjectedWatchBugsSimulation {
    private static final int SEEDS = 300;

    private final InjectedBugReport report = new InjectedBugReport("simulated watches");

    @ParameterizedTest
    @EnumSource(value = WatchBug.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void detectsTheInjectedBug(WatchBug bug) {
        report.assertDetected(
                bug.description(), bug.violates(), SEEDS, seed -> run(seed, bug), seed -> run(seed, WatchBug.NONE));
    }

    @Test
    void detectsNoViolationWithoutABug() {
        report.assertClean(WatchBug.NONE.description(), 20, seed -> run(seed, WatchBug.NONE));
    }

    @AfterAll
    void writeReport() {
        report.write();
    }

    private static void run(long seed, WatchBug bug) {
        new WatchScenario(seed, bug).run();
    }
}
