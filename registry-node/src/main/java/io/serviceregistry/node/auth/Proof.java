package io.serviceregistry.node.auth;

import io.serviceregistry.node.core.access.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * What a node makes of credentials.
 *
 * @param flaw what is wrong with them. An open registry overlooks it: proxies hand on credentials that were meant for themselves
 * @param holds asked by streams: whether the names are still his
 */
public record Proof(Identity identity, Optional<Flaw> flaw, BooleanSupplier holds) {
    /**
     * Why credentials name nobody, in words that repeat nothing of them.
     *
     * @param ofThisNode true when another node may be able to tell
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

    /** With one more name. */
    Proof and(String name, BooleanSupplier nameHolds) {
        List<String> names = new ArrayList<>(identity.names());
        names.add(name);
        return new Proof(
                new Identity(names, identity.token(), identity.tokenHash(), identity.address()),
                flaw,
                () -> holds.getAsBoolean() && nameHolds.getAsBoolean());
    }
}
