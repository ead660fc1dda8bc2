package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.corrupt;
import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StoredSelector;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.proto.log.v1.InstanceGroupRecord;
import io.serviceregistry.proto.log.v1.WideScope;
import java.util.List;

/**
 * Converts the scopes of status overrides to and from protobuf. An instance scope is encoded as a plain instance key, as it was before
 * service and zone scopes existed.
 */
final class OverrideScopeCodec {
    private OverrideScopeCodec() {}

    /** Encodes the scope of a single instance. */
    static io.serviceregistry.proto.log.v1.InstanceKey key(OverrideScope scope) {
        return scope instanceof OverrideScope.InstanceScope one
                ? SharedTypesCodec.toProto(one.key())
                : mustBe(scope, "an instance");
    }

    /** Encodes any other scope. */
    static WideScope wide(OverrideScope scope) {
        return scope.<WideScope>map(
                instance -> mustBe(scope, "a service, a zone or a group"),
                service -> WideScope.newBuilder().setService(toProto(service)).build(),
                zone -> WideScope.newBuilder()
                        .setZone(io.serviceregistry.proto.log.v1.ZoneKey.newBuilder()
                                .setNamespace(text(zone.namespace(), "namespace"))
                                .setZone(text(zone.zone(), "zone")))
                        .build(),
                group -> WideScope.newBuilder()
                        .setGroup(InstanceGroupRecord.newBuilder()
                                .setNamespace(text(group.namespace(), "namespace"))
                                .setService(text(group.service(), "service"))
                                .setHost(text(group.host(), "host"))
                                .setZone(text(group.zone(), "zone"))
                                .setSelector(text(group.selector().text(), "selector")))
                        .build());
    }

    /** Decodes a scope that is not a single instance. */
    static OverrideScope wide(WideScope proto) {
        rejectUnknown(proto);
        return switch (proto.getScopeCase()) {
            case SERVICE -> OverrideScope.of(service(proto.getService()));
            case ZONE -> {
                rejectUnknown(proto.getZone());
                yield OverrideScope.of(new ZoneKey(
                        proto.getZone().getNamespace(), proto.getZone().getZone()));
            }
            case GROUP -> {
                InstanceGroupRecord group = proto.getGroup();
                rejectUnknown(group);
                yield new InstanceGroup(
                        group.getNamespace(),
                        group.getService(),
                        group.getHost(),
                        group.getZone(),
                        new StoredSelector(group.getSelector()));
            }
            case SCOPE_NOT_SET -> throw corrupt(proto, "scope is missing");
        };
    }

    static List<io.serviceregistry.proto.log.v1.ServiceKey> toProto(List<ServiceKey> services) {
        return services.stream().map(OverrideScopeCodec::toProto).toList();
    }

    static List<ServiceKey> services(List<io.serviceregistry.proto.log.v1.ServiceKey> protos) {
        return protos.stream().map(OverrideScopeCodec::service).toList();
    }

    private static io.serviceregistry.proto.log.v1.ServiceKey toProto(ServiceKey service) {
        return io.serviceregistry.proto.log.v1.ServiceKey.newBuilder()
                .setNamespace(text(service.namespace(), "namespace"))
                .setService(text(service.service(), "service"))
                .build();
    }

    private static ServiceKey service(io.serviceregistry.proto.log.v1.ServiceKey proto) {
        rejectUnknown(proto);
        return new ServiceKey(proto.getNamespace(), proto.getService());
    }

    private static <T> T mustBe(OverrideScope scope, String expected) {
        throw new IllegalArgumentException(scope + " (expected: " + expected + ')');
    }
}
