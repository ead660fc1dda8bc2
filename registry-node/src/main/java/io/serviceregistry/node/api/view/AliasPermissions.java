package io.serviceregistry.node.api.view;

import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Authorizes aliases: names other than its service's under which callers find an instance, such as a Eureka VIP or a node name. An alias
 * needs the permission to register a service of that name, or a Consul node of that name.
 *
 * <p>If a registration states the alias, the caller is checked against {@link #need}. Some DNS names only follow from a service's name or an
 * instance's id. The state does not record who registered those, so DNS checks every grant that could have.
 */
public final class AliasPermissions {
    private static final Pattern INVALID_NAME_CHARACTER = Pattern.compile("[^a-z0-9._-]");

    private AliasPermissions() {}

    /**
     * Returns the permission that an alias needs. Clients compare aliases in upper case, where {@code ſ} equals {@code s}, so the name is
     * folded through upper case. Characters that a rule cannot contain become underscores.
     */
    public static RequiredPermission need(String namespace, String alias) {
        String folded = alias.toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT);
        String name = INVALID_NAME_CHARACTER.matcher(folded).replaceAll("_");
        return RequiredPermission.of(
                AccessVerb.REGISTER,
                new ServiceKey(
                        namespace, name.substring(0, Math.min(name.length(), InstanceValidator.MAX_NAME_BYTES))));
    }

    /** Returns the permission to change a Consul node, whose name is folded like any alias. */
    public static RequiredPermission needForNode(String namespace, String node) {
        String name = need(namespace, node).scope().service();
        return RequiredPermission.of(AccessVerb.REGISTER, new AccessScope(namespace, name, true));
    }

    /** Returns the grants that allow registering a service. Scans all grants. */
    public static Stream<Grant> registrants(AuthorizedReadView from, ServiceKey service) {
        return from.view().image().access().grants().values().stream()
                .filter(grant -> allows(grant, RequiredPermission.of(AccessVerb.REGISTER, service)));
    }

    /** Returns true if every grant that allows registering a service also allows the alias. Scans all grants. */
    public static boolean allRegistrantsMay(AuthorizedReadView from, ServiceKey service, RequiredPermission alias) {
        return registrants(from, service).allMatch(grant -> allows(grant, alias));
    }

    /** Returns true if a rule allows registering a service by its exact name, without a wildcard. Scans all grants. */
    public static boolean isGrantedByName(AuthorizedReadView from, ServiceKey service) {
        return registrants(from, service)
                .flatMap(grant -> grant.rules().stream())
                .anyMatch(rule -> rule.service().equals(service.service())
                        && rule.allows(AccessVerb.REGISTER, AccessScope.of(service)));
    }

    private static boolean allows(Grant grant, RequiredPermission need) {
        return new Permissions(false, List.of(grant)).allows(need);
    }
}
