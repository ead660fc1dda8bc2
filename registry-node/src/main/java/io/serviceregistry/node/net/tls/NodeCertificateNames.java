package io.serviceregistry.node.net.tls;

import io.serviceregistry.internal.CidrBlock;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.config.value.MessageEscaper;
import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Maps between node ids and certificates. The certificate of a node has exactly one URI, {@code spiffe://CLUSTER/node/NODE}. A URI cannot
 * be mistaken for the host name of a workload, so the same CA may issue certificates for both. All replicas share
 * {@code spiffe://CLUSTER/replica}.
 */
record NodeCertificateNames(String clusterId) {
    /** The type number of a URI in the subject alternative names (RFC 5280, 4.2.1.6). */
    private static final Integer URI_NAME = 6;

    private static final Integer DNS_NAME = 2;
    private static final Integer IP_ADDRESS = 7;

    String uriOf(String nodeId) {
        return "spiffe://" + clusterId + (ReplicaId.matches(nodeId) ? "/replica" : "/node/" + nodeId);
    }

    boolean isIssuedTo(X509Certificate certificate, String nodeId) {
        return uris(certificate).equals(List.of(uriOf(nodeId)));
    }

    /** Returns the voter that a certificate names. */
    Optional<String> findNode(X509Certificate certificate) {
        List<String> uris = uris(certificate);
        String prefix = uriOf("");
        return uris.size() == 1 && uris.get(0).startsWith(prefix)
                ? Optional.of(uris.get(0).substring(prefix.length())).filter(ClusterConfig::isValidId)
                : Optional.empty();
    }

    /** Returns the URI of a certificate for use in an error message, or the number of URIs if there is not exactly one. */
    static String describe(X509Certificate certificate) {
        List<String> uris = uris(certificate);
        return uris.size() == 1 ? MessageEscaper.quote(uris.get(0)) : uris.size() + " URIs";
    }

    /** Returns true if a client that connects to the host accepts the certificate's names. As in RFC 9525, the common name is ignored. */
    static boolean isValidFor(X509Certificate certificate, String host) {
        Optional<InetAddress> address = CidrBlock.findAddress(host.replaceFirst("%.*", ""));
        if (address.isPresent()) {
            return names(certificate, IP_ADDRESS).stream()
                    .map(CidrBlock::findAddress)
                    .anyMatch(address::equals);
        }
        return names(certificate, DNS_NAME).stream().anyMatch(name -> matchesDnsName(name, host));
    }

    /** Compares a DNS name of a certificate with a host. A wildcard stands for exactly one label. */
    static boolean matchesDnsName(String name, String host) {
        String exact = host.replaceFirst("\\.$", "");
        return name.equalsIgnoreCase(exact) || name.equalsIgnoreCase(exact.replaceFirst("^[^.]+\\.", "*."));
    }

    static List<String> uris(X509Certificate certificate) {
        return names(certificate, URI_NAME);
    }

    private static List<String> names(X509Certificate certificate, Integer type) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> type.equals(name.get(0)))
                    .map(name -> String.valueOf(name.get(1)))
                    .toList();
        } catch (CertificateParsingException | RuntimeException e) {
            // The JDK throws a RuntimeException for an IP address that it cannot format.
            return List.of();
        }
    }
}
