package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.command.Command;
import java.util.List;
import org.pcollections.TreePMap;

/** Commands and state of weight overrides, with every field set. */
public final class WeightSamples {
    private static final WeightScope CANARIES = new WeightScope(Fixtures.service("payments"), "", "version=2");
    private static final WeightScope INSTANCE = new WeightScope(Fixtures.service("payments"), "canary", "");

    public static final List<Command> COMMANDS =
            List.of(new SetWeightOverride(CANARIES, 11, "canary", "ana", 3_600_000), SetWeightOverride.clear(INSTANCE));

    public static final TreePMap<WeightScope, WeightOverride> OVERRIDES = TreePMap.singleton(
                    CANARIES, new WeightOverride(CANARIES, 11, "canary", "ana", 90_000_000))
            .plus(INSTANCE, new WeightOverride(INSTANCE, 5, "slow", "bob", 0));

    private WeightSamples() {}
}
