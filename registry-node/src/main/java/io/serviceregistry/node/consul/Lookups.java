package io.serviceregistry.node.consul;

import io.serviceregistry.node.core.model.InstanceKey;
import java.util.Locale;
import java.util.Set;

/**
 * Immutable secondary indexes for the names by which Consul clients address instances, none of which is the registry's instance key.
 *
 * @param byId instances by {@linkplain #within node and} service id
 * @param byCheck instances by node and check id
 * @param spellings service names by their lower-case form
 * @param tags tags by service
 * @param fineWeights the weights that are not multiples of 100, by service
 * @param withTimers the instances with a check that {@link TtlTimers} expire, all under the empty key
 */
record Lookups(
        Bags<InstanceKey> byNode,
        Bags<InstanceKey> byId,
        Bags<InstanceKey> byCheck,
        Bags<String> spellings,
        Bags<String> tags,
        Bags<Integer> fineWeights,
        Bags<InstanceKey> withTimers) {
    static final Lookups EMPTY = new Lookups(
            new Bags<>(), new Bags<>(), new Bags<>(), new Bags<>(), new Bags<>(), new Bags<>(), new Bags<>());

    static String within(String node, String id) {
        return node.length() + ":" + node + id;
    }

    Set<InstanceKey> timed() {
        return withTimers.of("");
    }

    boolean has(String service) {
        return spellings.of(service.toLowerCase(Locale.ROOT)).contains(service);
    }

    /** Returns a copy with the instance added if {@code times} is 1, or removed if it is -1. */
    Lookups add(Listing listing, int times) {
        Bags<InstanceKey> checks = byCheck;
        for (Document.Label label : listing.document().checks()) {
            checks = checks.add(within(listing.node(), label.id()), listing.key(), times);
        }
        Bags<String> tagged = tags;
        for (String tag : listing.document().service().tags()) {
            tagged = tagged.add(listing.name(), tag, times);
        }
        int weight = listing.spec().weight();
        return new Lookups(
                byNode.add(listing.node(), listing.key(), times),
                byId.add(within(listing.node(), listing.id()), listing.key(), times),
                checks,
                spellings.add(listing.name().toLowerCase(Locale.ROOT), listing.name(), times),
                tagged,
                Weights.isFine(weight) ? fineWeights.add(listing.name(), weight, times) : fineWeights,
                listing.document().checks().stream().anyMatch(Document.Label::hasTimer)
                        ? withTimers.add("", listing.key(), times)
                        : withTimers);
    }
}
