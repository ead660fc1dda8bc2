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
 * @param tokenHash the hash of the token, or empty if the principal is not a token
 */
public record Grant(String principal, List<AccessRule> rules, String note, long expiresAtMillis, String tokenHash)
        implements Fingerprint.Part {
    public static final long NEVER = 0;

    public Grant {
        rules = List.copyOf(rules);
    }

    public boolean isExpiredAt(long timeMillis) {
        return expiresAtMillis != NEVER && expiresAtMillis <= timeMillis;
    }

    /** Compares token hashes in constant time. */
    boolean matchesTokenHash(String hash) {
        int difference = hash.length() ^ tokenHash.length();
        for (int i = 0; i < Math.min(hash.length(), tokenHash.length()); i++) {
            difference |= hash.charAt(i) ^ tokenHash.charAt(i);
        }
        return difference == 0;
    }

    /** Returns the estimated heap of this grant. */
    public long heapBytes() {
        long bytes = 128 + HeapSize.of(principal) + HeapSize.of(note) + HeapSize.of(tokenHash);
        for (AccessRule rule : rules) {
            bytes += 96 + HeapSize.of(rule.namespace()) + HeapSize.of(rule.service());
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
                .add(tokenHash);
    }
}
