package io.serviceregistry.cli.local;

import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.certs.NodeNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Sees to it that nobody has to think of the certificates and the token of a local cluster. */
final class LocalCertificates {
    private static final Duration RENEW_BEFORE = Duration.ofDays(30); // well before 'cluster status' warns
    private static final List<String> HOSTS = List.of("localhost", LocalNode.HOST);

    private LocalCertificates() {}

    /** Makes what is missing, damaged, about to end or of another cluster id; nothing for a plan without TLS. */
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
