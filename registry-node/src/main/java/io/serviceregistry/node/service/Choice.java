package io.serviceregistry.node.service;

import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.view.Selector;
import io.serviceregistry.node.service.Discovery.Filter;
import io.serviceregistry.node.service.ServiceQuery.PreferredZone;

/**
 * Validated criteria for selecting instances of a service, with defaults applied. Equal criteria select the same instances.
 *
 * @param preferredZone empty for no preference, in which case {@code minInZone} is 1 and ignored
 */
public record Choice(Filter filter, Selector selector, String preferredZone, int minInZone) {
    /** Upper bound on instance counts in a query. Equals the default limit of instances per service. */
    static final int MAX_INSTANCES = 100_000;

    private static final int DEFAULT_MIN_IN_ZONE = 1;

    /** Returns criteria without a zone preference. */
    static Choice of(Filter filter, Selector selector) {
        return new Choice(filter, selector, "", DEFAULT_MIN_IN_ZONE);
    }

    /** Returns the criteria of a query, or throws {@link InvalidFieldException} if the query is invalid. */
    static Choice read(ServiceQuery query) {
        Selector selector = SelectorText.read("selector", query.selector());
        PreferredZone zone = query.zone();
        String name = FieldRules.optionalName("preferred_zone", zone.name(), InstanceRules.MAX_SHORT_NAME_BYTES);
        if (name.isEmpty() && zone.minInstances() != 0) {
            throw new InvalidFieldException(
                    "min_in_zone", Long.toString(zone.minInstances()), "absent unless preferred_zone is given");
        }
        int min = (int) FieldRules.number("min_in_zone", zone.minInstances(), 0, MAX_INSTANCES);
        return new Choice(query.filter(), selector, name, min == 0 ? DEFAULT_MIN_IN_ZONE : min);
    }

    boolean choosesAll() {
        return filter == Filter.ALL && selector.equals(Selector.ALL);
    }

    /** Returns true if an instance matches both the health filter and the selector. */
    boolean keeps(InstanceView instance) {
        return filter.keeps(instance) && selector.matches(instance.instance().spec());
    }

    boolean prefersAZone() {
        return !preferredZone.isEmpty();
    }

    boolean prefers(InstanceView instance) {
        return instance.instance().spec().zone().equals(preferredZone);
    }
}
