package io.serviceregistry.node.eureka;

import io.serviceregistry.node.core.model.EffectiveStatus;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.service.InvalidFieldException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The instance statuses that Eureka clients support; any other value makes Spring discard a whole fetch. Declared in alphabetical order,
 * which {@code apps__hashcode} requires.
 */
enum EurekaStatus {
    DOWN(Status.DOWN),
    OUT_OF_SERVICE(Status.OUT_OF_SERVICE),
    STARTING(Status.STARTING),
    /** As an overridden status, means that there is no override. */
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

    /** Parses a required status field, or throws {@link InvalidFieldException}. */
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

    /**
     * Returns true for UP and OUT_OF_SERVICE, the statuses that an override replaces. Any other status that an instance reports takes
     * precedence over an override.
     */
    boolean isRunning() {
        return this == UP || this == OUT_OF_SERVICE;
    }
}
