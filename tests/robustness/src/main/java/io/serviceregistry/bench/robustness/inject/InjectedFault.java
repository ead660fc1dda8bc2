package io.serviceregistry.bench.robustness.inject;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A fault that has been injected and must be healed later.
 *
 * @param duration how long the fault should last
 * @param heal heals the fault, and returns a description if a node did not react to it as required
 */
public record InjectedFault(Duration duration, Supplier<Optional<String>> heal) {
    /** Returns a fault that requires no particular reaction from the nodes. */
    static InjectedFault of(Duration duration, Runnable heal) {
        return new InjectedFault(duration, () -> {
            heal.run();
            return Optional.empty();
        });
    }
}
