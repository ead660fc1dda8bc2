package io.serviceregistry.node.protocol.grpc.service;

import io.serviceregistry.node.api.message.InstanceSpecProtoMapper;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.operation.DiscoveryOperations.HealthFilter;
import io.serviceregistry.node.api.operation.DiscoveryQuery;
import io.serviceregistry.node.api.operation.DiscoveryQuery.PageRequest;
import io.serviceregistry.node.api.operation.DiscoveryQuery.PreferredZone;
import io.serviceregistry.node.api.operation.WatchParameters;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.ReportCheckRequest;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Converts the request messages of the public API to the arguments of API operations.
 *
 * <p>Performs only Protobuf-level validation: missing messages, unknown enum values, and flags that are present but false. The API
 * operations validate the values.
 */
final class GrpcRequestMapper {
    private static final Map<InstanceFilter, HealthFilter> FILTERS =
            ProtoEnumMapper.fromSchema(HealthFilter.class, InstanceFilter.class, "INSTANCE_FILTER_");

    private GrpcRequestMapper() {}

    static InstanceSpec.Builder instance(RegisterRequest request) {
        RequestFields.require("instance", request.hasInstance());
        return InstanceSpecProtoMapper.fromSchema("instance", request.getInstance());
    }

    static Condition condition(RegisterRequest request) {
        return switch (request.getConditionCase()) {
            case CONDITION_NOT_SET -> Condition.NONE;
            case IF_ABSENT -> {
                RequestFields.requireTrue("if_absent", request.getIfAbsent());
                yield Condition.IF_ABSENT;
            }
            case PREVIOUS_LEASE_ID -> Condition.PREVIOUS_LEASE;
        };
    }

    static UpdateInstance update(UpdateRequest request) {
        return new UpdateInstance(
                RequestFields.key("key", request.hasKey(), request.getKey()),
                request.getLeaseId(),
                request.getExpectedRevision(),
                InstanceSpecProtoMapper.status("status", request.getStatus(), request.getStatusValue()),
                request.hasMetadata() ? new TreeMap<>(request.getMetadata().getEntriesMap()) : null,
                request.hasChecks()
                        ? InstanceSpecProtoMapper.checks(
                                "checks.checks", request.getChecks().getChecksList())
                        : null,
                request.hasWeight()
                        ? InstanceValidator.weight("weight", request.getWeight())
                        : UpdateInstance.KEEP_WEIGHT);
    }

    static ReportCheck report(ReportCheckRequest request) {
        return new ReportCheck(
                RequestFields.key("key", request.hasKey(), request.getKey()),
                request.getLeaseId(),
                request.getName(),
                RequestFields.requireKnown(
                        "status",
                        InstanceSpecProtoMapper.CHECK_STATUSES,
                        request.getStatus(),
                        request.getStatusValue()),
                request.getOutput(),
                request.hasProbe() ? InstanceSpecProtoMapper.probe("probe", request.getProbe()) : null);
    }

    static long[] leaseIds(List<Long> leaseIds) {
        long[] ids = new long[leaseIds.size()];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = leaseIds.get(i);
        }
        return ids;
    }

    static HealthFilter filter(InstanceFilter filter, int number) {
        return number == 0 ? HealthFilter.HEALTHY : RequestFields.requireKnown("filter", FILTERS, filter, number);
    }

    static DiscoveryQuery discover(DiscoverRequest request, Level defaultLevel) {
        return new DiscoveryQuery(
                new ServiceKey(request.getNamespace(), request.getService()),
                filter(request.getFilter(), request.getFilterValue()),
                request.getSelector(),
                new PreferredZone(request.getPreferredZone(), Integer.toUnsignedLong(request.getMinInZone())),
                new PageRequest(Integer.toUnsignedLong(request.getLimit()), request.getPageToken()),
                RequestFields.read(request.getRead(), defaultLevel));
    }

    /** Returns the maximum wait of a long poll. The call's timeout limits it further, and 0 means as long as that allows. */
    static Duration longPollWait(long waitMillis) {
        return Duration.ofMillis(
                waitMillis == 0 ? Long.MAX_VALUE : FieldValidator.number("wait_millis", waitMillis, 0, Long.MAX_VALUE));
    }

    static WatchParameters watch(WatchRequest request, Level defaultLevel) {
        return new WatchParameters(
                request.getNamespace(),
                request.getServicesList(),
                filter(request.getFilter(), request.getFilterValue()),
                request.getSelector(),
                RequestFields.read(request.getRead(), defaultLevel),
                request.hasResume()
                        ? Optional.of(new WatchParameters.ResumePoint(
                                request.getResume().getClusterId(),
                                request.getResume().getFoundingId(),
                                request.getResume().getRevision(),
                                request.getResume().getResumeTag()))
                        : Optional.empty());
    }
}
