package io.serviceregistry.cli.certs;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The SPIFFE identity in a client certificate.
 *
 * @param clusterId the cluster for which the certificate was issued
 * @param name the client's name
 */
public record WorkloadIdentity(String clusterId, String name) {
    private static final Pattern IDENTITY = Pattern.compile("spiffe://([^/]+)/workload/([^/]+)");

    public WorkloadIdentity {
        NodeSubjectAltNames.requireId("cluster id", clusterId);
        NodeSubjectAltNames.requireId("name", name);
    }

    /** Reads the identity from a client certificate, and verifies that it matches the folder name {@code name}. */
    static WorkloadIdentity of(X509Certificate certificate, String name) throws CertificateException {
        Matcher identity = IDENTITY.matcher(
                String.join(" ", NodeSubjectAltNames.names(certificate, Set.of(NodeSubjectAltNames.URI))));
        if (!identity.matches() || !identity.group(2).equals(name)) {
            throw new CertificateException(
                    "the certificate in " + name + " is not for spiffe://CLUSTER/workload/" + name);
        }
        try {
            return new WorkloadIdentity(identity.group(1), name);
        } catch (IllegalArgumentException e) {
            throw new CertificateException("the certificate in " + name + ": " + e.getMessage(), e);
        }
    }

    /** Returns the SPIFFE URI by which grants refer to this client. */
    public String uri() {
        return "spiffe://" + clusterId + "/workload/" + name;
    }

    /** Returns the identity as the DER value of the subject alternative name extension. */
    byte[] encoded() {
        return DerEncoder.sequence(DerEncoder.implicit(NodeSubjectAltNames.URI, DerEncoder.ascii(uri())));
    }
}
