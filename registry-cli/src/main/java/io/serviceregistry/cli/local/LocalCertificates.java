package io.serviceregistry.cli.local;

import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.certs.NodeSubjectAltNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Creates and renews the certificates and the operator token of a local cluster automatically. */
final class LocalCertificates {
    private static final Duration RENEW_BEFORE = Duration.ofDays(30); // well before 'cluster status' warns
    private static final List<String> HOSTS = List.of("localhost", LocalNode.HOST);

    private LocalCertificates() {}

    /** Issues each certificate that is missing, corrupt, about to expire or for another cluster id. Does nothing if TLS is disabled. */
    static void ensure(CertsFolder certs, LocalClusterSpec plan, Instant now) {
        if (!plan.tls()) {
            return;
        }
        List<NodeSubjectAltNames> all = plan.allNodes().stream()
                .map(node -> namesOf(plan, node))
                .distinct()
                .toList();
        if (!certs.hasCa()) {
            certs.init(all, now);
        }
        List<NodeSubjectAltNames> due = all.stream()
                .filter(node -> !certs.hasValidFiles(node, now.plus(RENEW_BEFORE)))
                .toList();
        if (!due.isEmpty()) {
            certs.issue(due, now);
        }
        if (plan.secure()) {
            new LocalOperatorToken(certs).ensure();
        }
    }

    static NodeSubjectAltNames namesOf(LocalClusterSpec plan, LocalNode node) {
        return node.isReplica()
                ? NodeSubjectAltNames.ofReplicas(plan.clusterId(), HOSTS)
                : new NodeSubjectAltNames(plan.clusterId(), node.id(), HOSTS);
    }
}
