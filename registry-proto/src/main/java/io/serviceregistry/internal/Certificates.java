package io.serviceregistry.internal;

import java.io.ByteArrayInputStream;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decodes, orders and checks the X.509 certificates of a PEM file. */
public final class Certificates {
    public static final String SUPPORTED_KEYS = "a certificate with an RSA, Ed25519, or EC (P-256, P-384 or P-521) key";

    private static final Set<String> ALGORITHMS = Set.of("RSA", "EdDSA", "Ed25519", "Ed448");

    /** Matches whitespace, invisible characters, and the escaped line breaks that JSON or an environment variable leaves. */
    private static final Pattern NOT_BASE64 = Pattern.compile("[\\s\\p{Z}\\p{Cf}]|\\\\[rn]");

    private Certificates() {}

    /** Returns the body of a PEM block without whitespace and escaped line breaks. */
    public static String base64(String body) {
        return NOT_BASE64.matcher(body).replaceAll("");
    }

    /** Parses a DER-encoded certificate. */
    public static X509Certificate parse(byte[] der) throws CertificateException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
    }

    /** Reorders a chain that starts with a CA: first the leaf, then each issuer, then any others. */
    public static List<X509Certificate> leafFirst(List<X509Certificate> certificates) {
        List<X509Certificate> rest = new ArrayList<>(certificates);
        List<X509Certificate> chain = new ArrayList<>();
        Optional<X509Certificate> next = rest.stream()
                .filter(each -> each.getBasicConstraints() < 0 && !isIssuer(each, certificates))
                .findFirst()
                .filter(leaf -> !leaf.equals(certificates.get(0)));
        while (next.isPresent()) {
            X509Certificate last = next.get();
            chain.add(last);
            rest.remove(last);
            next = rest.stream().filter(each -> isIssuer(each, List.of(last))).findFirst();
        }
        chain.addAll(rest);
        return List.copyOf(chain);
    }

    /** Returns a description of the certificate's key if its type is not supported, and otherwise empty. */
    public static Optional<String> findUnsupportedKey(X509Certificate certificate) {
        if (certificate.getPublicKey() instanceof ECPublicKey key) {
            return Stream.of("secp256r1", "secp384r1", "secp521r1").anyMatch(curve -> isOn(key, curve))
                    ? Optional.empty()
                    : Optional.of("an EC key on the unsupported curve " + key.getParams());
        }
        return Optional.of(certificate.getPublicKey().getAlgorithm())
                .filter(algorithm -> !ALGORITHMS.contains(algorithm))
                .map(algorithm -> "a key of the unsupported type " + algorithm);
    }

    private static boolean isIssuer(X509Certificate issuer, List<X509Certificate> of) {
        return of.stream()
                .anyMatch(each ->
                        !each.equals(issuer) && each.getIssuerX500Principal().equals(issuer.getSubjectX500Principal()));
    }

    private static boolean isOn(ECPublicKey key, String curve) {
        try {
            AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
            parameters.init(new ECGenParameterSpec(curve));
            return parameters
                    .getParameterSpec(ECParameterSpec.class)
                    .getCurve()
                    .equals(key.getParams().getCurve());
        } catch (GeneralSecurityException e) {
            return false; // this JVM lacks the curve
        }
    }
}
