package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.view.AliasPermissions;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.function.Predicate;

/**
 * Decides whether {@code canary.payments} is a service or the tag {@code canary} of {@code payments}, if both services exist. Neither
 * registration is rejected for this, or one team could block another's by registering first. Confined to the DNS thread.
 */
final class TagConflictResolver {
    private record Conflict(ServiceKey dotted, ServiceKey tagged) {
        String tag() {
            return dotted.service()
                    .substring(0, dotted.service().length() - tagged.service().length() - 1);
        }
    }

    private static final int MAX_CACHED = 10_000;

    private final BoundedCache<Conflict, Boolean> decided = BoundedCache.expiring(MAX_CACHED, (key, value) -> 1);

    /** Returns true if the service with the dotted name takes precedence over the tag of the other service. */
    boolean mayShadow(AuthorizedReadView from, ServiceKey dotted, ServiceKey tagged) {
        Conflict conflict = new Conflict(dotted, tagged);
        return from.permissions().unenforced()
                || decided.getVersion(conflict, DnsViewVersion.of(from), () -> decide(from, conflict));
    }

    private static boolean decide(AuthorizedReadView from, Conflict conflict) {
        if (AliasPermissions.registrants(from, conflict.dotted()).findAny().isPresent()) {
            return AliasPermissions.isGrantedByName(from, conflict.dotted())
                    || AliasPermissions.allRegistrantsMay(
                            from, conflict.dotted(), RequiredPermission.of(AccessVerb.REGISTER, conflict.tagged()));
        }
        // An operator, or a caller whose grant has since ended, registered the dotted service. The older lease wins.
        return oldestLease(from, conflict.dotted(), any -> true)
                < oldestLease(
                        from,
                        conflict.tagged(),
                        instance -> instance.spec().tags().stream().anyMatch(conflict.tag()::equalsIgnoreCase));
    }

    private static long oldestLease(AuthorizedReadView from, ServiceKey service, Predicate<Instance> wanted) {
        return from.view().instancesOf(service).stream()
                .map(InstanceView::instance)
                .filter(wanted)
                .mapToLong(Instance::leaseId)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
