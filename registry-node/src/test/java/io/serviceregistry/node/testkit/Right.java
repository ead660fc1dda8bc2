package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.access.Rule;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.SetGrant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The permission that a method or route requires when access control is enforced, and the tokens with which to test it. */
public enum Right {
    /** Credentials are ignored. */
    PUBLIC,
    /** No permission is required, but an invalid token is rejected. */
    NOTHING,
    ANY_GRANT,
    DISCOVER,
    REGISTER,
    OPERATE,
    ADMIN;

    /** The authorization outcome of a call. */
    public enum Verdict {
        LET_IN,
        UNAUTHENTICATED,
        DENIED
    }

    /**
     * Returns the grants for the tokens in {@link #verdicts}: for each permission, one token with only that permission and one with all
     * others.
     */
    public static List<SetGrant> grants() {
        List<SetGrant> grants = new ArrayList<>();
        for (Right right : values()) {
            grants.add(Gates.grant("with-" + right, rules(right::is)));
            grants.add(Gates.grant("without-" + right, rules(verb -> !right.is(verb))));
        }
        return grants;
    }

    /** Returns the expected outcome by token: no token, an invalid one, one without the permission, and one with it. */
    public Map<String, Verdict> verdicts() {
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        verdicts.put("", this == PUBLIC || this == NOTHING ? Verdict.LET_IN : Verdict.UNAUTHENTICATED);
        verdicts.put(Gates.wrongToken("with-" + this), this == PUBLIC ? Verdict.LET_IN : Verdict.UNAUTHENTICATED);
        verdicts.put(
                Gates.token("without-" + this),
                Stream.of(Verb.values()).anyMatch(this::is) ? Verdict.DENIED : Verdict.LET_IN);
        verdicts.put(Gates.token("with-" + this), Verdict.LET_IN);
        return verdicts;
    }

    private boolean is(Verb verb) {
        return verb.name().equals(name());
    }

    private static Rule[] rules(Predicate<Verb> wanted) {
        return Stream.of(Verb.values())
                .filter(wanted)
                .map(verb -> new Rule(List.of(verb), Rule.ALL, Rule.ALL))
                .toArray(Rule[]::new);
    }
}
