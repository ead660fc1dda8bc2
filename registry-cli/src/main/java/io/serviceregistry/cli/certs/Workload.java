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
public record Workload(String clusterId, String name) {
    private static final Pattern IDENTITY = Pattern.compile("spiffe://([^/]+)/workload/([^/]+)");

    public Workload {
        NodeNames.requireId("cluster id", clusterId);
        NodeNames.requireId("name", name);
    }

    /** Reads the identity from a client certificate, and verifies that it matches the folder name {@code name}. */
    static Workload of(X509Certificate certificate, String name) throws CertificateException {
        Matcher identity = IDENTITY.matcher(String.join(" ", NodeNames.names(certificate, Set.of(NodeNames.URI))));
        if (!identity.matches() || !identity.group(2).equals(name)) {
            throw new CertificateException(
                    "the certificate in " + name + " is not for spiffe://CLUSTER/workload/" + name);
        }
        try {
            return new Workload(identity.group(1), name);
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
        return Der.sequence(Der.implicit(NodeNames.URI, Der.ascii(uri())));
    }
}
