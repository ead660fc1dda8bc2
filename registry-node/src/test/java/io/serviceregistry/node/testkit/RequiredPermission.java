package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The permission that a method or route requires when access control is enforced, and the tokens with which to test it. */
public enum RequiredPermission {
    /** Credentials are ignored. */
    PUBLIC,
    /** No permission is required, but an invalid token is rejected. */
    NOTHING,
    ANY_GRANT,
    DISCOVER,
    REGISTER,
    OPERATE,
    ADMIN,
    LOCK,
    KV_READ,
    KV_WRITE,
    /** OPERATE, or both REGISTER and DISCOVER. */
    HISTORY,
    /** DISCOVER or OPERATE. */
    INCIDENTS,
    /** REGISTER or LOCK, because a lease may belong to an instance or a session. */
    RENEW;

    /** The authorization outcome of a call. */
    public enum Verdict {
        ALLOWED,
        UNAUTHENTICATED,
        DENIED
    }

    /**
     * Returns the grants for the tokens in {@link #verdicts}: for each permission, one token with only that permission and one with all
     * others.
     */
    public static List<SetGrant> grants() {
        List<SetGrant> grants = new ArrayList<>();
        for (RequiredPermission permission : values()) {
            grants.add(AuthFixtures.grant("with-" + permission, rules(permission::is)));
            grants.add(AuthFixtures.grant("without-" + permission, rules(verb -> !permission.is(verb))));
        }
        return grants;
    }

    /** Returns the expected outcome by token: no token, an invalid one, one without the permission, and one with it. */
    public Map<String, Verdict> verdicts() {
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        verdicts.put("", this == PUBLIC || this == NOTHING ? Verdict.ALLOWED : Verdict.UNAUTHENTICATED);
        verdicts.put(
                AuthFixtures.wrongToken("with-" + this), this == PUBLIC ? Verdict.ALLOWED : Verdict.UNAUTHENTICATED);
        verdicts.put(
                AuthFixtures.token("without-" + this),
                Stream.of(AccessVerb.values()).anyMatch(this::is) ? Verdict.DENIED : Verdict.ALLOWED);
        verdicts.put(AuthFixtures.token("with-" + this), Verdict.ALLOWED);
        return verdicts;
    }

    private boolean is(AccessVerb verb) {
        return switch (this) {
            case RENEW -> verb == AccessVerb.REGISTER || verb == AccessVerb.LOCK;
            case INCIDENTS -> verb == AccessVerb.DISCOVER || verb == AccessVerb.OPERATE;
            case HISTORY -> verb == AccessVerb.REGISTER || verb == AccessVerb.OPERATE;
            default -> verb.name().equals(name());
        };
    }

    private static AccessRule[] rules(Predicate<AccessVerb> wanted) {
        return Stream.of(AccessVerb.values())
                .filter(wanted)
                .map(verb -> new AccessRule(List.of(verb), AccessRule.ALL, AccessRule.ALL))
                .toArray(AccessRule[]::new);
    }
}
