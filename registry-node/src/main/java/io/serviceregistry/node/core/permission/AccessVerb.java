package io.serviceregistry.node.core.permission;

import io.serviceregistry.node.core.common.FeatureLevel;
import java.util.Optional;
import java.util.stream.Stream;

/** A kind of operation that an access rule allows. No verb implies another. */
public enum AccessVerb {
    DISCOVER(1),
    REGISTER(2),
    OPERATE(3),
    ADMIN(4),
    LOCK(5),
    KV_READ(6),
    KV_WRITE(7),
    INSPECT(8),
    BACKUP(9);

    private final int number;

    AccessVerb(int number) {
        this.number = number;
    }

    /** Returns the verb's number in the protobuf schemas. */
    public int number() {
        return number;
    }

    /** Returns the feature level from which a grant may contain this verb. */
    public int requiredLevel() {
        return switch (this) {
            case DISCOVER, REGISTER, OPERATE, ADMIN -> FeatureLevel.ACCESS_CONTROL;
            case LOCK -> FeatureLevel.LOCKS;
            case KV_READ, KV_WRITE -> FeatureLevel.KEY_VALUE;
            case INSPECT -> FeatureLevel.INSPECT_VERB;
            case BACKUP -> FeatureLevel.DELEGATED_ADMIN;
        };
    }

    /** Returns true if rules with this verb match the names of locks or keys instead of services. */
    public boolean appliesToLocksOrKeys() {
        return this == LOCK || this == KV_READ || this == KV_WRITE;
    }

    /** Returns the verb with the given protobuf number, or empty if there is none. */
    public static Optional<AccessVerb> find(int number) {
        return Stream.of(values()).filter(verb -> verb.number == number).findAny();
    }
}
