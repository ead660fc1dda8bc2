package io.serviceregistry.node.testkit;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Issues JWTs for the audience {@code registry}, and publishes its key in a file. All issuers use the same key id. */
public record TestJwtIssuer(String iss, ECKey key, Path keys) {
    public static TestJwtIssuer create(String iss, Path keys) throws JOSEException, IOException {
        ECKey key = new ECKeyGenerator(Curve.P_256).keyID("k").generate();
        return new TestJwtIssuer(iss, key, Files.writeString(keys, new JWKSet(key).toString()));
    }

    /** Returns the required settings as the members of a YAML flow mapping, with a prefix before each key. */
    public String settings(String prefix) {
        return "%1$sissuer: '%2$s', %1$saudience: registry, %1$skeys: '%3$s'".formatted(prefix, iss, keys);
    }

    /** Returns a JWT with these claims, which may replace {@code iss}, {@code aud} and {@code exp}. */
    public String sign(Map<String, ?> claims) {
        Map<String, Object> all = new HashMap<>(Map.of("iss", iss, "aud", "registry", "exp", 4_000_000_000L));
        all.putAll(claims);
        return sign(new JWSHeader.Builder(JWSAlgorithm.ES256), all);
    }

    /** Returns a JWT with this header and exactly these claims. */
    public String sign(JWSHeader.Builder header, Map<String, Object> claims) {
        JWSObject jwt = new JWSObject(header.keyID(key.getKeyID()).build(), new Payload(claims));
        try {
            jwt.sign(new ECDSASigner(key));
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
        return jwt.serialize();
    }
}
