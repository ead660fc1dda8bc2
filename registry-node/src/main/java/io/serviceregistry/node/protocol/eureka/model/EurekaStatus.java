package io.serviceregistry.node.protocol.eureka.model;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The instance statuses that Eureka clients support; any other value makes Spring discard a whole fetch. Declared in alphabetical order,
 * which {@code apps__hashcode} requires.
 */
public enum EurekaStatus {
    DOWN(DeclaredInstanceStatus.DOWN),
    OUT_OF_SERVICE(DeclaredInstanceStatus.OUT_OF_SERVICE),
    STARTING(DeclaredInstanceStatus.STARTING),
    /** As an overridden status, means that there is no override. */
    UNKNOWN(DeclaredInstanceStatus.DOWN),
    UP(DeclaredInstanceStatus.UP);

    private final DeclaredInstanceStatus registryStatus;

    EurekaStatus(DeclaredInstanceStatus registryStatus) {
        this.registryStatus = registryStatus;
    }

    static Optional<EurekaStatus> find(String text) {
        return Stream.of(values())
                .filter(status -> status.name().equalsIgnoreCase(text.strip()))
                .findAny();
    }

    /** Parses a required status field, or throws {@link FieldValidationException}. */
    public static EurekaStatus read(String field, String text) {
        return find(text).orElseThrow(() -> new FieldValidationException(field, text, "one of " + List.of(values())));
    }

    static EurekaStatus of(EffectiveStatus status) {
        return switch (status) {
            case UP, WARN -> UP;
            case STARTING -> STARTING;
            case DRAINING, OUT_OF_SERVICE -> OUT_OF_SERVICE;
            case DOWN, LAPSED -> DOWN;
        };
    }

    public DeclaredInstanceStatus registryStatus() {
        return registryStatus;
    }

    /**
     * Returns true for UP and OUT_OF_SERVICE, the statuses that an override replaces. Any other status that an instance reports takes
     * precedence over an override.
     */
    public boolean isRunning() {
        return this == UP || this == OUT_OF_SERVICE;
    }
}
