package io.serviceregistry.client.internal.tls;

import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Orders a certificate chain and checks its key type. The node has a copy of this class, because the modules share only schemas. */
final class ClientCertificateChain {
    static final String SUPPORTED_KEYS = "a certificate for a key of RSA, Ed25519, or EC on P-256, P-384 or P-521";

    private static final Set<String> ALGORITHMS = Set.of("RSA", "EdDSA", "Ed25519", "Ed448");

    private ClientCertificateChain() {}

    /** Reorders a chain that starts with a CA: first the leaf, then each issuer, then any others. */
    static List<X509Certificate> leafFirst(List<X509Certificate> certificates) {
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

    /** Describes the key of a certificate if it is of a type that is not supported. */
    static Optional<String> findUnsupportedKey(X509Certificate certificate) {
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
