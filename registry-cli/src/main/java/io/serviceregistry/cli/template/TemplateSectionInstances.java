package io.serviceregistry.cli.template;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ServiceSnapshot;
import java.util.List;
import java.util.Map;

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
    static TemplateSectionInstances of(ServiceSnapshot snapshot, boolean passingOnly, boolean stale) {
        return new TemplateSectionInstances(
                snapshot.all().stream().map(Instance::key).toList(),
                snapshot.healthy().stream()
                        .filter(each -> !passingOnly || each.passing())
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
