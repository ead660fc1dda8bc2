package io.serviceregistry.client.balance;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.Warmup;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The current step of a warm-up. A balancer tracks only the step that ends first, so a choice reads the clock once. */
record WarmupStep(Warmup warmup, int percent) {
    /** Returns the step that ends first, or null if no instance is warming up. */
    static @Nullable WarmupStep firstToEnd(List<Instance> instances) {
        WarmupStep first = null;
        long soonestMillis = Long.MAX_VALUE;
        for (Instance instance : instances) {
            Warmup warmup = instance.warmup();
            int percent = instance.warmupPercent();
            if (warmup != null && percent < Warmup.FULL_PERCENT) {
                long millis = warmup.untilNextStep().toMillis();
                if (millis < soonestMillis) {
                    soonestMillis = millis;
                    first = new WarmupStep(warmup, percent);
                }
            }
        }
        return first;
    }

    boolean hasEnded() {
        return warmup.percent() != percent;
    }
}
