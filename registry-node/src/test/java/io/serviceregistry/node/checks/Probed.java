package io.serviceregistry.node.checks;

import io.serviceregistry.node.core.model.Probe;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.List;
import java.util.TreeMap;

/** Checks with probes, for tests. */
final class Probed {
    /** Two successes, three failures. */
    static final Probe PROBE =
            new Probe(Probe.Kind.TCP, "", "", "", new TreeMap<>(), List.of(), "", false, 1_000, 1_000, 2, 3);

    private Probed() {}

    static ProbedCheck check(int number) {
        return new ProbedCheck(Fixtures.key("web/w" + number), number, "port", PROBE, "http://web");
    }
}
