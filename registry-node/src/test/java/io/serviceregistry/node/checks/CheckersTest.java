package io.serviceregistry.node.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CheckersTest {
    private final List<ProbedCheck> checks =
            IntStream.range(0, 3_000).mapToObj(Probed::check).toList();
    private final Checkers all = new Checkers(Map.of("n1", "a", "n2", "a", "n3", "b"));
    private final Checkers withoutN3 = new Checkers(Map.of("n1", "a", "n2", "a"));

    @Test
    void nodesShareTheChecksEvenlyAndAsOtherReleasesDo() {
        assertThat(Stream.of("n1", "n2", "n3").map(node -> owned(all, node).size()))
                .containsExactly(1_035, 970, 995);
    }

    @Test
    void aNodeThatGoesMovesOnlyItsOwnChecks() {
        assertThat(owned(all, "n1")).allMatch(check -> withoutN3.owns("n1", check));
        assertThat(checks).allMatch(check -> withoutN3.owns("n1", check) != withoutN3.owns("n2", check));
    }

    @Test
    void theWitnessIsOfAnotherZoneWhileANodeServesThere() {
        assertThat(checks).allSatisfy(check -> {
            assertThat(all.findWitness("n1", check)).contains("n3");
            assertThat(withoutN3.findWitness("n1", check)).contains("n2");
            assertThat(new Checkers(Map.of("n1", "a")).findWitness("n1", check)).isEmpty();
        });
    }

    private List<ProbedCheck> owned(Checkers checkers, String node) {
        return checks.stream().filter(check -> checkers.owns(node, check)).toList();
    }
}
