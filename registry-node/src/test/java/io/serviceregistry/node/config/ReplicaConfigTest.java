package io.serviceregistry.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.replication.read.ReadIndexHandler;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.node.testkit.ManualPeers;
import io.serviceregistry.node.testkit.ManualScheduler;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaConfigTest {
    @Test
    void aReplicaWithTheNameOfALaterVoterConfirmsNoReadInItsPlace() {
        ManualClock clock = new ManualClock();
        var leader = new ReadIndexHandler(
                new ManualConsensus("n1", "n1", "n2", "n3").becomeLeader(1),
                new ManualPeers(),
                Duration.ofSeconds(1),
                clock,
                new ManualScheduler(clock));
        String id = parse("id: n2, role: Replica, grpc-address: 'r:1'").self().id();

        assertThat(leader.readIndex("n2", 1)).isDone();
        assertThat(leader.readIndex(id, 1)).isNotDone();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "id: r1, role: replica | node.grpc-address",
                "id: r1, grpc-address: 'r:1' | needs node.role: replica",
                "id: n1, role: replica, grpc-address: 'r:1' | none of the cluster.members",
                "id: a b, role: replica, grpc-address: 'r:1' | node.id",
                "id: r1, role: observer | voter"
            })
    void aMistakeIsNamed(String node, String message) {
        assertThatThrownBy(() -> parse(node))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    private static NodeConfig parse(String node) {
        return NodeConfigLoader.parse(
                "cluster: {id: test}\nnode: {data-dir: unused, " + node + '}',
                Map.of("REGISTRY_CLUSTER_MEMBERS", "n1=h:1,h:2,h:3"));
    }
}
