package io.serviceregistry.node.health;

import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.List;
import java.util.TreeMap;

/** Test fixtures for health checks that have a probe. */
final class HealthCheckFixtures {
    /** A TCP probe with a success threshold of 2 and a failure threshold of 3. */
    static final ProbeSpec PROBE =
            new ProbeSpec(ProbeSpec.Kind.TCP, "", "", "", new TreeMap<>(), List.of(), "", false, 1_000, 1_000, 2, 3);

    private HealthCheckFixtures() {}

    static HealthCheckDefinition check(int number) {
        return new HealthCheckDefinition(Fixtures.key("web/w" + number), "port", PROBE, "http://web");
    }
}
