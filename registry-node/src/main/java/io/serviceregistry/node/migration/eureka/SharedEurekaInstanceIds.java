package io.serviceregistry.node.migration.eureka;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.eureka.model.EurekaStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The instance ids that several applications use. A Eureka server stores status overrides by instance id alone, so it applies an override
 * to every instance with that id, and deleting the override of one instance deletes it for all of them.
 */
final class SharedEurekaInstanceIds {
    private final Set<String> shared = new HashSet<>();
    private final Map<String, Set<EurekaListEntry.Name>> overridden = new HashMap<>();
    private final Set<String> overriddenCopies = new HashSet<>();

    SharedEurekaInstanceIds(Collection<EurekaListEntry> all) {
        Set<String> seen = new HashSet<>();
        all.stream()
                .map(listed -> listed.name().id())
                .filter(id -> !seen.add(id))
                .forEach(shared::add);
        for (EurekaListEntry listed : all) {
            String id = listed.name().id();
            if (shared.contains(id) && isDisabledByOverride(listed)) {
                overridden.computeIfAbsent(id, first -> new HashSet<>()).add(listed.name());
                if (!listed.isLocal()) {
                    overriddenCopies.add(id);
                }
            }
        }
    }

    /** Returns true if an override keeps the instance out of service. Parses the stored document only if the instance is not up. */
    static boolean isDisabledByOverride(EurekaListEntry listed) {
        return (listed.view().override() != null || listed.instance().spec().status() != DeclaredInstanceStatus.UP)
                && listed.toEureka().override() != EurekaStatus.UNKNOWN;
    }

    boolean isShared(EurekaListEntry listed) {
        return shared.contains(listed.name().id());
    }

    /**
     * Returns the instances that share this instance's id and have a status override. If that set changes, the Eureka server may have
     * changed this instance's status too.
     */
    Set<EurekaListEntry.Name> overriddenWith(EurekaListEntry listed) {
        return overridden.getOrDefault(listed.name().id(), Set.of());
    }

    /** Returns true if the instance's id is shared, and the Eureka server may have an override under it for one of its own clients. */
    boolean hasOverriddenCopy(EurekaListEntry listed) {
        return overriddenCopies.contains(listed.name().id());
    }
}
