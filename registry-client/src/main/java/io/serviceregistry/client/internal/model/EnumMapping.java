package io.serviceregistry.client.internal.model;

import java.util.EnumMap;
import java.util.Map;

/**
 * Maps the constants of a protobuf enum to those of a public enum by name, such as {@code NODE_ROLE_LEADER} to {@code LEADER}. Protobuf
 * constants without a counterpart, including those of newer schemas, map to the fallback.
 *
 * <p>Immutable.
 */
final class EnumMapping<W extends Enum<W>, P extends Enum<P>> {

    private final Map<W, P> toPublic;
    private final Map<P, W> toWire;
    private final P fallback;

    EnumMapping(Class<W> wire, P fallback) {
        // The first constant of every enum in the schema is PREFIX_UNSPECIFIED.
        String prefix = wire.getEnumConstants()[0].name().replace("UNSPECIFIED", "");
        Class<P> publicType = fallback.getDeclaringClass();
        this.toPublic = new EnumMap<>(wire);
        this.toWire = new EnumMap<>(publicType);
        this.fallback = fallback;
        for (W wireConstant : wire.getEnumConstants()) {
            for (P publicConstant : publicType.getEnumConstants()) {
                if (wireConstant.name().equals(prefix + publicConstant.name())) {
                    toPublic.put(wireConstant, publicConstant);
                    toWire.put(publicConstant, wireConstant);
                }
            }
        }
    }

    P toPublic(W wire) {
        return toPublic.getOrDefault(wire, fallback);
    }

    W toWire(P constant, W otherwise) {
        return toWire.getOrDefault(constant, otherwise);
    }

    W toWire(P constant) {
        W wire = toWire.get(constant);
        if (wire == null) {
            throw new IllegalArgumentException(constant.getDeclaringClass().getSimpleName() + ": " + constant
                    + " (expected: one that can be sent)");
        }
        return wire;
    }
}
