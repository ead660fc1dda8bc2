package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.model.Fingerprint;
import java.util.List;

/**
 * What one caller may do.
 *
 * @param who a name, or the beginning of names up to a slash or colon, followed by {@code *}
 * @param expiresAtMillis in registry time, or {@link #NEVER}
 * @param tokenHash of a token; else empty
 */
public record Grant(String who, List<Rule> rules, String note, long expiresAtMillis, String tokenHash)
        implements Fingerprint.Part {
    public static final long NEVER = 0;

    public Grant {
        rules = List.copyOf(rules);
    }

    public boolean endedAt(long timeMillis) {
        return expiresAtMillis != NEVER && expiresAtMillis <= timeMillis;
    }

    /** Takes as long wherever the hashes differ. */
    boolean isOf(String hash) {
        int difference = hash.length() ^ tokenHash.length();
        for (int i = 0; i < Math.min(hash.length(), tokenHash.length()); i++) {
            difference |= hash.charAt(i) ^ tokenHash.charAt(i);
        }
        return difference == 0;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(who)
                .addAll(rules, rules.size())
                .add(note)
                .add(expiresAtMillis)
                .add(tokenHash);
    }
}
