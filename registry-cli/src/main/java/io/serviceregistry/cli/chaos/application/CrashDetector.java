package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.cli.compose.ComposeContainer;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Finds the containers whose process has ended between two checks, even if Docker has restarted them. Not thread-safe. */
public final class CrashDetector {
    private final Supplier<List<ComposeContainer>> inspect;
    private final Predicate<ComposeContainer> mustRun;
    private Map<String, ComposeContainer> previous = Map.of();

    /** Creates a detector. A container that need not run, such as a job, may end with the exit code 0. */
    public CrashDetector(Supplier<List<ComposeContainer>> inspect, Predicate<ComposeContainer> mustRun) {
        this.inspect = inspect;
        this.mustRun = mustRun;
    }

    public static String describe(ComposeContainer crashed) {
        return "the container " + crashed.name()
                + (crashed.isRunning()
                        ? " crashed, and Docker restarted it"
                        : " has exited with code " + crashed.exitCode());
    }

    /** Forgets what has happened so far. */
    public void reset() {
        check(List.of());
    }

    /**
     * Returns the containers that have crashed since the last check.
     *
     * @param hit the ids of the containers that a fault has hit, which count only if they do not run now
     */
    public List<ComposeContainer> check(List<String> hit) {
        List<ComposeContainer> current = inspect.get();
        List<ComposeContainer> crashed = current.stream()
                .filter(now -> hasCrashed(now, hit.contains(now.id())))
                .toList();
        previous = current.stream().collect(Collectors.toMap(ComposeContainer::id, container -> container));
        return crashed;
    }

    private boolean hasCrashed(ComposeContainer now, boolean hit) {
        ComposeContainer before = previous.get(now.id());
        if (before == null) {
            return false;
        }
        return (!hit && now.restarts() > before.restarts())
                || (before.isRunning() && !now.isRunning() && (now.exitCode() != 0 || mustRun.test(now)));
    }
}
