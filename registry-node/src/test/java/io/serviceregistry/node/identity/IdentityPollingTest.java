package io.serviceregistry.node.identity;

import static io.serviceregistry.node.identity.SimIdentityNetwork.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.identity.SimIdentityNetwork.SimNode;
import java.io.IOException;
import java.util.Collections;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which addresses a node queries for their identities, and how often, on a simulated network. */
class IdentityPollingTest {
    private final SimIdentityNetwork network = new SimIdentityNetwork();
    private final SimNode n1 = network.founder("n1", "real");
    private final SimNode n2 = network.founder("n2", "real");

    @Test
    void onlyTheResponseOfAnAcceptedNodeEndsTheWaitAtStartup() {
        SimNode foreign = network.founder("n3", "other");
        SimNode down = network.founder("n4", "real").stop();

        var probes = n1.monitor.poll(Set.of(n2.address, foreign.address, down.address));

        assertThat(probes.get(n2.address)).isCompletedWithValue(true);
        assertThat(probes.get(foreign.address)).isCompletedWithValue(false);
        assertThat(probes.get(down.address)).isCompletedWithValue(false);
    }

    @Test
    void aMemberThatIsDownIsQueriedInEveryPollAndOneThatRespondsInEveryFourth() {
        SimNode down = network.founder("n3", "real").stop();
        SimNode hung = network.founder("n4", "real");
        hung.hung = true;

        for (int poll = 0; poll < 12; poll++) {
            n1.monitor.poll(Set.of(n2.address, down.address, hung.address));
        }

        assertThat(Collections.frequency(n1.queried, down.address)).isEqualTo(12);
        assertThat(Collections.frequency(n1.queried, n2.address)).isEqualTo(3);
        assertThat(n1.queried).as("one query at a time").containsOnlyOnce(hung.address);
    }

    @Test
    void aRejectedCallerIsQueriedUntilItStops() throws IOException {
        SimNode stray = network.founder("n3", "other");
        assertThat(n1.ready(THREE).accepts(n2)).isTrue();
        assertThat(n1.accepts(stray)).isFalse();

        assertThat(n1.monitor.poll(Set.of())).containsOnlyKeys(stray.address);
        assertThat(n1.monitor.poll(Set.of())).containsOnlyKeys(stray.address);
        assertThat(n1.monitor.rejectedNodes()).isEqualTo(1);

        stray.stop();
        n1.monitor.poll(Set.of());

        assertThat(n1.monitor.rejectedNodes()).isZero();
        assertThat(n1.monitor.poll(Set.of())).isEmpty();
        assertThat(n1.connections).isEmpty();
    }

    @Test
    void aSoleVoterQueriesAnAcceptedCallerOnce() throws IOException {
        assertThat(n1.ready(Set.of("n1")).accepts(n2)).isTrue();

        assertThat(n1.monitor.poll(Set.of())).containsOnlyKeys(n2.address);
        assertThat(n1.monitor.poll(Set.of())).isEmpty();
    }

    @Test
    void manyRejectedCallersCauseABoundedNumberOfConnections() throws IOException {
        n1.ready(THREE);
        for (int i = 0; i < 100; i++) {
            assertThat(n1.accepts(network.founder("stray-" + i, "other"))).isFalse();
        }

        n1.monitor.poll(Set.of());
        assertThat(n1.connections).hasSize(16);

        n1.monitor.close();
        assertThat(n1.connections).isEmpty();
    }
}
