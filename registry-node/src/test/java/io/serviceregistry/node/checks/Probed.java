package io.serviceregistry.node.checks;

import io.serviceregistry.node.core.model.Probe;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.List;
import java.util.TreeMap;

/** Test fixtures for health checks that have a probe. */
final class Probed {
    /** A TCP probe with a success threshold of 2 and a failure threshold of 3. */
    static final Probe PROBE =
            new Probe(Probe.Kind.TCP, "", "", "", new TreeMap<>(), List.of(), "", false, 1_000, 1_000, 2, 3);

    private Probed() {}

    static ProbedCheck check(int number) {
        return new ProbedCheck(Fixtures.key("web/w" + number), number, "port", PROBE, "http://web");
    }
}
