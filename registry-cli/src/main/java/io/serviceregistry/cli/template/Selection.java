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
record Selection(List<InstanceKey> registered, List<InstanceSpec> healthy) {
    static Selection of(ServiceSnapshot snapshot) {
        return new Selection(
                snapshot.all().stream().map(Instance::key).toList(),
                snapshot.healthy().stream().map(Instance::spec).toList());
    }

    static Selection ofHealthy(List<InstanceSpec> healthy) {
        return new Selection(healthy.stream().map(InstanceSpec::key).toList(), healthy);
    }
}
