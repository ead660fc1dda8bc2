package io.serviceregistry.cli.certs;

import io.serviceregistry.internal.Certificates;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** Issues X.509 certificates (RFC 5280), each for a new P-256 key, with the extensions that strict verifiers require. */
final class CertificateIssuer {
    static final String SIGNATURE = "SHA256withECDSA";

    private static final Duration CA_VALIDITY = Duration.ofDays(3_653);
    private static final Duration LEAF_VALIDITY = Duration.ofDays(90);
    private static final Duration BACKDATING = Duration.ofDays(1); // tolerates clock skew

    private static final byte[] ECDSA_WITH_SHA256 = DerEncoder.sequence(DerEncoder.objectId(1, 2, 840, 10045, 4, 3, 2));
    private static final byte[] SUBJECT_KEY_ID = DerEncoder.objectId(2, 5, 29, 14);
    private static final byte[] KEY_USAGE = DerEncoder.objectId(2, 5, 29, 15);
    private static final byte[] ALTERNATIVE_NAMES = DerEncoder.objectId(2, 5, 29, 17);
    private static final byte[] BASIC_CONSTRAINTS = DerEncoder.objectId(2, 5, 29, 19);
    private static final byte[] AUTHORITY_KEY_ID = DerEncoder.objectId(2, 5, 29, 35);
    private static final byte[] EXTENDED_KEY_USAGE = DerEncoder.objectId(2, 5, 29, 37);
    private static final byte[] SERVER_AUTH = DerEncoder.objectId(1, 3, 6, 1, 5, 5, 7, 3, 1);
    private static final byte[] CLIENT_AUTH = DerEncoder.objectId(1, 3, 6, 1, 5, 5, 7, 3, 2);
    private static final byte[] VERSION_3 = DerEncoder.explicit(0, DerEncoder.integer(BigInteger.TWO));
    private static final int DIGITAL_SIGNATURE = 0b1000_0000;
    private static final int CERT_AND_CRL_SIGN = 0b0000_0110;
    private static final int SERIAL_BITS = 127;
    private static final int KEY_ID_BYTES = 20;

    private static final SecureRandom RANDOM = new SecureRandom();

    private CertificateIssuer() {}

    /** Creates a root CA that cannot sign other CAs. Each has a unique name, so that an old and a new CA are distinguishable. */
    static CertifiedKey authority(Instant now) throws GeneralSecurityException {
        KeyPair pair = newKey();
        X500Principal name = authorityName(pair.getPublic());
        byte[] body = body(
                name,
                name,
                pair.getPublic(),
                validity(now, now.plus(CA_VALIDITY)),
                DerEncoder.sequence(
                        critical(
                                BASIC_CONSTRAINTS,
                                DerEncoder.sequence(DerEncoder.booleanTrue(), DerEncoder.integer(BigInteger.ZERO))),
                        critical(KEY_USAGE, DerEncoder.flags(CERT_AND_CRL_SIGN)),
                        extension(SUBJECT_KEY_ID, DerEncoder.octets(keyId(pair.getPublic())))));
        return new CertifiedKey(signed(body, pair.getPrivate()), pair.getPrivate());
    }

    /** Returns true if {@link #authority} created this root. Other CAs derive key ids differently, and may have constraints. */
    static boolean isAuthority(X509Certificate root) throws GeneralSecurityException {
        return root.getSubjectX500Principal().equals(authorityName(root.getPublicKey()));
    }

    /**
     * Issues a node certificate that expires no later than its CA. Its common name is not a host name, as some verifiers would match it.
     */
    static CertifiedKey node(CertifiedKey ca, NodeSubjectAltNames names, Instant now) throws GeneralSecurityException {
        X500Principal name =
                new X500Principal("CN=Service registry node, OU=" + names.nodeId() + ", O=" + names.clusterId());
        return leaf(ca, name, names.encoded(), DerEncoder.sequence(SERVER_AUTH, CLIENT_AUTH), now);
    }

    /** Issues a client certificate, which cannot be used for server authentication. */
    static CertifiedKey client(CertifiedKey ca, WorkloadIdentity workload, Instant now)
            throws GeneralSecurityException {
        X500Principal name =
                new X500Principal("CN=Service registry client, OU=" + workload.name() + ", O=" + workload.clusterId());
        return leaf(ca, name, workload.encoded(), DerEncoder.sequence(CLIENT_AUTH), now);
    }

    private static CertifiedKey leaf(CertifiedKey ca, X500Principal name, byte[] names, byte[] usages, Instant now)
            throws GeneralSecurityException {
        X509Certificate root = ca.certificate();
        Instant end = Collections.min(
                List.of(now.plus(LEAF_VALIDITY), root.getNotAfter().toInstant()));
        if (!end.isAfter(now)) {
            throw new CertificateExpiredException("the CA expired at " + end);
        }
        KeyPair pair = newKey();

        byte[] body = body(
                root.getSubjectX500Principal(),
                name,
                pair.getPublic(),
                validity(now, end),
                DerEncoder.sequence(
                        critical(BASIC_CONSTRAINTS, DerEncoder.sequence()),
                        critical(KEY_USAGE, DerEncoder.flags(DIGITAL_SIGNATURE)),
                        extension(EXTENDED_KEY_USAGE, usages),
                        extension(ALTERNATIVE_NAMES, names),
                        extension(SUBJECT_KEY_ID, DerEncoder.octets(keyId(pair.getPublic()))),
                        extension(
                                AUTHORITY_KEY_ID,
                                DerEncoder.sequence(DerEncoder.implicit(0, keyId(root.getPublicKey()))))));
        return new CertifiedKey(signed(body, ca.key()), pair.getPrivate());
    }

    private static X500Principal authorityName(PublicKey key) throws GeneralSecurityException {
        return new X500Principal("CN=Service registry CA " + HexFormat.of().formatHex(keyId(key), 0, 4));
    }

    private static byte[] body(
            X500Principal issuer, X500Principal subject, PublicKey key, byte[] validity, byte[] extensions) {
        BigInteger serial = new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE);
        return DerEncoder.sequence(
                VERSION_3,
                DerEncoder.integer(serial),
                ECDSA_WITH_SHA256,
                issuer.getEncoded(),
                validity,
                subject.getEncoded(),
                key.getEncoded(),
                DerEncoder.explicit(3, extensions));
    }

    private static X509Certificate signed(byte[] body, PrivateKey key) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(SIGNATURE);
        signature.initSign(key);
        signature.update(body);
        return Certificates.parse(DerEncoder.sequence(body, ECDSA_WITH_SHA256, DerEncoder.bits(signature.sign())));
    }

    private static byte[] validity(Instant now, Instant end) {
        return DerEncoder.sequence(DerEncoder.time(now.minus(BACKDATING)), DerEncoder.time(end));
    }

    private static byte[] extension(byte[] id, byte[] value) {
        return DerEncoder.sequence(id, DerEncoder.octets(value));
    }

    private static byte[] critical(byte[] id, byte[] value) {
        return DerEncoder.sequence(id, DerEncoder.booleanTrue(), DerEncoder.octets(value));
    }

    private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
        return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), KEY_ID_BYTES);
    }

    private static KeyPair newKey() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
        return generator.generateKeyPair();
    }
}
