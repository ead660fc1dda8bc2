package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import io.serviceregistry.node.core.permission.AccessRule;
import java.util.List;

/**
 * The access rules granted to one principal.
 *
 * @param principal a principal name, or a name prefix that ends in a slash or colon, followed by {@code *}
 * @param expiresAtMillis the expiry in registry time, or {@link #NEVER}
 * @param secrets the current secret of a token, followed by its previous ones, newest first. Empty if the principal is not a token
 */
public record Grant(
        String principal, List<AccessRule> rules, String note, long expiresAtMillis, List<TokenSecret> secrets)
        implements Fingerprint.Part {
    public static final long NEVER = 0;

    public Grant {
        rules = List.copyOf(rules);
        secrets = List.copyOf(secrets);
    }

    /** Creates a grant with one secret of unknown age, or with none if the hash is empty. */
    public Grant(String principal, List<AccessRule> rules, String note, long expiresAtMillis, String tokenHash) {
        this(
                principal,
                rules,
                note,
                expiresAtMillis,
                tokenHash.isEmpty() ? List.of() : List.of(new TokenSecret(tokenHash, 0)));
    }

    /** Returns the hash of the current secret, or an empty string if the principal is not a token. */
    public String tokenHash() {
        return secrets.isEmpty() ? "" : secrets.get(0).hash();
    }

    public List<TokenSecret> previousSecrets() {
        return secrets.isEmpty() ? secrets : secrets.subList(1, secrets.size());
    }

    public Grant withSecrets(List<TokenSecret> others) {
        return new Grant(principal, rules, note, expiresAtMillis, others);
    }

    public Grant expiringAt(long timeMillis) {
        return new Grant(principal, rules, note, timeMillis, secrets);
    }

    public boolean isExpiredAt(long timeMillis) {
        return expiresAtMillis != NEVER && expiresAtMillis <= timeMillis;
    }

    /** Returns true if the grant or one of its secrets has expired. */
    public boolean isDueAt(long timeMillis) {
        return isExpiredAt(timeMillis) || secrets.stream().anyMatch(secret -> secret.isExpiredAt(timeMillis));
    }

    /** Returns true if the hash is that of a valid secret. */
    public boolean matchesTokenHash(String hash) {
        for (TokenSecret secret : secrets) {
            if (secret.matches(hash)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the value for {@link RevokeGrant#ifEtag}. A use of a token does not change it, and it reveals nothing about a secret. */
    public long etag() {
        return new Fingerprint(0)
                .addAll(rules, rules.size())
                .add(note)
                .add(expiresAtMillis)
                .add(secrets.isEmpty() ? 0 : secrets.get(0).createdAtUnixMillis())
                .toEtag();
    }

    /** Returns the estimated heap of this grant. */
    public long heapBytes() {
        long bytes = 128 + HeapSize.of(principal) + HeapSize.of(note) + HeapSize.of(tokenHash());
        for (AccessRule rule : rules) {
            bytes += 96 + HeapSize.of(rule.namespace()) + HeapSize.of(rule.service());
        }
        for (TokenSecret secret : previousSecrets()) {
            bytes += 48 + HeapSize.of(secret.hash());
        }
        return bytes;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(principal)
                .addAll(rules, rules.size())
                .add(note)
                .add(expiresAtMillis)
                .add(tokenHash());
        // A grant from below the level TOKEN_ROTATION keeps its fingerprint.
        if (!secrets.isEmpty() && !secrets.equals(List.of(new TokenSecret(tokenHash(), 0)))) {
            fingerprint.addAll(secrets, secrets.size());
        }
    }
}
