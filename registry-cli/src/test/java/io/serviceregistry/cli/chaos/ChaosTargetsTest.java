package io.serviceregistry.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ContainerFault;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChaosTargetsTest {
    private static final ComposeNode VOTER = new ComposeNode("n1", "n1", "c1");
    private static final ComposeNode R1 = new ComposeNode("replica:r1", "r1", "c2");
    private static final ComposeNode R2 = new ComposeNode("replica:r2", "r2", "c3");

    private final ChaosTargets targets =
            new ChaosTargets(Map.of(VOTER, "h:1", R1, "h:2", R2, "h:3"), new SplittableRandom(1));

    @ParameterizedTest
    @CsvSource({"KILL, 10", "ONEWAY, 10", "TEAR, 0", "WIPE, 0", "CUT, 0"})
    void readReplicasGetHalfOfTheFaultsThatCanHitThem(ContainerFault kind, int expected) {
        assertThat(Stream.generate(() -> targets.choose(kind, "n1")).limit(20))
                .filteredOn(ComposeNode::isReadReplica)
                .hasSize(expected);
    }
}
