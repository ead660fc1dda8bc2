package io.serviceregistry.node.dns;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.service.Aliases;
import io.serviceregistry.node.service.ReadView;
import java.util.function.Predicate;

/**
 * Decides whether {@code canary.payments} is a service or the tag {@code canary} of {@code payments}, if both services exist. Neither
 * registration is rejected for this, or one team could block another's by registering first. Confined to the DNS thread.
 */
final class TagNames {
    private record Conflict(ServiceKey dotted, ServiceKey tagged) {
        String tag() {
            return dotted.service()
                    .substring(0, dotted.service().length() - tagged.service().length() - 1);
        }
    }

    private final PerRevision<Conflict, Boolean> decided = new PerRevision<>();

    /** Returns true if the service with the dotted name takes precedence over the tag of the other service. */
    boolean mayHide(ReadView from, ServiceKey dotted, ServiceKey tagged) {
        return from.rights().open()
                || decided.get(from, new Conflict(dotted, tagged), conflict -> decide(from, conflict));
    }

    private static boolean decide(ReadView from, Conflict conflict) {
        if (Aliases.registrants(from, conflict.dotted()).findAny().isPresent()) {
            return Aliases.isGrantedByName(from, conflict.dotted())
                    || Aliases.allRegistrantsMay(from, conflict.dotted(), Need.of(Verb.REGISTER, conflict.tagged()));
        }
        // An operator, or a caller whose grant has since ended, registered the dotted service. The older lease wins.
        return oldestLease(from, conflict.dotted(), any -> true)
                < oldestLease(
                        from,
                        conflict.tagged(),
                        instance -> instance.spec().tags().stream().anyMatch(conflict.tag()::equalsIgnoreCase));
    }

    private static long oldestLease(ReadView from, ServiceKey service, Predicate<Instance> wanted) {
        return from.view().instancesOf(service).stream()
                .map(InstanceView::instance)
                .filter(wanted)
                .mapToLong(Instance::leaseId)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
