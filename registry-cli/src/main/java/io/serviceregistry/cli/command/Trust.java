package io.serviceregistry.cli.command;

import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.client.ClientTls;
import java.util.List;
import java.util.Optional;

/** Which CA to trust: that of the option, else of the environment, else of the local cluster for its own nodes. Empty means plaintext. */
final class Trust {
    private static final String VARIABLE = "REGISTRY_CA";
    private static final String JVM_ROOTS = "system";

    private final Surroundings surroundings;
    private final Session session;

    Trust(Surroundings surroundings, Session session) {
        this.surroundings = surroundings;
        this.session = session;
    }

    /** For the nodes that {@link Addresses} finds. */
    Optional<ClientTls> find() {
        Optional<List<String>> named = session.namedAddresses();
        return named.isPresent()
                ? findFor(named.get())
                : findNamed().or(() -> session.findLocalCluster().flatMap(Trust::own));
    }

    /** For nodes that the user named. While the local cluster is stopped, others may have its ports. */
    Optional<ClientTls> findFor(List<String> addresses) {
        List<String> here = addresses.stream()
                .map(address -> address.replaceFirst("^localhost:", LocalNode.HOST + ':'))
                .filter(address -> address.startsWith(LocalNode.HOST + ':'))
                .toList();
        if (here.isEmpty()) {
            return findNamed();
        }
        return findNamed()
                .or(() -> session.findLocalCluster()
                        .filter(cluster -> cluster.plan().tls())
                        .filter(cluster -> cluster.plan().nodes().stream()
                                .map(LocalNode::grpcAddress)
                                .anyMatch(here::contains))
                        .filter(LocalCluster::isRunning)
                        .flatMap(Trust::own));
    }

    /** For commands that manage the local cluster: the environment may be set for another. */
    Optional<ClientTls> findFor(LocalCluster cluster) {
        return session.options().ca().map(this::trusting).or(() -> own(cluster));
    }

    /** What the option or the environment names. */
    Optional<ClientTls> findNamed() {
        return session.options().ca().or(() -> surroundings.variable(VARIABLE)).map(this::trusting);
    }

    private ClientTls trusting(String ca) {
        if (ca.isBlank()) {
            throw new IllegalArgumentException("--ca: '' (expected: a PEM file, or " + JVM_ROOTS + ')');
        }
        return ca.equals(JVM_ROOTS)
                ? ClientTls.trustingJvmRoots()
                : ClientTls.trusting(surroundings.workingDirectory().resolve(ca));
    }

    private static Optional<ClientTls> own(LocalCluster cluster) {
        return cluster.findRoots().map(ClientTls::trusting);
    }
}
