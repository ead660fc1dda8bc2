package io.serviceregistry.node.core.access.state;

import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.ChangeStamp;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Stores the grants, applies the commands that change them, and authorizes every command. */
public final class GrantTable {
    /** Maximum number of grants. All nodes must enforce the same limit, so changing it requires a new feature level. */
    static final int MAX_GRANTS = 10_000;

    private static final int GRANT = 13;
    private static final int MODE = 14;

    private final FingerprintedMap<String, Grant> grants;
    private AccessPolicy access;

    public GrantTable(AccessPolicy access) {
        this.grants = new FingerprintedMap<>(GRANT, access.grants());
        this.access = access;
    }

    /**
     * Returns the caller of a command, or null if a node issued it. A node that is not yet using access control sends client commands
     * without a caller; these count as anonymous.
     */
    public static @Nullable CallerIdentity callerOf(LoggedCommand logged) {
        if (logged.caller() != null) {
            return logged.caller();
        }
        // Every version that supports these commands sets their caller, so without one they come from a node.
        boolean issuedByNode = logged.command() instanceof ReportCheck
                || (logged.command() instanceof SetClosed mode && mode.enforced());
        return issuedByNode || logged.command().requiredPermission() == null ? null : CallerIdentity.anonymous("");
    }

    /** Returns the reason to reject the command's caller, or null if the caller is authorized. */
    public @Nullable RejectionReason authorize(LoggedCommand logged) {
        CallerIdentity caller = callerOf(logged);
        RequiredPermission required = logged.command().requiredPermission();
        if (caller == null || required == null) {
            return null;
        }
        Optional<Permissions> permissions = access.permissionsOf(caller);
        if (permissions.isEmpty()) {
            return RejectionReason.UNAUTHENTICATED;
        }
        return permissions.get().allows(required) ? null : RejectionReason.PERMISSION_DENIED;
    }

    public CommandOutcome set(SetGrant command, ChangeStamp stamp) {
        Grant previous = grants.find(command.principal());
        boolean hasHash = !command.tokenHash().isEmpty();
        if (previous == null && !hasHash && command.principal().startsWith(CallerIdentity.TOKEN_PREFIX)) {
            return CommandOutcome.rejected(RejectionReason.GRANT_NOT_FOUND);
        }
        if (previous == null && grants.size() >= MAX_GRANTS) {
            return new CommandOutcome.Rejected(RejectionReason.TOO_MANY_GRANTS, MAX_GRANTS);
        }
        if (previous != null && hasHash && !command.tokenHash().equals(previous.tokenHash())) {
            return CommandOutcome.rejected(RejectionReason.TOKEN_EXISTS);
        }
        Grant base = previous != null
                ? previous
                : new Grant(command.principal(), List.of(), "", Grant.NEVER, command.tokenHash());
        Grant grant = new Grant(
                base.principal(),
                command.rules(),
                Objects.requireNonNullElse(command.note(), base.note()),
                expiry(command, base, stamp),
                base.tokenHash());
        if (!grant.equals(previous)) {
            grants.put(grant.principal(), grant);
            changed(access.enforced(), stamp);
        }
        return CommandOutcome.DONE;
    }

    private static long expiry(SetGrant command, Grant base, ChangeStamp stamp) {
        Long after = command.expiresAfterMillis();
        if (after == null) {
            return base.expiresAtMillis();
        }
        return after == Grant.NEVER ? Grant.NEVER : stamp.timeMillis() + after;
    }

    public CommandOutcome revoke(String principal, ChangeStamp stamp) {
        if (grants.find(principal) == null) {
            return CommandOutcome.rejected(RejectionReason.GRANT_NOT_FOUND);
        }
        grants.remove(principal);
        changed(access.enforced(), stamp);
        return CommandOutcome.DONE;
    }

    public CommandOutcome setEnforced(boolean enforced, ChangeStamp stamp) {
        if (enforced != access.enforced()) {
            changed(enforced, stamp);
        }
        return CommandOutcome.DONE;
    }

    public void removeExpired(ChangeStamp stamp) {
        for (Grant grant : grants.map().values()) {
            if (grant.isExpiredAt(stamp.timeMillis())) {
                revoke(grant.principal(), stamp);
            }
        }
    }

    private void changed(boolean enforced, ChangeStamp stamp) {
        access = new AccessPolicy(enforced, stamp.revision(), grants.map());
    }

    public AccessPolicy access() {
        return access;
    }

    /**
     * Returns the grants' contribution to the state digest. It is 0 until access control is used, to match versions without access control.
     */
    public long sum() {
        boolean used = access.enforced() || access.revision() != 0;
        return grants.sum()
                + (used
                        ? new Fingerprint(MODE)
                                .add(access.enforced())
                                .add(access.revision())
                                .value()
                        : 0);
    }
}
