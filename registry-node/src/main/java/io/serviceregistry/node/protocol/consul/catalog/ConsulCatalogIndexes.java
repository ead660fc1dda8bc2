package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.protocol.common.WeightUnit;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import java.util.Locale;
import java.util.Set;

/**
 * Immutable secondary indexes for the names by which Consul clients address instances, none of which is the registry's instance key.
 *
 * @param byId instances by {@linkplain #nodeScopedKey node and} service id
 * @param byCheck instances by node and check id
 * @param byLowerCaseName service names by their lower-case form
 * @param tags tags by service
 * @param weightMisfits the {@link WeightUnit#misfits} other than 0, by service
 * @param withTimers the instances with a check that {@link TtlCheckTimers} expire, by the name of its {@link TtlCheckTimers.Group}
 */
public record ConsulCatalogIndexes(
        CountingMultimap<InstanceKey> byNode,
        CountingMultimap<InstanceKey> byId,
        CountingMultimap<InstanceKey> byCheck,
        CountingMultimap<String> byLowerCaseName,
        CountingMultimap<String> tags,
        CountingMultimap<Integer> weightMisfits,
        CountingMultimap<InstanceKey> withTimers) {
    static final ConsulCatalogIndexes EMPTY = new ConsulCatalogIndexes(
            new CountingMultimap<>(),
            new CountingMultimap<>(),
            new CountingMultimap<>(),
            new CountingMultimap<>(),
            new CountingMultimap<>(),
            new CountingMultimap<>(),
            new CountingMultimap<>());

    /** Returns the key of an id on a node. The key for an empty node name is a prefix of those for all nodes. */
    static String nodeScopedKey(String node, String id) {
        return id.length() + ":" + id + node;
    }

    Set<InstanceKey> instancesWithTimers(TtlCheckTimers.Group group) {
        return withTimers.get(group.name());
    }

    boolean hasService(String service) {
        return byLowerCaseName.get(service.toLowerCase(Locale.ROOT)).contains(service);
    }

    /** Returns a copy with the instance added if {@code delta} is 1, or removed if it is -1. */
    ConsulCatalogIndexes add(ConsulInstance listing, int delta) {
        CountingMultimap<InstanceKey> checks = byCheck;
        CountingMultimap<InstanceKey> timed = withTimers;
        for (ConsulInstanceData.CheckLabel label : listing.document().checks()) {
            checks = checks.add(nodeScopedKey(listing.node(), label.id()), listing.key(), delta);
            if (label.hasTimer()) {
                timed = timed.add(TtlCheckTimers.Group.of(label).name(), listing.key(), delta);
            }
        }
        if (listing.isNodeRecord()) {
            return new ConsulCatalogIndexes(byNode, byId, checks, byLowerCaseName, tags, weightMisfits, timed);
        }
        CountingMultimap<String> tagged = tags;
        for (String tag : listing.tags()) {
            tagged = tagged.add(listing.name(), tag, delta);
        }
        int misfits = WeightUnit.misfits(listing.spec().weight());
        return new ConsulCatalogIndexes(
                byNode.add(listing.node(), listing.key(), delta),
                byId.add(nodeScopedKey(listing.node(), listing.id()), listing.key(), delta),
                checks,
                byLowerCaseName.add(listing.name().toLowerCase(Locale.ROOT), listing.name(), delta),
                tagged,
                misfits != 0 ? weightMisfits.add(listing.name(), misfits, delta) : weightMisfits,
                timed);
    }
}
