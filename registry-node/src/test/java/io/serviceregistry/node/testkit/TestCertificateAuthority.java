package io.serviceregistry.node.testkit;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.time.Duration;
import java.time.Instant;

/**
 * An in-memory certificate authority that issues certificates for 127.0.0.1 and localhost. All root authorities have the same name, but
 * different keys.
 */
public final class TestCertificateAuthority {
    private final X509Bundle bundle;

    public TestCertificateAuthority() throws Exception {
        this(valid().subject("CN=authority").setIsCertificateAuthority(true).buildSelfSigned());
    }

    private TestCertificateAuthority(X509Bundle bundle) {
        this.bundle = bundle;
    }

    /** Returns a root authority with the given expiry, which may precede that of the certificates it issues. */
    public static TestCertificateAuthority expiringAt(Instant expiry) throws Exception {
        return new TestCertificateAuthority(valid().subject("CN=authority")
                .setIsCertificateAuthority(true)
                .notAfter(expiry)
                .buildSelfSigned());
    }

    /** Returns an intermediate authority signed by this one. */
    public TestCertificateAuthority intermediate() throws Exception {
        return new TestCertificateAuthority(issue(valid().subject("CN=below").setIsCertificateAuthority(true)));
    }

    public X509Bundle root() {
        return bundle;
    }

    public X509Bundle node(String clusterId, String nodeId) throws Exception {
        return issue(request("spiffe://" + clusterId + "/node/" + nodeId));
    }

    public X509Bundle issue(CertificateBuilder request) throws Exception {
        return request.buildIssuedBy(bundle);
    }

    /** Returns a builder for a valid server and client certificate with the given URI names. A test may modify it to make it invalid. */
    public static CertificateBuilder request(String... uris) throws Exception {
        CertificateBuilder request = valid().subject("CN=leaf")
                .addSanDnsName("localhost")
                .addSanIpAddress("127.0.0.1")
                .addExtendedKeyUsageServerAuth()
                .addExtendedKeyUsageClientAuth();
        for (String uri : uris) {
            request.addSanUriName(uri);
        }
        return request;
    }

    private static CertificateBuilder valid() {
        return new CertificateBuilder()
                .ecp256()
                .notBefore(Instant.now().minus(Duration.ofDays(1)))
                .notAfter(Instant.now().plus(Duration.ofDays(30)));
    }
}
