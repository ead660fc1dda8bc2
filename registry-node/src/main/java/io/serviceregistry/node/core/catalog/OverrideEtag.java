package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import org.jspecify.annotations.Nullable;

/**
 * Computes the entity tag of a stored override, on which a write can be conditional. Changing the formula requires a new feature level.
 *
 * <p>A tag covers what an operator has set. It omits what the cluster derives, which is the weight of a share and the expiry of a vacant
 * host, so that scaling a service causes no conflict. A hash needs no stored revision, so it also protects overrides from earlier releases.
 */
public final class OverrideEtag {
    /** The condition of an unconditional write. */
    public static final long ANY = 0;

    /** The tag of a scope without an override. */
    public static final long ABSENT = 1;

    private OverrideEtag() {}

    public static long of(@Nullable StatusOverride stored) {
        if (stored == null) {
            return ABSENT;
        }
        Fingerprint hash = ofNote(stored.reason(), stored.owner(), stored.setBy())
                .add(stored.status().number())
                .add(stored.vacantMillis())
                .add(stored.vacantMillis() == 0 ? stored.expiresAtMillis() : 0);
        stored.exceptions().forEach(service -> hash.add(service.namespace()).add(service.service()));
        return hash.toEtag();
    }

    public static long of(@Nullable WeightOverride stored) {
        if (stored == null) {
            return ABSENT;
        }
        WeightOverride.Share share = stored.share();
        return ofNote(stored.reason(), stored.owner(), stored.setBy())
                .add(share != null)
                .add(share == null ? stored.weight() : share.basisPoints())
                .add(stored.expiresAtMillis())
                .toEtag();
    }

    private static Fingerprint ofNote(String reason, String owner, String setBy) {
        return new Fingerprint(0).add(reason).add(owner).add(setBy);
    }
}
