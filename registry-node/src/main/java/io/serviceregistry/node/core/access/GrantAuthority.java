package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides which grants a caller may see and change. ADMIN on all namespaces allows everything. ADMIN on one namespace allows the tokens named
 * {@code NAMESPACE.NAME}, if the caller may pass on each rule that the token has before and after the change, and for as long as
 * the token is valid. It may take DISCOVER away without having it.
 *
 * <p>The name reserves a token for the team, so the caller cannot take a name to which somebody later grants another team's permissions. ADMIN is
 * never passed on, so the caller can neither extend its own grant nor keep a copy of it. Apply uses this class, so a change needs a feature
 * level.
 */
public final class GrantAuthority {
    /** The number of tokens up to which a namespace's administrator can create more, so that one team cannot use up the cluster's grants. */
    static final int MAX_NAMESPACE_TOKENS = 256;

    /** The tokens of {@code federation invite}, whose names also have a dot, belong to no namespace. */
    private static final String LINK_PREFIX = CallerIdentity.TOKEN_PREFIX + "federation-";

    private static final long HOUR_MILLIS = 3_600_000;

    private static final String ALL_GRANTS = RequiredPermission.MANAGE_GRANTS.toString();

    /** The permission that a caller lacks, and why the command needs it. */
    public record Denial(String missing, String reason) {}

    private final AccessPolicy policy;
    private final boolean managesAll;

    /** Excludes the grant of {@code anonymous}, which is often temporary, and the permissions that exist only without enforcement. */
    private final Permissions own;

    public GrantAuthority(AccessPolicy policy, Permissions caller) {
        this.policy = policy;
        this.managesAll = caller.allows(RequiredPermission.MANAGE_GRANTS);
        this.own = caller.withoutAnonymous();
    }

    /** Returns the namespace to which a token belongs by its name. Namespaces may contain dots, so the last dot ends it. */
    public static Optional<String> findNamespace(String principal) {
        int start = CallerIdentity.TOKEN_PREFIX.length();
        int dot = principal.lastIndexOf('.');
        return principal.startsWith(CallerIdentity.TOKEN_PREFIX) && dot > start && !principal.startsWith(LINK_PREFIX)
                ? Optional.of(principal.substring(start, dot))
                : Optional.empty();
    }

    public boolean canSee(String principal) {
        return managesAll || findNamespace(principal).filter(this::administers).isPresent();
    }

    /** Returns why the caller may not run the command. The result reveals nothing about a grant that the caller may not see. */
    public Optional<Denial> findDenial(GrantCommand command, long timeMillis) {
        return managesAll
                ? Optional.empty()
                : findRuleDenial(command).or(() -> findLifetimeDenial(command, timeMillis));
    }

    /** Decides again with only those grants of the caller that last as long as the token. */
    private Optional<Denial> findLifetimeDenial(GrantCommand command, long timeMillis) {
        if (command.isRemoval()) {
            return Optional.empty();
        }
        long expiry = command.expiryOf(policy.grants().get(command.principal()), timeMillis);
        long lastValidMillis = expiry == Grant.NEVER ? Long.MAX_VALUE : expiry - 1;
        Map<Boolean, List<Grant>> byEndingSooner =
                own.grants().stream().collect(Collectors.partitioningBy(grant -> grant.isExpiredAt(lastValidMillis)));
        return new GrantAuthority(policy, new Permissions(false, byEndingSooner.getOrDefault(false, List.of())))
                .findRuleDenial(command)
                .map(denial -> {
                    long endMillis = byEndingSooner.getOrDefault(true, List.of()).stream()
                            .mapToLong(Grant::expiresAtMillis)
                            .min()
                            .orElseThrow();
                    return new Denial(
                            ALL_GRANTS,
                            "the token would outlive the caller's own grant, which expires within "
                                    + Math.ceilDiv(endMillis - timeMillis, HOUR_MILLIS)
                                    + "h: give it a shorter lifetime (--for)");
                });
    }

    private Optional<Denial> findRuleDenial(GrantCommand command) {
        if (!canSee(command.principal())) {
            return Optional.of(
                    new Denial(ALL_GRANTS, "ADMIN on a namespace covers only the tokens named NAMESPACE.NAME"));
        }
        String namespace = findNamespace(command.principal()).orElseThrow();
        Grant stored = policy.grants().get(command.principal());
        if (stored == null && command instanceof SetGrant && countTokens(namespace) >= MAX_NAMESPACE_TOKENS) {
            return Optional.of(new Denial(
                    ALL_GRANTS, namespace + " has reached its limit of " + MAX_NAMESPACE_TOKENS + " tokens"));
        }
        // A token may still discover a service that is no longer shared. That must not protect it from being narrowed
        // or revoked.
        boolean renews = command instanceof RotateToken && !command.isRemoval();
        return findDenial(
                        stored == null ? List.of() : stored.rules(),
                        verb -> renews || verb != AccessVerb.DISCOVER,
                        namespace)
                .or(() -> findDenial(command instanceof SetGrant set ? set.rules() : List.of(), _ -> true, namespace));
    }

    private Optional<Denial> findDenial(List<AccessRule> rules, Predicate<AccessVerb> checked, String namespace) {
        return rules.stream()
                .flatMap(rule -> rule.verbs().stream()
                        .filter(checked)
                        .flatMap(verb -> findDenial(verb, rule, namespace).stream()))
                .findFirst();
    }

    private Optional<Denial> findDenial(AccessVerb verb, AccessRule rule, String namespace) {
        // A pattern is a valid scope: only a pattern that covers all of its names matches it.
        RequiredPermission need = RequiredPermission.of(verb, new AccessScope(rule.namespace(), rule.service()));
        if (verb == AccessVerb.ADMIN
                || (verb != AccessVerb.DISCOVER && !rule.namespace().equals(namespace))) {
            return Optional.of(new Denial(
                    ALL_GRANTS,
                    "ADMIN on a namespace covers no token with the rule " + need.asRule()
                            + " (expected: no admin, and only discover outside " + namespace + ')'));
        }
        return own.rules().stream().anyMatch(held -> held.allows(verb, need.scope()) && coversNames(held, verb, rule))
                ? Optional.empty()
                : Optional.of(new Denial(need.toString(), "it can manage only tokens whose rules it has itself"));
    }

    /** Returns false if the rule would gain a meaning by naming exactly what the held rule matches only with a wildcard. */
    private static boolean coversNames(AccessRule held, AccessVerb verb, AccessRule rule) {
        if (List.of(AccessRule.NODES, AccessRule.CONSUL_BRIDGE).contains(rule.namespace())
                && !held.namespace().equals(rule.namespace())) {
            return false;
        }
        return verb != AccessVerb.REGISTER
                || rule.service().endsWith(AccessRule.ALL)
                || held.allows(verb, new AccessScope(rule.namespace(), rule.service(), true));
    }

    private boolean administers(String namespace) {
        return own.allows(RequiredPermission.of(AccessVerb.ADMIN, new AccessScope(namespace, AccessRule.ALL)));
    }

    private long countTokens(String namespace) {
        String prefix = CallerIdentity.TOKEN_PREFIX + namespace + '.';
        return policy.grants().subMap(prefix, prefix + Character.MAX_VALUE).keySet().stream()
                .filter(principal -> principal.lastIndexOf('.') < prefix.length())
                .count();
    }
}
