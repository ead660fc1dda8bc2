package io.serviceregistry.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HealthCheckAssignmentTest {
    private final List<HealthCheckDefinition> checks =
            IntStream.range(0, 3_000).mapToObj(HealthCheckFixtures::check).toList();
    private final HealthCheckAssignment all = new HealthCheckAssignment(Map.of("n1", "a", "n2", "a", "n3", "b"));
    private final HealthCheckAssignment withoutN3 = new HealthCheckAssignment(Map.of("n1", "a", "n2", "a"));

    @Test
    void assignmentIsEvenAndStableAcrossReleases() {
        assertThat(Stream.of("n1", "n2", "n3").map(node -> owned(all, node).size()))
                .containsExactly(1_035, 970, 995);
    }

    @Test
    void removingANodeMovesOnlyItsOwnChecks() {
        assertThat(owned(all, "n1")).allMatch(check -> withoutN3.owns("n1", check));
        assertThat(checks).allMatch(check -> withoutN3.owns("n1", check) != withoutN3.owns("n2", check));
    }

    @Test
    void prefersAConfirmingNodeInAnotherZone() {
        assertThat(checks).allSatisfy(check -> {
            assertThat(all.findConfirmingNode("n1", check)).contains("n3");
            assertThat(withoutN3.findConfirmingNode("n1", check)).contains("n2");
            assertThat(new HealthCheckAssignment(Map.of("n1", "a")).findConfirmingNode("n1", check))
                    .isEmpty();
        });
    }

    private List<HealthCheckDefinition> owned(HealthCheckAssignment checkers, String node) {
        return checks.stream().filter(check -> checkers.owns(node, check)).toList();
    }
}
