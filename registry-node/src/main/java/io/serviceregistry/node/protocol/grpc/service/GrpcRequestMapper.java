package io.serviceregistry.node.protocol.grpc.service;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.AdminOperations;
import io.serviceregistry.node.api.operation.DiscoveryOperations.HealthFilter;
import io.serviceregistry.node.api.operation.DiscoveryQuery;
import io.serviceregistry.node.api.operation.DiscoveryQuery.PageRequest;
import io.serviceregistry.node.api.operation.DiscoveryQuery.PreferredZone;
import io.serviceregistry.node.api.operation.WatchParameters;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.api.request.RecentChangesQuery;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.proto.v1.AddMemberRequest;
import io.serviceregistry.proto.v1.ClearOverrideRequest;
import io.serviceregistry.proto.v1.ClearWeightOverrideRequest;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.ListChangesRequest;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.ReportCheckRequest;
import io.serviceregistry.proto.v1.SetOverrideRequest;
import io.serviceregistry.proto.v1.SetWeightOverrideRequest;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts the request messages of the public API to the arguments of API operations.
 *
 * <p>Performs only Protobuf-level validation: missing messages, unknown enum values, and flags that are present but false. The API
 * operations validate the values.
 */
final class GrpcRequestMapper {
    private static final Map<InstanceFilter, HealthFilter> FILTERS =
            ProtoEnumMapper.fromSchema(HealthFilter.class, InstanceFilter.class, "INSTANCE_FILTER_");
    private static final Map<Consistency, Level> LEVELS =
            ProtoEnumMapper.fromSchema(Level.class, Consistency.class, "CONSISTENCY_");

    private static final Map<io.serviceregistry.proto.v1.ChangeReason, ChangeReason> REASONS =
            ProtoEnumMapper.fromSchema(
                    ChangeReason.class, io.serviceregistry.proto.v1.ChangeReason.class, "CHANGE_REASON_");

    private static final String SCOPE_RULE = "one of key, service and zone";

    private GrpcRequestMapper() {}

    /** Returns the request id, or null if the request has none. */
    static @Nullable RequestId request(boolean present, io.serviceregistry.proto.v1.RequestId id) {
        return present
                ? new RequestId(id.getClientId(), id.getSequence(), id.getLowestUnanswered(), id.getIssuedAtMillis())
                : null;
    }

    static InstanceKey key(String field, boolean present, io.serviceregistry.proto.v1.InstanceKey key) {
        require(field, present);
        return InstanceKey.of(key.getNamespace(), key.getService(), key.getInstanceId());
    }

    static OverrideScope scope(SetOverrideRequest request) {
        return switch (request.getScopeCase()) {
            case KEY -> OverrideScope.of(key("key", true, request.getKey()));
            case SERVICE -> OverrideScope.of(service(request.getService()));
            case ZONE -> OverrideScope.of(zone(request.getZone()));
            case SCOPE_NOT_SET -> throw FieldValidationException.describing("scope", "absent", SCOPE_RULE);
        };
    }

    static OverrideScope scope(ClearOverrideRequest request) {
        return switch (request.getScopeCase()) {
            case KEY -> OverrideScope.of(key("key", true, request.getKey()));
            case SERVICE -> OverrideScope.of(service(request.getService()));
            case ZONE -> OverrideScope.of(zone(request.getZone()));
            case SCOPE_NOT_SET -> throw FieldValidationException.describing("scope", "absent", SCOPE_RULE);
        };
    }

    static WeightScope scope(ClearWeightOverrideRequest request) {
        return new WeightScope(
                new ServiceKey(request.getNamespace(), request.getService()),
                request.getInstanceId(),
                request.getSelector());
    }

    static SetWeightOverride weightOverride(SetWeightOverrideRequest request) {
        return new SetWeightOverride(
                new WeightScope(
                        new ServiceKey(request.getNamespace(), request.getService()),
                        request.getInstanceId(),
                        request.getSelector()),
                request.getWeight(),
                request.getReason(),
                request.getOwner(),
                request.getExpiresAfterMillis());
    }

    private static ServiceKey service(io.serviceregistry.proto.v1.ServiceKey key) {
        return new ServiceKey(key.getNamespace(), key.getService());
    }

    private static ZoneKey zone(io.serviceregistry.proto.v1.ZoneKey key) {
        return new ZoneKey(key.getNamespace(), key.getZone());
    }

    static ClusterMember member(AddMemberRequest request) {
        if (!ClusterConfig.isValidId(request.getNodeId())) {
            throw new FieldValidationException("node_id", request.getNodeId(), ClusterConfig.ID_RULE);
        }
        SortedMap<PortType, HostPort> addresses = new TreeMap<>();
        addresses.put(PortType.GRPC, address("grpc_address", request.getGrpcAddress()));
        addresses.put(PortType.PEER, address("peer_address", request.getPeerAddress()));
        addresses.put(PortType.RAFT, address("raft_address", request.getRaftAddress()));
        if (!request.getHttpAddress().isEmpty()) {
            addresses.put(PortType.HTTP, address("http_address", request.getHttpAddress()));
        }
        return new ClusterMember(request.getNodeId(), new NodeAddresses(addresses));
    }

