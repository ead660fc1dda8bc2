package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.access.Access;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Rights;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.core.command.Rejection;
import io.serviceregistry.node.core.command.ReportCheck;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.command.SetGrant;
import io.serviceregistry.node.core.model.Fingerprint;
import io.serviceregistry.node.core.model.Moment;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Stores the grants, applies the commands that change them, and authorizes every command. */
final class Grants {
    /** Maximum number of grants. All nodes must enforce the same limit, so changing it requires a new feature level. */
    static final int MAX_GRANTS = 10_000;

    private static final int GRANT = 13;
    private static final int MODE = 14;

    private final Table<String, Grant> grants;
    private Access access;

    Grants(Access access) {
        this.grants = new Table<>(GRANT, access.grants());
        this.access = access;
    }

    /**
     * Returns the caller of a command, or null if a node issued it. A node that is not yet using access control sends client commands
     * without a caller; these count as anonymous.
     */
    static @Nullable Identity callerOf(LoggedCommand logged) {
        if (logged.caller() != null) {
            return logged.caller();
        }
        // Every version that supports these commands sets their caller, so without one they come from a node.
        boolean ofANode = logged.command() instanceof ReportCheck
                || (logged.command() instanceof SetClosed mode && mode.closed());
        return ofANode || logged.command().need() == null ? null : Identity.anonymous("");
    }

    /** Returns the reason to reject the command's caller, or null if the caller is authorized. */
    @Nullable
    Rejection refuse(LoggedCommand logged) {
        Identity caller = callerOf(logged);
        Need need = logged.command().need();
        if (caller == null || need == null) {
            return null;
        }
        Optional<Rights> rights = access.rightsOf(caller);
        if (rights.isEmpty()) {
            return Rejection.UNAUTHENTICATED;
        }
        return rights.get().allow(need) ? null : Rejection.PERMISSION_DENIED;
    }

    Outcome set(SetGrant command, Moment moment) {
        Grant former = grants.find(command.who());
        boolean namesHash = !command.tokenHash().isEmpty();
        if (former == null && !namesHash && command.who().startsWith(Identity.TOKEN)) {
            return Outcome.rejected(Rejection.GRANT_NOT_FOUND);
        }
        if (former == null && grants.size() >= MAX_GRANTS) {
            return new Outcome.Rejected(Rejection.TOO_MANY_GRANTS, MAX_GRANTS);
        }
        if (former != null && namesHash && !command.tokenHash().equals(former.tokenHash())) {
            return Outcome.rejected(Rejection.TOKEN_EXISTS);
        }
        Grant base =
                former != null ? former : new Grant(command.who(), List.of(), "", Grant.NEVER, command.tokenHash());
        Grant grant = new Grant(
                base.who(),
                command.rules(),
                Objects.requireNonNullElse(command.note(), base.note()),
                end(command, base, moment),
                base.tokenHash());
        if (!grant.equals(former)) {
            grants.put(grant.who(), grant);
            changed(access.closed(), moment);
        }
        return Outcome.DONE;
    }

    private static long end(SetGrant command, Grant base, Moment moment) {
        Long after = command.expiresAfterMillis();
        if (after == null) {
            return base.expiresAtMillis();
        }
        return after == Grant.NEVER ? Grant.NEVER : moment.timeMillis() + after;
    }

    Outcome revoke(String who, Moment moment) {
        if (grants.find(who) == null) {
            return Outcome.rejected(Rejection.GRANT_NOT_FOUND);
        }
        grants.remove(who);
        changed(access.closed(), moment);
        return Outcome.DONE;
    }

    Outcome setClosed(boolean closed, Moment moment) {
        if (closed != access.closed()) {
            changed(closed, moment);
        }
        return Outcome.DONE;
    }

    void endDue(Moment moment) {
        for (Grant grant : grants.map().values()) {
            if (grant.endedAt(moment.timeMillis())) {
                revoke(grant.who(), moment);
            }
        }
    }

    private void changed(boolean closed, Moment moment) {
        access = new Access(closed, moment.revision(), grants.map());
    }

    Access access() {
        return access;
    }

    /**
     * Returns the grants' contribution to the state digest. It is 0 until access control is used, to match versions without access control.
     */
    long sum() {
        boolean used = access.closed() || access.revision() != 0;
        return grants.sum()
                + (used
                        ? new Fingerprint(MODE)
                                .add(access.closed())
                                .add(access.revision())
                                .value()
                        : 0);
    }
}
