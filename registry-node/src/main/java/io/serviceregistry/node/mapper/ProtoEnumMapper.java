package io.serviceregistry.node.mapper;

import java.util.EnumMap;
import java.util.Map;

/** Maps the constants of an internal enum to those of a Protobuf enum by name, such as {@code UP} to {@code SOME_PREFIX_UP}. */
public final class ProtoEnumMapper {
    private ProtoEnumMapper() {}

    /** Returns a map from each internal constant to its Protobuf constant. Throws if a Protobuf constant is missing. */
    public static <A extends Enum<A>, B extends Enum<B>> Map<A, B> toSchema(
            Class<A> internal, Class<B> schema, String prefix) {
        Map<A, B> pairs = new EnumMap<>(internal);
        for (A constant : internal.getEnumConstants()) {
            pairs.put(constant, Enum.valueOf(schema, prefix + constant.name()));
        }
        return pairs;
    }

    /** Returns a map from Protobuf constants to internal constants, the inverse of {@link #toSchema}. */
    public static <A extends Enum<A>, B extends Enum<B>> Map<B, A> fromSchema(
            Class<A> internal, Class<B> schema, String prefix) {
        Map<B, A> pairs = new EnumMap<>(schema);
        toSchema(internal, schema, prefix).forEach((constant, counterpart) -> pairs.put(counterpart, constant));
        return pairs;
    }

    /** Returns the mapped value of an enum constant, or throws if there is none. */
    public static <A extends Enum<A>, B> B of(Map<A, B> pairs, A constant) {
        B counterpart = pairs.get(constant);
        if (counterpart == null) {
            throw new IllegalArgumentException(constant + " (expected: one of " + pairs.keySet() + ')');
        }
        return counterpart;
    }
}
