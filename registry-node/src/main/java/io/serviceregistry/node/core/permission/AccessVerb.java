package io.serviceregistry.node.core.permission;

import java.util.Optional;
import java.util.stream.Stream;

/** A kind of operation that an access rule allows. No verb implies another. */
public enum AccessVerb {
    DISCOVER(1),
    REGISTER(2),
    OPERATE(3),
    ADMIN(4);

    private final int number;

    AccessVerb(int number) {
        this.number = number;
    }

    /** Returns the verb's number in the protobuf schemas. */
    public int number() {
        return number;
    }

    /** Returns the verb with the given protobuf number, or empty if there is none. */
    public static Optional<AccessVerb> find(int number) {
        return Stream.of(values()).filter(verb -> verb.number == number).findAny();
    }
}
