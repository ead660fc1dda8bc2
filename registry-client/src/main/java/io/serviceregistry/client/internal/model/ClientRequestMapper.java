package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegisterCondition;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServicesQuery;
import io.serviceregistry.proto.v1.Checks;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.Metadata;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.ReportCheckRequest;
import io.serviceregistry.proto.v1.ServiceKey;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.ZoneKey;

/** Builds protobuf requests from the public client types. The sender sets the request id. */
public final class ClientRequestMapper {

    private ClientRequestMapper() {}

    public static RegisterRequest.Builder register(InstanceSpec spec, RegisterCondition condition) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder().setInstance(ClientInstanceMapper.toWire(spec));
        if (condition.absent()) {
            request.setIfAbsent(true);
        } else if (condition.previousLeaseId() != 0) {
            request.setPreviousLeaseId(condition.previousLeaseId());
        }
        return request;
    }

    /** Builds an Update request. Null fields of {@code update} are left unset. */
    public static UpdateRequest.Builder update(InstanceUpdate update) {
        UpdateRequest.Builder request = UpdateRequest.newBuilder()
                .setKey(key(update.key()))
                .setLeaseId(update.leaseId())
                .setExpectedRevision(update.expectedRevision());
        if (update.status() != null) {
            request.setStatus(EnumMappings.REPORTED_STATUS.toWire(update.status()));
        }
        if (update.metadata() != null) {
            request.setMetadata(Metadata.newBuilder().putAllEntries(update.metadata()));
        }
        if (update.checks() != null) {
            Checks.Builder checks = Checks.newBuilder();
            update.checks().forEach(check -> checks.addChecks(ClientCheckMapper.toWire(check)));
            request.setChecks(checks);
        }
        if (update.weight() != null) {
            request.setWeight(update.weight());
        }
        return request;
    }

    /** Builds a ReportCheck request. Lease id 0 matches any registration of the instance. */
    public static ReportCheckRequest.Builder reportCheck(
            InstanceKey key, long leaseId, String name, CheckStatus status, String output) {
        return ReportCheckRequest.newBuilder()
                .setKey(key(key))
                .setLeaseId(leaseId)
                .setName(name)
                .setStatus(EnumMappings.CHECK_STATUS.toWire(status))
                .setOutput(output);
    }

    /** Builds a Deregister request. Lease id 0 matches any registration of the instance. */
    public static DeregisterRequest.Builder deregister(InstanceKey key, long leaseId) {
        return DeregisterRequest.newBuilder().setKey(key(key)).setLeaseId(leaseId);
    }

    public static DiscoverRequest discover(ServiceQuery query, ClusterChoice cluster) {
        DiscoverRequest.Builder request = DiscoverRequest.newBuilder()
                .setNamespace(query.namespace())
                .setService(query.service())
                .setFilter(EnumMappings.INSTANCE_FILTER.toWire(query.filter()))
                .setSelector(query.selector())
                .setLimit(query.page().limit())
                .setPageToken(query.page().token())
                .setWithoutLeaseState(!query.leaseState())
                .setCluster(cluster.name())
                .setMinHealthy(cluster.minHealthy())
                .setRead(read(adapt(query.read(), cluster)));
        if (!query.zone().isNone()) {
            request.setPreferredZone(query.zone().name())
                    .setMinInZone(query.zone().minInstances());
        }
        return request.build();
    }

    public static GetInstanceRequest getInstance(InstanceKey key, ReadOptions read) {
        return GetInstanceRequest.newBuilder()
                .setKey(key(key))
                .setRead(read(read))
                .build();
    }

    public static ListServicesRequest listServices(ServicesQuery query, ClusterChoice cluster) {
        return ListServicesRequest.newBuilder()
                .setCluster(cluster.name())
                .setNamespace(query.namespace())
                .setPageSize(query.pageSize())
                .setPageToken(query.pageToken())
                .setRead(read(adapt(query.read(), cluster)))
                .build();
    }

    /** Replaces a linearizable read with a local one if the choice may select a mirror, which cannot serve it. */
    public static ReadOptions adapt(ReadOptions read, ClusterChoice cluster) {
        return cluster.equals(ClusterChoice.DEFAULT) || read.consistency() != ReadOptions.Consistency.LINEARIZABLE
                ? read
                : ReadOptions.local();
    }

    static ServiceKey service(OverrideScope.OfService scope) {
        return ServiceKey.newBuilder()
                .setNamespace(scope.namespace())
                .setService(scope.service())
                .build();
    }

    static ZoneKey zone(OverrideScope.OfZone scope) {
        return ZoneKey.newBuilder()
                .setNamespace(scope.namespace())
                .setZone(scope.zone())
                .build();
    }

    public static io.serviceregistry.proto.v1.InstanceKey key(InstanceKey key) {
        return io.serviceregistry.proto.v1.InstanceKey.newBuilder()
                .setNamespace(key.namespace())
                .setService(key.service())
                .setInstanceId(key.instanceId())
                .build();
    }

    public static io.serviceregistry.proto.v1.ReadOptions read(ReadOptions read) {
        var wire = io.serviceregistry.proto.v1.ReadOptions.newBuilder()
                .setConsistency(EnumMappings.CONSISTENCY.toWire(read.consistency()))
                .setMinRevision(read.minRevision());
        if (read.maxAge() != null) {
            wire.setMaxAgeMillis(read.maxAge().toMillis());
        }
        return wire.build();
    }
}
