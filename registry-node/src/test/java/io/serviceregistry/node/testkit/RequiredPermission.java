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
    /** BACKUP or ADMIN. */
    BACKUP,
    LOCK,
    KV_READ,
    KV_WRITE,
    /** INSPECT, OPERATE, or both REGISTER and DISCOVER. */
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
        grants.add(AuthFixtures.grant("inspector", rules(AccessVerb.INSPECT::equals)));
        return grants;
    }

    /**
     * Returns the grants for {@link #tokenForOneService}. Each has only the verbs of its permission, so that a list that is filtered by
     * another verb is empty. If the permission has no verb, the grant has DISCOVER.
     */
    static List<SetGrant> grantsForOneService() {
        List<SetGrant> grants = new ArrayList<>();
        for (RequiredPermission permission : values()) {
            List<AccessVerb> verbs =
                    Stream.of(AccessVerb.values()).filter(permission::is).toList();
            List<AccessRule> rules = new ArrayList<>();
            rules.add(new AccessRule(verbs.isEmpty() ? List.of(AccessVerb.DISCOVER) : verbs, "default", Team.OWN));
            if (permission == LOCK) {
                rules.add(AuthFixtures.rule(AccessVerb.LOCK, "consul/" + Team.OWN)); // the name of a Consul session
            }
            grants.add(AuthFixtures.grant("one-" + permission, rules.toArray(AccessRule[]::new)));
        }
        return grants;
    }

    /** Returns a token that has this permission only on the service of {@link Team#own}. */
    public String tokenForOneService() {
        return AuthFixtures.token("one-" + this);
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
        if (this == HISTORY) {
            verdicts.put(AuthFixtures.token("inspector"), Verdict.ALLOWED);
        }
        return verdicts;
    }

    private boolean is(AccessVerb verb) {
        return switch (this) {
            case BACKUP -> verb == AccessVerb.BACKUP || verb == AccessVerb.ADMIN;
            case RENEW -> verb == AccessVerb.REGISTER || verb == AccessVerb.LOCK;
            case INCIDENTS -> verb == AccessVerb.DISCOVER || verb == AccessVerb.OPERATE;
            case HISTORY -> verb == AccessVerb.INSPECT || verb == AccessVerb.REGISTER || verb == AccessVerb.OPERATE;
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
