package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.OverridesQuery;
import io.serviceregistry.client.WeightOverride;
import io.serviceregistry.client.WeightOverrideRequest;
import io.serviceregistry.client.WeightScope;
import io.serviceregistry.proto.v1.ClearWeightOverrideRequest;
import io.serviceregistry.proto.v1.ListWeightOverridesRequest;
import io.serviceregistry.proto.v1.SetWeightOverrideRequest;

/** Converts the requests and responses of weight overrides. The sender sets the request id. */
public final class ClientWeightMapper {
    private ClientWeightMapper() {}

    public static SetWeightOverrideRequest.Builder set(WeightOverrideRequest override) {
        WeightScope scope = override.scope();
        return SetWeightOverrideRequest.newBuilder()
                .setNamespace(scope.namespace())
                .setService(scope.service())
                .setInstanceId(scope.instanceId())
                .setSelector(scope.selector())
                .setWeight(override.weight())
                .setReason(override.reason())
                .setOwner(override.owner())
                .setExpiresAfterMillis(
                        override.expiresAfter() == null
                                ? 0
                                : override.expiresAfter().toMillis());
    }

    public static ClearWeightOverrideRequest.Builder clear(WeightScope scope) {
        return ClearWeightOverrideRequest.newBuilder()
                .setNamespace(scope.namespace())
                .setService(scope.service())
                .setInstanceId(scope.instanceId())
                .setSelector(scope.selector());
    }

    public static ListWeightOverridesRequest list(OverridesQuery query) {
        return ListWeightOverridesRequest.newBuilder()
                .setNamespace(query.namespace())
                .setPageSize(query.pageSize())
                .setPageToken(query.pageToken())
                .setRead(ClientRequestMapper.read(query.read()))
                .build();
    }

    static WeightOverride override(io.serviceregistry.proto.v1.WeightOverride wire) {
        return new WeightOverride(
                new WeightScope(wire.getNamespace(), wire.getService(), wire.getInstanceId(), wire.getSelector()),
                wire.getWeight(),
                wire.getReason(),
                wire.getOwner(),
                wire.getExpiresAtMillis(),
                wire.getSetBy());
    }
}
