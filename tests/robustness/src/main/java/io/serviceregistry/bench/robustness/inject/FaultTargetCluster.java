package io.serviceregistry.bench.robustness.inject;

import io.serviceregistry.bench.cluster.NetworkNamespaces;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.testkit.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The cluster into which faults are injected. Not thread-safe. */
public interface FaultTargetCluster {
    /** Returns the ids of all voters, including the faulty ones. */
    List<String> nodes();

    /** Returns the most recently observed leader, or empty if no leader is known. */
    Optional<String> leader();

    /** Marks a node as the target of a fault, which weakens the guarantees checked for requests sent to it. */
    void markFaulty(String node);

    /** Allows a node to exit without causing a violation, until it is restarted. */
    void expectExit(String node);

    ServerProcess process(String node);

    /** Kills the nodes simultaneously. */
    default void kill(List<String> nodes) {
        nodes.forEach(this::markFaulty);
        nodes.forEach(this::expectExit);
        ServerProcess.killAll(nodes.stream().map(this::process).toList());
    }

    void restart(String node);

    /** Returns the nodes' addresses and files. */
    RegistryCluster cluster();

    FaultInjectionEnvironment environment();

    default Path dataDirectory(String node) {
        return cluster().dataDirectory(node);
    }

    /** Makes the cluster write a few megabytes to its Raft log. */
    void growLog();

    /** Returns the network between the nodes. Only available if the scenario has set up network namespaces. */
    default NetworkNamespaces network() {
        return environment().network();
    }
}
