package io.serviceregistry.node.core.access.state;

import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.access.AccessPolicyChange;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.GrantAuthority;
import io.serviceregistry.node.core.access.GrantCommand;
import io.serviceregistry.node.core.access.NamespaceGrants;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.access.RecordTokenUses;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.RotateToken;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.access.TokenSecret;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.Change;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.kernel.CommandHandlers;
import io.serviceregistry.node.core.kernel.Domain;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.quota.Growth;
import io.serviceregistry.node.core.quota.Quota;
import io.serviceregistry.node.core.quota.state.QuotaDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The access control domain: stores the grants, applies the commands that change them, and authorizes every command. */
public final class AccessDomain implements Domain {
    /** Maximum number of grants. All nodes must enforce the same limit, so changing it requires a new feature level. */
    static final int MAX_GRANTS = 10_000;

    private static final int GRANT = 13;
    private static final int MODE = 14;

    private final ApplyContext context;
    private final QuotaDomain quotas;
    private final FingerprintedMap<String, Grant> grants;
    private AccessPolicy access;

    public AccessDomain(ApplyContext context, QuotaDomain quotas, AccessPolicy access) {
        this.quotas = quotas;
        this.context = context;
        this.grants = new FingerprintedMap<>(
                GRANT, access.grants(), (grant, sign) -> quotas.add(Quota.CLUSTER, 0, sign * grant.heapBytes()));
        this.access = access;
    }

    @Override
    public void registerHandlers(CommandHandlers handlers) {
        handlers.add(SetGrant.class, this::set);
        handlers.add(RotateToken.class, this::rotate);
        handlers.addAlwaysDone(RecordTokenUses.class, this::recordUses);
        handlers.add(RevokeGrant.class, this::revoke);
        handlers.addAlwaysDone(SetClosed.class, this::setEnforced);
    }

    /**
     * Returns the reason to reject the command's caller, or null if the caller is authorized.
     *
     * @param fromState permissions that depend on the state, such as those on the command's sessions
     */
    public @Nullable RejectionReason authorize(LoggedCommand logged, List<RequiredPermission> fromState) {
        CallerIdentity caller = logged.effectiveCaller();
        RequiredPermission required = logged.command().requiredPermission();
        if (caller == null || required == null) {
            return null;
        }
        Optional<Permissions> permissions = access.permissionsOf(caller);
        if (permissions.isEmpty()) {
            return RejectionReason.UNAUTHENTICATED;
        }
        Permissions granted = permissions.get();
        boolean allowed = granted.allows(required)
                && granted.allowsAll(logged.command().additionalPermissions())
                && granted.allowsAll(fromState)
                && !(logged.command() instanceof GrantCommand change
                        && new GrantAuthority(access, granted)
                                .findDenial(change, context.timeMillis())
                                .isPresent());
        return allowed ? null : RejectionReason.PERMISSION_DENIED;
    }

    CommandOutcome set(SetGrant command) {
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
                : new Grant(
                        command.principal(),
                        List.of(),
                        "",
                        Grant.NEVER,
                        hasHash ? List.of(newSecret(command.tokenHash())) : List.of());
        Grant grant = new Grant(
                base.principal(),
                command.rules(),
                Objects.requireNonNullElse(command.note(), base.note()),
                command.expiryOf(previous, context.timeMillis()),
                base.secrets());
        return replace(previous, grant);
    }

    private CommandOutcome replace(@Nullable Grant previous, Grant grant) {
        long addedBytes = grant.heapBytes() - (previous == null ? 0 : previous.heapBytes());
        CommandOutcome overQuota = quotas.check(Quota.CLUSTER, 0, addedBytes, Growth.UPKEEP);
        if (overQuota != null) {
            return overQuota;
        }
        if (!grant.equals(previous)) {
            grants.put(grant.principal(), grant);
            changed(access.enforced());
        }
        return CommandOutcome.DONE;
    }