    private static HostPort address(String field, String text) {
        try {
            return HostPort.parse(field, text);
        } catch (ConfigException e) {
            throw new FieldValidationException(field, text, HostPort.SYNTAX);
        }
    }

    static InstanceSpec.Builder instance(RegisterRequest request) {
        require("instance", request.hasInstance());
        return InstanceSpecProtoMapper.fromSchema("instance", request.getInstance());
    }

    static Condition condition(RegisterRequest request) {
        return switch (request.getConditionCase()) {
            case CONDITION_NOT_SET -> Condition.NONE;
            case IF_ABSENT -> {
                requireTrue("if_absent", request.getIfAbsent());
                yield Condition.IF_ABSENT;
            }
            case PREVIOUS_LEASE_ID -> Condition.PREVIOUS_LEASE;
        };
    }

    static UpdateInstance update(UpdateRequest request) {
        return new UpdateInstance(
                key("key", request.hasKey(), request.getKey()),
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
                key("key", request.hasKey(), request.getKey()),
                request.getLeaseId(),
                request.getName(),
                requireKnown(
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
        return number == 0 ? HealthFilter.HEALTHY : requireKnown("filter", FILTERS, filter, number);
    }

    static DiscoveryQuery discover(DiscoverRequest request, Level defaultLevel) {
        return new DiscoveryQuery(
                new ServiceKey(request.getNamespace(), request.getService()),
                filter(request.getFilter(), request.getFilterValue()),
                request.getSelector(),
                new PreferredZone(request.getPreferredZone(), Integer.toUnsignedLong(request.getMinInZone())),
                new PageRequest(Integer.toUnsignedLong(request.getLimit()), request.getPageToken()),
                read(request.getRead(), defaultLevel));
    }

    static ReadConsistencyParameters read(io.serviceregistry.proto.v1.ReadOptions read) {
        return read(read, Level.LINEARIZABLE);
    }

    static ReadConsistencyParameters read(io.serviceregistry.proto.v1.ReadOptions read, Level defaultLevel) {
        Level level = read.getConsistencyValue() == 0
                ? defaultLevel
                : requireKnown("read.consistency", LEVELS, read.getConsistency(), read.getConsistencyValue());
        return new ReadConsistencyParameters(level, read.getMinRevision(), read.getMaxAgeMillis());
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
                read(request.getRead(), defaultLevel),
                request.hasResume()
                        ? Optional.of(new WatchParameters.ResumePoint(
                                request.getResume().getClusterId(),
                                request.getResume().getFoundingId(),
                                request.getResume().getRevision(),
                                request.getResume().getResumeTag()))
                        : Optional.empty());
    }

    static RecentChangesQuery changes(ListChangesRequest request) {
        List<ChangeReason> reasons = new ArrayList<>(request.getReasonsCount());
        for (int i = 0; i < request.getReasonsCount(); i++) {
            reasons.add(requireKnown("reasons[" + i + ']', REASONS, request.getReasons(i), request.getReasonsValue(i)));
        }
        return new RecentChangesQuery(
                request.getNamespace(),
                request.getService(),
                request.getInstanceId(),
                reasons,
                request.getSinceMillis(),
                request.getUntilMillis());
    }

    /** Converts and validates the status of a status override, which the public API declares as an {@code EffectiveStatus}. */
    static DeclaredInstanceStatus overrideStatus(EffectiveStatus status, int number) {
        return switch (status) {
            case EFFECTIVE_STATUS_DRAINING -> DeclaredInstanceStatus.DRAINING;
            case EFFECTIVE_STATUS_OUT_OF_SERVICE -> DeclaredInstanceStatus.OUT_OF_SERVICE;
            case EFFECTIVE_STATUS_DOWN -> DeclaredInstanceStatus.DOWN;
            case EFFECTIVE_STATUS_UNSPECIFIED,
                    EFFECTIVE_STATUS_UP,
                    EFFECTIVE_STATUS_WARN,
                    EFFECTIVE_STATUS_STARTING,
                    EFFECTIVE_STATUS_LAPSED,
                    UNRECOGNIZED ->
                throw new FieldValidationException("status", enumText(status, number), AdminOperations.OVERRIDE_RULE);
        };
    }

    static <S extends Enum<S>, T> T requireKnown(String field, Map<S, T> pairs, S value, int number) {
        T found = pairs.get(value);
        if (found == null) {
            throw new FieldValidationException(field, enumText(value, number), "one of " + pairs.keySet());
        }
        return found;
    }

    private static String enumText(Enum<?> value, int number) {
        return value.name().equals("UNRECOGNIZED") ? Integer.toString(number) : value.name();
    }

    private static void require(String field, boolean present) {
        if (!present) {
            throw FieldValidationException.describing(field, "absent", "present");
        }
    }

    static void requireTrue(String field, boolean value) {
        if (!value) {
            throw new FieldValidationException(field, "false", "true, or absent");
        }
    }
}
