package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.permission.RequiredPermission;
import org.jspecify.annotations.Nullable;

/** A command that changes the grant of one principal. {@link GrantAuthority} decides whether its caller may change that grant. */
public sealed interface GrantCommand extends Command permits SetGrant, RotateToken, RevokeGrant {
    String principal();

    /** Returns the grant's new lifetime, which is 0 for no expiry, or null to keep its expiry. */
    default @Nullable Long expiresAfterMillis() {
        return null;
    }

    /** Returns the expiry that a stored or new grant has if this command is applied at a registry time. */
    default long expiryOf(@Nullable Grant stored, long timeMillis) {
        Long after = expiresAfterMillis();
        if (after == null) {
            return stored == null ? Grant.NEVER : stored.expiresAtMillis();
        }
        return after == 0 ? Grant.NEVER : timeMillis + after;
    }

    @Override
    default RequiredPermission requiredPermission() {
        return RequiredPermission.MANAGE_ANY_GRANT;
    }
}
