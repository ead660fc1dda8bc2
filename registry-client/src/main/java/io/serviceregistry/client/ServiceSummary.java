package io.serviceregistry.client;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/**
 * The instance counts of one service.
 *
 * @param service the name of the service, which is {@code NAMESPACE/SERVICE} in a list of all namespaces
 * @param counts the number of instances per status; statuses without instances are omitted
 * @param total the number of instances
 * @param healthy the number of instances with status UP or WARN
 * @param held true while the service is in self-preservation
 * @param modifiedRevision the revision of the last change to any instance of the service
 */
public record ServiceSummary(
        String service,
        Map<EffectiveStatus, Integer> counts,
        int total,
        int healthy,
        boolean held,
        long modifiedRevision) {

    public ServiceSummary {
        EnumMap<EffectiveStatus, Integer> copy = new EnumMap<>(EffectiveStatus.class);
        copy.putAll(counts);
        counts = Collections.unmodifiableMap(copy);
    }
}
