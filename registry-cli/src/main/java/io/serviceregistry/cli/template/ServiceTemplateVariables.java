package io.serviceregistry.cli.template;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Provides the template variables of the {@code services} section: one entry per service with an instance in any status, sorted by name.
 */
final class ServiceTemplateVariables {
    static final String INSTANCES = "instances";

    private ServiceTemplateVariables() {}

    /**
     * Returns the variables of each service. If sanitized names are equal ignoring case, only one service is returned, because nginx
     * rejects duplicate upstreams. The name that needs the least change wins, so that registering Orders cannot displace orders.
     */
    static List<Map<String, Object>> of(
            TemplateSectionInstances section, Set<String> names, Consumer<String> warnings) {
        Map<String, InstanceKey> bySanitizedName = new TreeMap<>();
        List<InstanceKey> preferredFirst = section.registered().stream()
                .sorted(Comparator.comparing((InstanceKey key) -> !key.service().equals(folded(key)))
                        .thenComparing(key -> !key.service().equals(InstanceTemplateVariables.sanitize(key.service())))
                        .thenComparing(InstanceKey::service))
                .toList();
        for (InstanceKey key : preferredFirst) {
            InstanceKey first = bySanitizedName.putIfAbsent(folded(key), key);
            if (first != null && !first.service().equals(key.service())) {
                warnings.accept("skipped the service " + key.namespace() + '/' + key.service()
                        + ": in a proxy configuration, its name would collide with " + first.service());
            }
        }
        Map<String, List<InstanceSpec>> byService = section.healthy().stream()
                .collect(Collectors.groupingBy(spec -> spec.key().service()));
        return bySanitizedName.values().stream()
                .map(key -> Map.<String, Object>of(
                        "name",
                        InstanceTemplateVariables.sanitize(key.service()),
                        "namespace",
                        InstanceTemplateVariables.sanitize(key.namespace()),
                        "cluster",
                        InstanceTemplateVariables.sanitize(section.cluster()),
                        "stale",
                        section.stale(),
                        INSTANCES,
                        InstanceTemplateVariables.of(
                                byService.getOrDefault(key.service(), List.of()), section.origin(), names, warnings)))
                .toList();
    }

    private static String folded(InstanceKey key) {
        return InstanceTemplateVariables.sanitize(key.service()).toLowerCase(Locale.ROOT);
    }
}
