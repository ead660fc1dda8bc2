package io.serviceregistry.client;

import java.util.List;

/**
 * The effect that an override would have, and where the calls would go.
 *
 * @param <E> {@link DrainEffect} or {@link ShiftEffect}
 * @param effect the effect on the healthy instances
 * @param splits the first 100 affected services that have groups, starting with those in which a group would far exceed its target
 * @param omittedSplits the number of further such services
 */
public record TrafficPreview<E>(E effect, List<TrafficSplit> splits, int omittedSplits) {
    public TrafficPreview {
        splits = List.copyOf(splits);
    }
}
