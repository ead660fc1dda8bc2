package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import org.jspecify.annotations.Nullable;

/**
 * The effects of weight overrides and warm-up on an instance. Most instances share {@link #NONE}.
 *
 * @param declaredWeight the registrant's weight while an override replaces it in the spec, or null if no override applies
 * @param warmupMillis the duration of the latest warm-up, or 0 if there is none
 * @param withoutShare true if the shares of the service leave the instance no calls. It is then drained and keeps its weight, because no protocol
 *     has the weight 0
 */
public record WeightState(
        @Nullable Integer declaredWeight, long warmupStartedAtMillis, long warmupMillis, boolean withoutShare)
        implements Fingerprint.Part {
    public static final WeightState NONE = new WeightState(null, 0, 0);

    public WeightState(@Nullable Integer declaredWeight, long warmupStartedAtMillis, long warmupMillis) {
        this(declaredWeight, warmupStartedAtMillis, warmupMillis, false);
    }

    /** Adds nothing for {@link #NONE}, so that the digests of lower feature levels stay the same. */
    @Override
    public void addTo(Fingerprint fingerprint) {
        if (declaredWeight != null) {
            fingerprint.add(-1).add(declaredWeight.longValue());
        }
        if (warmupStartedAtMillis != 0 || warmupMillis != 0) {
            fingerprint.add(-2).add(warmupStartedAtMillis).add(warmupMillis);
        }
        if (withoutShare) {
            fingerprint.add(-3);
        }
    }
}
