package io.serviceregistry.cli.local;

import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.certs.NodeNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Creates and renews the certificates and the operator token of a local cluster automatically. */
final class LocalCertificates {
    private static final Duration RENEW_BEFORE = Duration.ofDays(30); // well before 'cluster status' warns
    private static final List<String> HOSTS = List.of("localhost", LocalNode.HOST);

    private LocalCertificates() {}

    /** Issues each certificate that is missing, corrupt, about to expire or for another cluster id. Does nothing if TLS is disabled. */
    static void provide(CertsFolder certs, ClusterPlan plan, Instant now) {
        if (!plan.tls()) {
            return;
        }
        List<NodeNames> all = plan.nodes().stream()
                .map(node -> new NodeNames(plan.clusterId(), node.id(), HOSTS))
                .toList();
        if (!certs.hasCa()) {
            certs.init(all, now);
        }
        List<NodeNames> due = all.stream()
                .filter(node -> !certs.serves(node, now.plus(RENEW_BEFORE)))
                .toList();
        if (!due.isEmpty()) {
            certs.issue(due, now);
        }
        if (plan.secure()) {
            new LocalOperator(certs).provide();
        }
    }
}
