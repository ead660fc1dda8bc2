package io.serviceregistry.node.auth;

import io.serviceregistry.node.core.access.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The result of authenticating a caller's credentials.
 *
 * @param flaw why the credentials are invalid. Ignored while access control is not enforced, because proxies forward credentials that were
 *     meant for themselves
 * @param holds returns whether the credentials are still valid; polled by streams
 */
public record Proof(Identity identity, Optional<Flaw> flaw, BooleanSupplier holds) {
    /**
     * The reason why credentials are invalid. The text never quotes the credentials.
     *
     * @param ofThisNode true if another node may be able to verify them
     */
    public record Flaw(String why, boolean ofThisNode) {}

    static Proof of(List<String> names, String address, BooleanSupplier holds) {
        return new Proof(new Identity(names, "", "", address), Optional.empty(), holds);
    }

    static Proof lasting(Identity identity) {
        return new Proof(identity, Optional.empty(), () -> true);
    }

    static Proof flawed(String address, String why) {
        return flawed(address, new Flaw(why, false));
    }

    static Proof flawed(String address, Flaw flaw) {
        return new Proof(Identity.anonymous(address), Optional.of(flaw), () -> true);
    }

    /** Returns a copy with an additional caller name and the validity check of that name. */
    Proof and(String name, BooleanSupplier nameHolds) {
        List<String> names = new ArrayList<>(identity.names());
        names.add(name);
        return new Proof(
                new Identity(names, identity.token(), identity.tokenHash(), identity.address()),
                flaw,
                () -> holds.getAsBoolean() && nameHolds.getAsBoolean());
    }
}
