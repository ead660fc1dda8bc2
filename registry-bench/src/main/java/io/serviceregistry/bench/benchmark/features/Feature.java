package io.serviceregistry.bench.benchmark.features;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One row of the table. Each call throws an exception if its response is wrong, and leaves the fleet as it found it.
 *
 * @param name the interface, a colon, and the feature
 * @param consul the equivalent call to Consul, or null if Consul has none
 */
record Feature(
        String name, Consumer<Caller> registry, @Nullable Consumer<Caller> consul) {
    /** Returns a feature that Consul lacks. */
    static Feature only(String name, Consumer<Caller> call) {
        return new Feature(name, call, null);
    }

    /** Returns a feature that is called in the same way in both systems. */
    static Feature same(String name, Consumer<Caller> call) {
        return new Feature(name, call, call);
    }

    static Feature row(String name, Consumer<Caller> registry, Consumer<Caller> consul) {
        return new Feature(name, registry, consul);
    }
}
