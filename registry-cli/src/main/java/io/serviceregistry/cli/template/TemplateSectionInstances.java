package io.serviceregistry.cli.template;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.internal.TrafficRule;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The instances that a section of a template selects.
 *
 * @param registered the selected instances in any status
 * @param healthy the selected instances that may receive traffic
 * @param cluster the cluster that the instances come from, or empty if it is unknown
 * @param stale whether they come from a stale mirror
 */
record TemplateSectionInstances(
        List<InstanceKey> registered, List<InstanceSpec> healthy, String cluster, boolean stale) {
    static TemplateSectionInstances of(ServiceSnapshot snapshot, boolean stale) {
        Map<String, List<Instance>> byService = snapshot.healthy().stream()
                .collect(Collectors.groupingBy(each -> each.key().service(), LinkedHashMap::new, Collectors.toList()));
        return new TemplateSectionInstances(
                snapshot.all().stream().map(Instance::key).toList(),
                byService.values().stream()
                        .flatMap(service -> TrafficRule.select(service, Instance::held).stream())
                        .map(Instance::spec)
                        .toList(),
                snapshot.cluster(),
                stale);
    }

    static TemplateSectionInstances ofHealthy(List<InstanceSpec> healthy) {
        return new TemplateSectionInstances(
                healthy.stream().map(InstanceSpec::key).toList(), healthy, "", false);
    }

    /** Returns the template variables that describe the cluster. */
    Map<String, Object> origin() {
        return Map.of("cluster", InstanceTemplateVariables.sanitize(cluster), "stale", stale);
    }
}
