package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.AccessRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates or replaces a principal's grant.
 *
 * @param note null keeps the current note
 * @param expiresAfterMillis 0 for no expiry; null keeps the current expiry
 * @param tokenHash the hash of a new token, otherwise empty
 */
public record SetGrant(
        String principal,
        List<AccessRule> rules,
        @Nullable String note,
        @Nullable Long expiresAfterMillis,
        String tokenHash)
        implements GrantCommand {
    public SetGrant {
        rules = List.copyOf(rules);
    }

    @Override
    public int requiredLevel() {
        return rules.stream().mapToInt(AccessRule::requiredLevel).max().orElse(FeatureLevel.ACCESS_CONTROL);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(15)
                .add(principal)
                .addAll(rules, rules.size())
                .add(note != null)
                .add(note == null ? "" : note)
                .add(expiresAfterMillis != null)
                .add(expiresAfterMillis == null ? 0 : expiresAfterMillis)
                .add(tokenHash);
    }
}
