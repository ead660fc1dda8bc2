package io.serviceregistry.node.codec;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.ExclusiveTags;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.proto.log.v1.MetadataEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts the types of model.proto, which log entries and snapshots share, to and from protobuf. */
final class SharedTypesCodec {
    private SharedTypesCodec() {}

    static io.serviceregistry.proto.log.v1.InstanceKey toProto(InstanceKey key) {
        return io.serviceregistry.proto.log.v1.InstanceKey.newBuilder()
                .setNamespace(DecodedFieldValidator.text(key.service().namespace(), "namespace"))
                .setService(DecodedFieldValidator.text(key.service().service(), "service"))
                .setInstanceId(DecodedFieldValidator.text(key.instanceId(), "instanceId"))
                .build();
    }

    static InstanceKey key(io.serviceregistry.proto.log.v1.InstanceKey proto) {
        return key(proto, new ServiceKey(proto.getNamespace(), proto.getService()));
    }

    /** Decodes an instance key, reusing the {@code known} service key object if it is equal. */
    static InstanceKey key(io.serviceregistry.proto.log.v1.InstanceKey proto, ServiceKey known) {
        DecodedFieldValidator.rejectUnknown(proto);
        boolean same = proto.getNamespace().equals(known.namespace())
                && proto.getService().equals(known.service());
        ServiceKey service = same ? known : new ServiceKey(proto.getNamespace(), proto.getService());
        return new InstanceKey(service, proto.getInstanceId());
    }

    static io.serviceregistry.proto.log.v1.InstanceSpec toProto(InstanceSpec spec) {
        io.serviceregistry.proto.log.v1.InstanceSpec.Builder proto =
                io.serviceregistry.proto.log.v1.InstanceSpec.newBuilder()
                        .setKey(toProto(spec.key()))
                        .addAllMetadata(toProto(spec.metadata()))
                        .setZone(DecodedFieldValidator.text(spec.zone(), "zone"))
                        .setWeight(spec.weight())
                        .setStatus(toProto(spec.status()))
                        .addAllChecks(CheckCodec.toProto(spec.checks()))
                        .setTtlMillis(spec.ttlMillis());
        for (Endpoint endpoint : spec.endpoints()) {
            proto.addEndpoints(io.serviceregistry.proto.log.v1.Endpoint.newBuilder()
                    .setName(DecodedFieldValidator.text(endpoint.name(), "endpoint.name"))
                    .setUri(DecodedFieldValidator.text(endpoint.uri(), "endpoint.uri")));
        }
        for (String tag : spec.tags()) {
            proto.addTags(DecodedFieldValidator.text(tag, "tag"));
        }
        if (!spec.exclusive().isEmpty()) {
            spec.exclusive().claimed().forEach(tag -> proto.addExclusiveTags(DecodedFieldValidator.text(tag, "tag")));
            spec.exclusive().withheld().forEach(tag -> proto.addWithheldTags(DecodedFieldValidator.text(tag, "tag")));
        }
        if (spec.removeAfterMillis() != InstanceSpec.NEVER_REMOVE) {
            proto.setRemoveAfterMillis(spec.removeAfterMillis());
        }
        if (!spec.origin().equals(ProtocolSpecificData.NONE)) {
            proto.setOrigin(toProto(spec.origin()));
        }
        return proto.build();
    }

    static InstanceSpec spec(io.serviceregistry.proto.log.v1.InstanceSpec proto) {
        DecodedFieldValidator.require(proto.hasKey(), proto, "key");
        return spec(proto, key(proto.getKey()));
    }

