package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.corrupt;
import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.proto.log.v1.WideScope;

/**
 * Converts the scopes of status overrides to and from protobuf. An instance scope is encoded as a plain instance key, as it was before
 * service and zone scopes existed.
 */
final class OverrideScopeCodec {
    private OverrideScopeCodec() {}

    /** Encodes the scope of a single instance. */
    static io.serviceregistry.proto.log.v1.InstanceKey key(OverrideScope scope) {
        return SharedTypesCodec.toProto(scope.<InstanceKey>map(
                instance -> instance, service -> mustBe(scope, "an instance"), zone -> mustBe(scope, "an instance")));
    }

    /** Encodes a service or zone scope. */
    static WideScope wide(OverrideScope scope) {
        return scope.<WideScope>map(
                instance -> mustBe(scope, "a service or a zone"),
                service -> WideScope.newBuilder()
                        .setService(io.serviceregistry.proto.log.v1.ServiceKey.newBuilder()
                                .setNamespace(text(service.namespace(), "namespace"))
                                .setService(text(service.service(), "service")))
                        .build(),
                zone -> WideScope.newBuilder()
                        .setZone(io.serviceregistry.proto.log.v1.ZoneKey.newBuilder()
                                .setNamespace(text(zone.namespace(), "namespace"))
                                .setZone(text(zone.zone(), "zone")))
                        .build());
    }

    /** Decodes a service or zone scope. */
    static OverrideScope wide(WideScope proto) {
        rejectUnknown(proto);
        return switch (proto.getScopeCase()) {
            case SERVICE -> {
                rejectUnknown(proto.getService());
                yield OverrideScope.of(new ServiceKey(
                        proto.getService().getNamespace(), proto.getService().getService()));
            }
            case ZONE -> {
                rejectUnknown(proto.getZone());
                yield OverrideScope.of(new ZoneKey(
                        proto.getZone().getNamespace(), proto.getZone().getZone()));
            }
            case SCOPE_NOT_SET -> throw corrupt(proto, "scope is missing");
        };
    }

    private static <T> T mustBe(OverrideScope scope, String expected) {
        throw new IllegalArgumentException(scope + " (expected: " + expected + ')');
    }
}
