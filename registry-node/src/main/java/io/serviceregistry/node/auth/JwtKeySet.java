package io.serviceregistry.node.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.serviceregistry.node.config.value.MessageEscaper;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A parsed JWK set. Unsupported and malformed keys are skipped (RFC 7517, section 5): if one of them failed the whole set, new keys
 * would never arrive and revoked keys would stay valid.
 *
 * @param keys the public keys that can verify a signature
 * @param skipped the id of every other key, with the reason
 */
record JwtKeySet(List<JWK> keys, List<String> skipped) {

    static JwtKeySet parse(String json) throws ParseException {
        List<Object> entries = JSONObjectUtils.getJSONArray(JSONObjectUtils.parse(json), "keys");
        if (entries == null) {
            throw new ParseException("the member \"keys\" is missing", 0);
        }
        List<JWK> keys = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        for (Object entry : entries) {
            Map<String, Object> members = members(entry);
            try {
                JWK key = JWK.parse(members);
                verifier(key);
                keys.add(key.toPublicJWK());
            } catch (ParseException | JOSEException | RuntimeException e) {
                String id = members.get("kid") instanceof String kid
                        ? MessageEscaper.quote(kid)
                        : "number " + (keys.size() + skipped.size() + 1);
                skipped.add(id + " (" + MessageEscaper.escapeMessage(String.valueOf(e.getMessage())) + ')');
            }
        }
        return new JwtKeySet(List.copyOf(keys), List.copyOf(skipped));
    }

    static JWSVerifier verifier(JWK key) throws JOSEException {
        if (key instanceof RSAKey rsa) {
            return new RSASSAVerifier(rsa);
        }
        if (key instanceof ECKey ec) {
            return new ECDSAVerifier(ec);
        }
        throw new JOSEException("the key type is " + key.getKeyType() + ", not RSA or EC");
    }

    @SuppressWarnings("unchecked") // the names in a JSON object are strings
    private static Map<String, Object> members(Object entry) {
        return entry instanceof Map<?, ?> members ? (Map<String, Object>) members : Map.of();
    }
}