    /** Decodes an instance spec whose key has already been decoded. */
    static InstanceSpec spec(io.serviceregistry.proto.log.v1.InstanceSpec proto, InstanceKey key) {
        DecodedFieldValidator.rejectUnknown(proto);
        List<Endpoint> endpoints = new ArrayList<>(proto.getEndpointsCount());
        for (io.serviceregistry.proto.log.v1.Endpoint endpoint : proto.getEndpointsList()) {
            DecodedFieldValidator.rejectUnknown(endpoint);
            endpoints.add(new Endpoint(endpoint.getName(), endpoint.getUri()));
        }
        List<HealthCheck> checks = CheckCodec.checks(proto.getChecksList());
        for (int i = 1; i < checks.size(); i++) {
            if (checks.get(i - 1).name().compareTo(checks.get(i).name()) > 0) {
                throw DecodedFieldValidator.corrupt(proto, "checks are not in the order of their names");
            }
        }
        long removeAfterMillis =
                proto.hasRemoveAfterMillis() ? proto.getRemoveAfterMillis() : InstanceSpec.NEVER_REMOVE;
        if (proto.getTtlMillis() < 0 || (proto.hasRemoveAfterMillis() && removeAfterMillis < 0)) {
            throw DecodedFieldValidator.corrupt(proto, "ttl_millis or remove_after_millis is out of range");
        }
        return new InstanceSpec(
                key,
                endpoints,
                metadata(proto.getMetadataList()),
                ascending(proto.getTagsList(), proto, "tags"),
                proto.getZone(),
                proto.getWeight(),
                status(proto.getStatus(), "InstanceSpec"),
                checks,
                proto.getTtlMillis(),
                removeAfterMillis,
                proto.hasOrigin() ? origin(proto.getOrigin()) : ProtocolSpecificData.NONE,
                ExclusiveTags.of(
                        ascending(proto.getExclusiveTagsList(), proto, "exclusive_tags"),
                        ascending(proto.getWithheldTagsList(), proto, "withheld_tags")));
    }

    private static List<String> ascending(
            List<String> tags, io.serviceregistry.proto.log.v1.InstanceSpec proto, String field) {
        for (int i = 1; i < tags.size(); i++) {
            DecodedFieldValidator.requireAscending(tags.get(i - 1), tags.get(i), proto, field);
        }
        return tags;
    }

    static List<MetadataEntry> toProto(SortedMap<String, String> metadata) {
        List<MetadataEntry> entries = new ArrayList<>(metadata.size());
        String previous = null;
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            if (previous != null && previous.compareTo(entry.getKey()) >= 0) {
                throw new IllegalArgumentException(
                        "metadata: " + entry.getKey() + " (expected: after " + previous + ')');
            }
            previous = entry.getKey();
            entries.add(MetadataEntry.newBuilder()
                    .setKey(DecodedFieldValidator.text(entry.getKey(), "metadata key"))
                    .setValue(DecodedFieldValidator.text(entry.getValue(), "metadata value"))
                    .build());
        }
        return entries;
    }

    static SortedMap<String, String> metadata(List<MetadataEntry> proto) {
        SortedMap<String, String> metadata = new TreeMap<>();
        String previous = null;
        for (MetadataEntry entry : proto) {
            DecodedFieldValidator.rejectUnknown(entry);
            DecodedFieldValidator.requireAscending(previous, entry.getKey(), entry, "key");
            previous = entry.getKey();
            metadata.put(entry.getKey(), entry.getValue());
        }
        return metadata;
    }

    static io.serviceregistry.proto.log.v1.Origin toProto(ProtocolSpecificData origin) {
        return io.serviceregistry.proto.log.v1.Origin.newBuilder()
                .setDoor(DecodedFieldValidator.text(origin.protocol(), "origin.door"))
                .setDocument(DecodedFieldValidator.text(origin.document(), "origin.document"))
                .build();
    }

    static ProtocolSpecificData origin(io.serviceregistry.proto.log.v1.Origin proto) {
        DecodedFieldValidator.rejectUnknown(proto);
        return new ProtocolSpecificData(proto.getDoor(), proto.getDocument());
    }

    static io.serviceregistry.proto.log.v1.Status toProto(DeclaredInstanceStatus status) {
        return io.serviceregistry.proto.log.v1.Status.forNumber(status.number());
    }

    static DeclaredInstanceStatus status(io.serviceregistry.proto.log.v1.Status proto, String where) {
        DeclaredInstanceStatus status = optionalStatus(proto, where);
        if (status == null) {
            throw new CorruptLogException(where + ": status is missing");
        }
        return status;
    }

    static @Nullable DeclaredInstanceStatus optionalStatus(io.serviceregistry.proto.log.v1.Status proto, String where) {
        return switch (proto) {
            case STATUS_UNSPECIFIED -> null;
            case STATUS_STARTING -> DeclaredInstanceStatus.STARTING;
            case STATUS_UP -> DeclaredInstanceStatus.UP;
            case STATUS_DOWN -> DeclaredInstanceStatus.DOWN;
            case STATUS_OUT_OF_SERVICE -> DeclaredInstanceStatus.OUT_OF_SERVICE;
            case STATUS_DRAINING -> DeclaredInstanceStatus.DRAINING;
            case UNRECOGNIZED -> throw new CorruptLogException(where + ": status is unknown (expected: 1..5)");
        };
    }
}
