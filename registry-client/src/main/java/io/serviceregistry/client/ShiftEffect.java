package io.serviceregistry.client;

import java.util.List;

/**
 * The effect of a {@link TrafficShift} on the state just before it.
 *
 * @param header the responding node and the revision of the response
 * @param override the resulting override, whose weight is 0 for the shares 0 and 100
 * @param registered the number of registered instances that are selected
 * @param resultingSharePercent their share of the calls after all warm-ups
 * @param service the healthy instances of the whole service
 * @param warnings sentences that say why the requested share or weight is not reached
 */
public record ShiftEffect(
        AnswerHeader header,
        WeightOverride override,
        int registered,
        double resultingSharePercent,
        ServiceImpact service,
        List<String> warnings) {
    public ShiftEffect {
        warnings = List.copyOf(warnings);
    }
}
