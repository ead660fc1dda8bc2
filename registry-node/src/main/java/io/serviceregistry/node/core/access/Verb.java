package io.serviceregistry.node.core.access;

import java.util.Optional;
import java.util.stream.Stream;

/** What a rule allows; none includes another. The numbers are those of the schemas. */
public enum Verb {
    DISCOVER(1),
    REGISTER(2),
    OPERATE(3),
    ADMIN(4);

    private final int number;

    Verb(int number) {
        this.number = number;
    }

    /** The number in schemas. */
    public int number() {
        return number;
    }

    /** The verb of a number in a schema. */
    public static Optional<Verb> find(int number) {
        return Stream.of(values()).filter(verb -> verb.number == number).findAny();
    }
}
