package io.serviceregistry.cli.template;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ServiceSnapshot;
import java.util.List;

/**
 * The instances that a section of a template selects.
 *
 * @param registered the selected instances in any status
 * @param healthy the selected instances that may receive traffic
 */
record TemplateSectionInstances(List<InstanceKey> registered, List<InstanceSpec> healthy) {
    static TemplateSectionInstances of(ServiceSnapshot snapshot) {
        return new TemplateSectionInstances(
                snapshot.all().stream().map(Instance::key).toList(),
                snapshot.healthy().stream().map(Instance::spec).toList());
    }

    static TemplateSectionInstances ofHealthy(List<InstanceSpec> healthy) {
        return new TemplateSectionInstances(
                healthy.stream().map(InstanceSpec::key).toList(), healthy);
    }
}