    private CommandOutcome rotate(RotateToken command) {
        Grant stored = grants.find(command.principal());
        if (stored == null || stored.secrets().isEmpty()) {
            return CommandOutcome.rejected(RejectionReason.GRANT_NOT_FOUND);
        }
        boolean keepsSecret =
                command.tokenHash().isEmpty() || command.tokenHash().equals(stored.tokenHash());
        if (!keepsSecret && stored.matchesTokenHash(command.tokenHash())) {
            return CommandOutcome.rejected(RejectionReason.TOKEN_EXISTS);
        }
        List<TokenSecret> secrets = new ArrayList<>();
        secrets.add(keepsSecret ? stored.secrets().get(0) : newSecret(command.tokenHash()));
        long endMillis = context.timeMillis() + command.overlapMillis();
        if (command.overlapMillis() > 0) {
            for (TokenSecret previous : keepsSecret ? stored.previousSecrets() : stored.secrets()) {
                secrets.add(previous.isExpiredAt(endMillis) ? previous : previous.expiringAt(endMillis));
            }
        }
        if (secrets.size() - 1 > RotateToken.MAX_PREVIOUS_SECRETS) {
            return new CommandOutcome.Rejected(RejectionReason.TOO_MANY_GRANTS, RotateToken.MAX_PREVIOUS_SECRETS);
        }
        Grant rotated = stored.withSecrets(secrets).expiringAt(command.expiryOf(stored, context.timeMillis()));
        return rotated.equals(stored) ? new CommandOutcome.Updated(0, true) : replace(stored, rotated);
    }

    private TokenSecret newSecret(String hash) {
        return new TokenSecret(hash, context.featureLevel() >= FeatureLevel.TOKEN_ROTATION ? context.wallMillis() : 0);
    }

    private void recordUses(RecordTokenUses command) {
        for (RecordTokenUses.Use use : command.uses()) {
            Grant grant = grants.find(use.principal());
            if (grant != null) {
                grants.put(
                        grant.principal(),
                        grant.withSecrets(grant.secrets().stream()
                                .map(secret -> secret.hash().equals(use.tokenHash())
                                        ? secret.usedAt(context.wallMillis())
                                        : secret)
                                .toList()));
            }
        }
        access = new AccessPolicy(access.enforced(), access.revision(), grants.map());
    }

    private CommandOutcome revoke(RevokeGrant command) {
        Grant grant = grants.find(command.principal());
        return grant != null && command.ifEtag() != 0 && command.ifEtag() != grant.etag()
                ? CommandOutcome.STALE_ETAG
                : revoke(command.principal());
    }

    private CommandOutcome revoke(String principal) {
        if (grants.find(principal) == null) {
            return CommandOutcome.rejected(RejectionReason.GRANT_NOT_FOUND);
        }
        grants.remove(principal);
        changed(access.enforced());
        return CommandOutcome.DONE;
    }

    /** Revokes a grant of a deleted namespace, or removes the rules that name the namespace. */
    public void removeFrom(Grant grant, NamespaceGrants deleted) {
        if (deleted.revokes(grant)) {
            revoke(grant.principal());
        } else {
            List<AccessRule> rest =
                    grant.rules().stream().filter(rule -> !deleted.owns(rule)).toList();
            set(new SetGrant(grant.principal(), rest, null, null, ""));
        }
    }

    private void setEnforced(SetClosed command) {
        if (command.enforced() != access.enforced()) {
            changed(command.enforced());
        }
    }

    @Override
    public void removeExpired() {
        for (Grant grant : grants.map().values()) {
            if (grant.isExpiredAt(context.timeMillis())) {
                revoke(grant.principal());
            } else if (grant.isDueAt(context.timeMillis())) {
                List<TokenSecret> valid = grant.secrets().stream()
                        .filter(secret -> !secret.isExpiredAt(context.timeMillis()))
                        .toList();
                grants.put(grant.principal(), grant.withSecrets(valid));
                changed(access.enforced());
            }
        }
    }

    private void changed(boolean enforced) {
        access = new AccessPolicy(enforced, context.stamp().revision(), grants.map());
    }

    @Override
    public void collectChanges(LoggedCommand command, List<Change> changes) {
        if (access.revision() == context.revision() + 1) {
            changes.add(new AccessPolicyChange());
        }
    }

    public AccessPolicy policy() {
        return access;
    }

    /**
     * Returns the grants' contribution to the state digest. It is 0 until access control is used, to match versions without access control.
     */
    @Override
    public long digest() {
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
