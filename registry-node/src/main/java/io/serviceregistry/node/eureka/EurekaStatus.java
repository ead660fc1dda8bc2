package io.serviceregistry.node.eureka;

import io.serviceregistry.node.core.model.EffectiveStatus;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.service.InvalidFieldException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The statuses that clients know; any other costs Spring a whole fetch. In alphabetical order, which is that of the hash. */
enum EurekaStatus {
    DOWN(Status.DOWN),
    OUT_OF_SERVICE(Status.OUT_OF_SERVICE),
    STARTING(Status.STARTING),
    /** As an override: none. */
    UNKNOWN(Status.DOWN),
    UP(Status.UP);

    private final Status reported;

    EurekaStatus(Status reported) {
        this.reported = reported;
    }

    static Optional<EurekaStatus> find(String text) {
        return Stream.of(values())
                .filter(status -> status.name().equalsIgnoreCase(text.strip()))
                .findAny();
    }

    /** Of a field that must name one. */
    static EurekaStatus read(String field, String text) {
        return find(text).orElseThrow(() -> new InvalidFieldException(field, text, "one of " + List.of(values())));
    }

    static EurekaStatus of(EffectiveStatus status) {
        return switch (status) {
            case UP, WARN -> UP;
            case STARTING -> STARTING;
            case DRAINING, OUT_OF_SERVICE -> OUT_OF_SERVICE;
            case DOWN, LAPSED -> DOWN;
        };
    }

    Status reported() {
        return reported;
    }

    /** True for the two between which an override chooses; an instance that reports another one is believed. */
    boolean isRunning() {
        return this == UP || this == OUT_OF_SERVICE;
    }
}
