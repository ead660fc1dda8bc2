package io.serviceregistry.node.service;

import io.serviceregistry.node.auth.Auth;
import io.serviceregistry.node.auth.Proof;
import io.serviceregistry.node.core.access.Access;
import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Rights;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An admitted request: its caller and the permissions that it needs. These are checked against the state that serves the request, so a
 * ticket cannot become stale. Thread-safe.
 */
final class Pass {
    private record Found(Access in, Optional<Rights> rights) {}

    private final Caller caller;
    private final Action action;
    private final Proof proof;
    private final List<Need> needs;
    private final Auth auth;

    /** Caches the caller's permissions, which a request checks about five times. Unsynchronized: a race only causes a recomputation. */
    private @Nullable Found last;

    Pass(Caller caller, Action action, Proof proof, List<Need> needs, Auth auth) {
        this.caller = caller;
        this.action = action;
        this.proof = proof;
        this.needs = needs;
        this.auth = auth;
    }

    Caller caller() {
        return caller;
    }

    Action action() {
        return action;
    }

    Proof proof() {
        return proof;
    }

    List<Need> needs() {
        return needs;
    }

    Identity identity() {
        return proof.identity();
    }

    /** Returns the caller's permissions in a view, or empty if its credentials are invalid in that view. */
    @SuppressWarnings("ReferenceEquality") // comparing all grants would cost more than the cache saves
    Optional<Rights> findRights(CatalogView view) {
        Found found = last;
        if (found == null || found.in() != view.image().access()) {
            Access access = auth.inForce(view);
            found = new Found(
                    view.image().access(),
                    access.closed() && proof.flaw().isPresent() ? Optional.empty() : access.rightsOf(identity()));
            last = found;
        }
        return found.rights();
    }

    boolean isAllowedBy(CatalogView view) {
        return findRights(view).filter(rights -> lacked(rights) == null).isPresent();
    }

    /**
     * Returns the caller's permissions in a view.
     *
     * @throws DeniedException if they do not allow the request
     */
    Rights require(CatalogView view) {
        Rights rights = findRights(view).orElseThrow(this::unproved);
        Need lacked = lacked(rights);
        if (lacked != null) {
            throw proof.flaw().isPresent() ? unproved() : DeniedException.lacking(identity(), lacked.toString());
        }
        return rights;
    }

    /** Returns true if missing permissions are tracked. Without an operators file or any grant, no caller could request the report. */
    boolean isNoted(CatalogView view) {
        return auth.operators().areNamed() || view.image().access().revision() != 0;
    }

    /** Records those required permissions that the caller would lack with access control enforced and no grant for anonymous callers. */
    void noteMissing(CatalogView view, Collection<Need> wanted) {
        if (!isNoted(view)) {
            return;
        }
        Optional<Rights> own =
                findRights(view).filter(any -> proof.flaw().isEmpty()).map(Rights::own);
        for (Need need : wanted) {
            if (!need.whileOpen() && (own.isEmpty() || !own.get().allow(need))) {
                auth.missingRights().note(proof, action.word(), need);
            }
        }
    }

    private @Nullable Need lacked(Rights rights) {
        for (Need need : needs) {
            if (!rights.allow(need)) {
                return need;
            }
        }
        return null;
    }

    private RuntimeException unproved() {
        Proof.Flaw flaw = proof.flaw().orElse(null);
        if (flaw == null) {
            return DeniedException.wrongToken(identity());
        }
        return flaw.ofThisNode()
                ? new NotServingException(NotServingException.Reason.CANNOT_TELL, flaw.why())
                : DeniedException.unproved(identity(), flaw.why());
    }
}
