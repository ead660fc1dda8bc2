package io.serviceregistry.node.fault;

import java.util.Objects;
import java.util.stream.Stream;

/** Walks the chain of causes of an exception. */
public final class Causes {
    private Causes() {}

    /** Returns the exception itself, followed by its causes. */
    public static Stream<Throwable> of(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }

    /** Returns the innermost cause, or the exception itself if it has none. */
    public static Throwable root(Throwable failure) {
        return of(failure).reduce(failure, (outer, inner) -> inner);
    }
}
