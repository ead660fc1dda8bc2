package io.serviceregistry.node.api.message;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.ReadOptions;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the fields that many requests of the public API have. Rejects missing messages and unknown enum values, but checks no other value. */
public final class RequestFields {
    private static final Map<Consistency, Level> LEVELS =
            ProtoEnumMapper.fromSchema(Level.class, Consistency.class, "CONSISTENCY_");

    /** The statuses that a status override may set, as shown in validation errors. */
    public static final String OVERRIDE_RULE = "DRAINING, OUT_OF_SERVICE or DOWN";

    private RequestFields() {}

    /** Returns the request id, or null if the request has none. */
    public static @Nullable RequestId requestId(boolean present, io.serviceregistry.proto.v1.RequestId id) {
        return present
                ? new RequestId(id.getClientId(), id.getSequence(), id.getLowestUnanswered(), id.getIssuedAtMillis())
                : null;
    }

    public static InstanceKey key(String field, boolean present, io.serviceregistry.proto.v1.InstanceKey key) {
        require(field, present);
        return InstanceKey.of(key.getNamespace(), key.getService(), key.getInstanceId());
    }

    public static ReadConsistencyParameters read(ReadOptions read) {
        return read(read, Level.LINEARIZABLE);
    }

    public static ReadConsistencyParameters read(ReadOptions read, Level defaultLevel) {
        Level level = read.getConsistencyValue() == 0
                ? defaultLevel
                : requireKnown("read.consistency", LEVELS, read.getConsistency(), read.getConsistencyValue());
        return new ReadConsistencyParameters(level, read.getMinRevision(), read.getMaxAgeMillis());
    }

    /** Converts and validates the status of a status override, which the public API declares as an {@code EffectiveStatus}. */
    public static DeclaredInstanceStatus overrideStatus(EffectiveStatus status, int number) {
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
                throw new FieldValidationException("status", enumText(status, number), OVERRIDE_RULE);
        };
    }

    public static <S extends Enum<S>, T> T requireKnown(String field, Map<S, T> pairs, S value, int number) {
        T found = pairs.get(value);
        if (found == null) {
            throw new FieldValidationException(field, enumText(value, number), "one of " + pairs.keySet());
        }
        return found;
    }

    private static String enumText(Enum<?> value, int number) {
        return value.name().equals("UNRECOGNIZED") ? Integer.toString(number) : value.name();
    }

    public static void require(String field, boolean present) {
        if (!present) {
            throw FieldValidationException.describing(field, "absent", "present");
        }
    }

    public static void requireTrue(String field, boolean value) {
        if (!value) {
            throw new FieldValidationException(field, "false", "true, or absent");
        }
    }
}
