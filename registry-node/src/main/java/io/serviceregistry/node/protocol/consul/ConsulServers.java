package io.serviceregistry.node.protocol.consul;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.RevisionAndTime;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulRegistration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Presents the members of the cluster as the instances of the service {@code consul}, each on the Consul node that has the member's id.
 *
 * @param listed false in a namespace other than the default one, which has no such service
 */
record ConsulServers(ClusterTopology cluster, boolean listed) {

    /**
     * Returns the instances that the caller may discover. A node that has not caught up returns none, so that it never seems to know the
     * catalog. The members of a remote cluster are unknown.
     */
    Stream<InstanceView> instances(AuthorizedConsulCatalog authorized) {
        return listed
                        && authorized.mayDiscover(ConsulOriginFields.SERVER_SERVICE)
                        && authorized.readView().origin().isLocal()
                        && !authorized.readView().isAgeUnknown()
                ? cluster.members().stream()
                        .map(member -> instance(authorized.catalog().namespace(), member))
                : Stream.empty();
    }

    /** Returns a value that changes whenever the instances do. */
    String version() {
        return cluster.members().stream()
                .map(member -> member.id() + ' ' + member.raft())
                .collect(Collectors.joining(" "));
    }

    private static InstanceView instance(String namespace, ClusterMember member) {
        String service = ConsulOriginFields.SERVER_SERVICE;
        InstanceSpec spec = new ConsulRegistration(
                        new ConsulInstanceData.Node(member.id(), member.raft().host(), Map.of()),
                        service,
                        new ConsulInstanceData.Service(
                                service, "", member.raft().port(), List.of(), 1, 1, false, Map.of()),
                        Map.of(),
                        List.of(),
                        ConsulInstanceData.Maintenance.NONE)
                .toDraft(namespace, false)
                .build();
        return new InstanceView(
                Instance.registered(spec, 0, new RevisionAndTime(0, 0), ChangeReason.REGISTERED), null, false);
    }
}
