package io.serviceregistry.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to set a status override for any selection of instances.
 *
 * @param selection the instances to override
 * @param status DRAINING, OUT_OF_SERVICE or DOWN
 * @param reason a human-readable reason, at most 255 bytes
 * @param owner the person or team responsible for the override, at most 128 bytes
 * @param expiresAfter the lifetime in registry time, at most 30 days, or zero for no expiry. Null means zero, except that the
 *     override of a host ends 4 hours after its last instance has left
 * @param exceptServices at most 100 services to leave alone, each as {@code NAME} or {@code NAMESPACE/NAME}
 * @param ifAvailable true to fail with {@link ErrorReason#LAST_HEALTHY_INSTANCE} instead of leaving a service without a healthy instance
 */
public record Drain(
        InstanceSelection selection,
        EffectiveStatus status,
        String reason,
        String owner,
        @Nullable Duration expiresAfter,
        List<String> exceptServices,
        boolean ifAvailable) {
    public Drain {
        exceptServices = List.copyOf(exceptServices);
        if (expiresAfter != null && !expiresAfter.isZero() && expiresAfter.toMillis() <= 0) {
            throw new IllegalArgumentException("expiresAfter: " + expiresAfter + " (expected: 0, or >= 1 ms)");
        }
    }

    /** Returns a request for the status DRAINING, on the condition that every service stays available. */
    public static Drain of(InstanceSelection selection) {
        return new Drain(selection, EffectiveStatus.DRAINING, "", "", null, List.of(), true);
    }

    /** Returns a copy with this status. */
    public Drain withStatus(EffectiveStatus status) {
        return new Drain(selection, status, reason, owner, expiresAfter, exceptServices, ifAvailable);
    }

    /** Returns a copy with this reason. */
    public Drain withReason(String reason) {
        return new Drain(selection, status, reason, owner, expiresAfter, exceptServices, ifAvailable);
    }

    /** Returns a copy with this owner. */
    public Drain withOwner(String owner) {
        return new Drain(selection, status, reason, owner, expiresAfter, exceptServices, ifAvailable);
    }

    /** Returns a copy with this lifetime. */
    public Drain withExpiresAfter(@Nullable Duration expiresAfter) {
        return new Drain(selection, status, reason, owner, expiresAfter, exceptServices, ifAvailable);
    }

    /** Returns a copy that leaves these services alone. */
    public Drain withExceptServices(List<String> exceptServices) {
        return new Drain(selection, status, reason, owner, expiresAfter, exceptServices, ifAvailable);
    }

    /** Returns a copy with or without the condition that no service loses its last healthy instance. */
    public Drain withIfAvailable(boolean ifAvailable) {
        return new Drain(selection, status, reason, owner, expiresAfter, exceptServices, ifAvailable);
    }
}
