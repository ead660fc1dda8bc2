package io.serviceregistry.bench.storm;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A fault that has been injected and must be healed later.
 *
 * @param lasts how long the fault should last
 * @param undo heals the fault, and returns a description if a node did not react to it as required
 */
public record Injury(Duration lasts, Supplier<Optional<String>> undo) {
    /** Returns a fault that requires no particular reaction from the nodes. */
    static Injury of(Duration lasts, Runnable undo) {
        return new Injury(lasts, () -> {
            undo.run();
            return Optional.empty();
        });
    }
}
