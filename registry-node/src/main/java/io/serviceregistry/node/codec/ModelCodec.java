package io.serviceregistry.node.codec;

import io.serviceregistry.node.core.catalog.DeclaredStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceOrigin;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.proto.log.v1.MetadataEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts the types of model.proto, which log entries and snapshots share, to and from protobuf. */
final class ModelCodec {
    private ModelCodec() {}

    static io.serviceregistry.proto.log.v1.InstanceKey toProto(InstanceKey key) {
        return io.serviceregistry.proto.log.v1.InstanceKey.newBuilder()
                .setNamespace(FieldChecks.text(key.service().namespace(), "namespace"))
                .setService(FieldChecks.text(key.service().service(), "service"))
                .setInstanceId(FieldChecks.text(key.instanceId(), "instanceId"))
                .build();
    }

    static InstanceKey key(io.serviceregistry.proto.log.v1.InstanceKey proto) {
        return key(proto, new ServiceKey(proto.getNamespace(), proto.getService()));
    }

    /** Decodes an instance key, reusing the {@code known} service key object if it is equal. */
    static InstanceKey key(io.serviceregistry.proto.log.v1.InstanceKey proto, ServiceKey known) {
        FieldChecks.rejectUnknown(proto);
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
                        .setZone(FieldChecks.text(spec.zone(), "zone"))
                        .setWeight(spec.weight())
                        .setStatus(toProto(spec.status()))
                        .addAllChecks(CheckCodec.toProto(spec.checks()))
                        .setTtlMillis(spec.ttlMillis());
        for (Endpoint endpoint : spec.endpoints()) {
            proto.addEndpoints(io.serviceregistry.proto.log.v1.Endpoint.newBuilder()
                    .setName(FieldChecks.text(endpoint.name(), "endpoint.name"))
                    .setUri(FieldChecks.text(endpoint.uri(), "endpoint.uri")));
        }
        for (String tag : spec.tags()) {
            proto.addTags(FieldChecks.text(tag, "tag"));
        }
        if (spec.removeAfterMillis() != InstanceSpec.NEVER_REMOVE) {
            proto.setRemoveAfterMillis(spec.removeAfterMillis());
        }
        if (!spec.origin().equals(InstanceOrigin.NONE)) {
            proto.setOrigin(toProto(spec.origin()));
        }
        return proto.build();
    }

    static InstanceSpec spec(io.serviceregistry.proto.log.v1.InstanceSpec proto) {
        FieldChecks.require(proto.hasKey(), proto, "key");
        return spec(proto, key(proto.getKey()));
    }

    /** Decodes an instance spec whose key has already been decoded. */
    static InstanceSpec spec(io.serviceregistry.proto.log.v1.InstanceSpec proto, InstanceKey key) {
        FieldChecks.rejectUnknown(proto);
        List<Endpoint> endpoints = new ArrayList<>(proto.getEndpointsCount());
        for (io.serviceregistry.proto.log.v1.Endpoint endpoint : proto.getEndpointsList()) {
            FieldChecks.rejectUnknown(endpoint);
            endpoints.add(new Endpoint(endpoint.getName(), endpoint.getUri()));
        }
        String previousTag = null;
        for (String tag : proto.getTagsList()) {
            FieldChecks.requireAscending(previousTag, tag, proto, "tags");
            previousTag = tag;
        }
        List<HealthCheck> checks = CheckCodec.checks(proto.getChecksList());
        for (int i = 1; i < checks.size(); i++) {
            if (checks.get(i - 1).name().compareTo(checks.get(i).name()) > 0) {
                throw FieldChecks.corrupt(proto, "checks are not in the order of their names");
            }
        }
        long removeAfterMillis =
                proto.hasRemoveAfterMillis() ? proto.getRemoveAfterMillis() : InstanceSpec.NEVER_REMOVE;
        if (proto.getTtlMillis() < 0 || (proto.hasRemoveAfterMillis() && removeAfterMillis < 0)) {
            throw FieldChecks.corrupt(proto, "ttl_millis or remove_after_millis is out of range");
        }
        return new InstanceSpec(
                key,
                endpoints,
                metadata(proto.getMetadataList()),
                proto.getTagsList(),
                proto.getZone(),
                proto.getWeight(),
                status(proto.getStatus(), "InstanceSpec"),
                checks,
                proto.getTtlMillis(),
                removeAfterMillis,
                proto.hasOrigin() ? origin(proto.getOrigin()) : InstanceOrigin.NONE);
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
                    .setKey(FieldChecks.text(entry.getKey(), "metadata key"))
                    .setValue(FieldChecks.text(entry.getValue(), "metadata value"))
                    .build());
        }
        return entries;
    }

    static SortedMap<String, String> metadata(List<MetadataEntry> proto) {
        SortedMap<String, String> metadata = new TreeMap<>();
        String previous = null;
        for (MetadataEntry entry : proto) {
            FieldChecks.rejectUnknown(entry);
            FieldChecks.requireAscending(previous, entry.getKey(), entry, "key");
            previous = entry.getKey();
            metadata.put(entry.getKey(), entry.getValue());
        }
        return metadata;
    }

    static io.serviceregistry.proto.log.v1.Origin toProto(InstanceOrigin origin) {
        return io.serviceregistry.proto.log.v1.Origin.newBuilder()
                .setDoor(FieldChecks.text(origin.protocol(), "origin.door"))
                .setDocument(FieldChecks.text(origin.document(), "origin.document"))
                .build();
    }

    static InstanceOrigin origin(io.serviceregistry.proto.log.v1.Origin proto) {
        FieldChecks.rejectUnknown(proto);
        return new InstanceOrigin(proto.getDoor(), proto.getDocument());
    }

    static io.serviceregistry.proto.log.v1.Status toProto(DeclaredStatus status) {
        return io.serviceregistry.proto.log.v1.Status.forNumber(status.number());
    }

    static DeclaredStatus status(io.serviceregistry.proto.log.v1.Status proto, String where) {
        DeclaredStatus status = optionalStatus(proto, where);
        if (status == null) {
            throw new CorruptLogException(where + ": status is missing");
        }
        return status;
    }

    static @Nullable DeclaredStatus optionalStatus(io.serviceregistry.proto.log.v1.Status proto, String where) {
        return switch (proto) {
            case STATUS_UNSPECIFIED -> null;
            case STATUS_STARTING -> DeclaredStatus.STARTING;
            case STATUS_UP -> DeclaredStatus.UP;
            case STATUS_DOWN -> DeclaredStatus.DOWN;
            case STATUS_OUT_OF_SERVICE -> DeclaredStatus.OUT_OF_SERVICE;
            case STATUS_DRAINING -> DeclaredStatus.DRAINING;
            case UNRECOGNIZED -> throw new CorruptLogException(where + ": status is unknown (expected: 1..5)");
        };
    }
}
