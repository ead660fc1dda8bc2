package io.serviceregistry.cli.chaos;

import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ContainerFault;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;

/** The nodes of the cluster under test, and the choice of the one that a fault hits. Not thread-safe. */
final class ChaosTargets {
    private final Map<ComposeNode, String> addresses;
    private final List<ComposeNode> voters;
    private final List<ComposeNode> readReplicas;
    private final SplittableRandom random;
    private final ShuffledDeck<Boolean> hitsReadReplica;

    ChaosTargets(Map<ComposeNode, String> addresses, SplittableRandom random) {
        this.addresses = addresses;
        this.voters = addresses.keySet().stream()
                .filter(node -> !node.isReadReplica())
                .toList();
        this.readReplicas =
                addresses.keySet().stream().filter(ComposeNode::isReadReplica).toList();
        this.random = random;
        this.hitsReadReplica = new ShuffledDeck<>(List.of(true, false), random);
    }

    List<ComposeNode> voters() {
        return voters;
    }

    Map<String, String> voterAddresses() {
        return addressesById(voters);
    }

    Map<String, String> readReplicaAddresses() {
        return addressesById(readReplicas);
    }

    /** Chooses a read replica for one of every two faults that can hit one. Otherwise chooses the leader or a random voter. */
    ComposeNode choose(ContainerFault kind, String leader) {
        if (!readReplicas.isEmpty() && kind.canHitReadReplica() && hitsReadReplica.draw()) {
            return readReplicas.get(random.nextInt(readReplicas.size()));
        }
        return random.nextBoolean()
                ? voters.stream()
                        .filter(node -> node.id().equals(leader))
                        .findFirst()
                        .orElse(voters.get(0))
                : voters.get(random.nextInt(voters.size()));
    }

    private Map<String, String> addressesById(List<ComposeNode> nodes) {
        Map<String, String> byId = new LinkedHashMap<>();
        nodes.forEach(node -> byId.put(node.id(), Objects.requireNonNull(addresses.get(node))));
        return byId;
    }
}
