package io.serviceregistry.node.testkit;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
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

    /** Like {@link #node}, with a further host name. The names are encoded here, because Netty's builder rejects an underscore. */
    public X509Bundle nodeWithHost(String clusterId, String nodeId, String host) throws Exception {
        ByteArrayOutputStream names = new ByteArrayOutputStream();
        names.writeBytes(der(0x82, "localhost".getBytes(US_ASCII)));
        names.writeBytes(der(0x82, host.getBytes(US_ASCII)));
        names.writeBytes(der(0x86, ("spiffe://" + clusterId + "/node/" + nodeId).getBytes(US_ASCII)));
        names.writeBytes(der(0x87, new byte[] {127, 0, 0, 1}));
        return issue(valid().subject("CN=leaf")
                .addExtendedKeyUsageServerAuth()
                .addExtendedKeyUsageClientAuth()
                .addExtensionOctetString("2.5.29.17", false, der(0x30, names.toByteArray())));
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

    /** Encodes a DER element of fewer than 128 bytes. */
    private static byte[] der(int tag, byte[] contents) {
        return ByteBuffer.allocate(contents.length + 2)
                .put((byte) tag)
                .put((byte) contents.length)
                .put(contents)
                .array();
    }

    private static CertificateBuilder valid() {
        return new CertificateBuilder()
                .ecp256()
                .notBefore(Instant.now().minus(Duration.ofDays(1)))
                .notAfter(Instant.now().plus(Duration.ofDays(30)));
    }
}
