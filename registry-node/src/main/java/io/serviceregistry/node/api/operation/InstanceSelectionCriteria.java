package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.DiscoveryOperations.HealthFilter;
import io.serviceregistry.node.api.operation.DiscoveryQuery.PreferredZone;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.SelectorParser;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.view.InstanceSelector;

/**
 * Validated criteria for selecting instances of a service, with defaults applied. Equal criteria select the same instances.
 *
 * @param preferredZone empty for no preference, in which case {@code minInZone} is 1 and ignored
 */
public record InstanceSelectionCriteria(
        HealthFilter filter, InstanceSelector selector, String preferredZone, int minInZone) {
    /** Upper bound on instance counts in a query. Equals the default limit of instances per service. */
    public static final int MAX_INSTANCES = 100_000;

    private static final int DEFAULT_MIN_IN_ZONE = 1;

    /** Returns criteria without a zone preference. */
    static InstanceSelectionCriteria of(HealthFilter filter, InstanceSelector selector) {
        return new InstanceSelectionCriteria(filter, selector, "", DEFAULT_MIN_IN_ZONE);
    }

    /** Returns the criteria of a query, or throws {@link FieldValidationException} if the query is invalid. */
    public static InstanceSelectionCriteria from(DiscoveryQuery query) {
        InstanceSelector selector = SelectorParser.parse("selector", query.selector());
        PreferredZone zone = query.zone();
        String name =
                FieldValidator.optionalName("preferred_zone", zone.name(), InstanceValidator.MAX_SHORT_NAME_BYTES);
        if (name.isEmpty() && zone.minInstances() != 0) {
            throw new FieldValidationException(
                    "min_in_zone", Long.toString(zone.minInstances()), "absent unless preferred_zone is given");
        }
        int min = (int) FieldValidator.number("min_in_zone", zone.minInstances(), 0, MAX_INSTANCES);
        return new InstanceSelectionCriteria(query.filter(), selector, name, min == 0 ? DEFAULT_MIN_IN_ZONE : min);
    }

    /** Returns true if an instance matches both the health filter and the selector. */
    public boolean accepts(InstanceView instance) {
        return filter.includes(instance) && selector.matches(instance.instance().spec());
    }

    boolean hasPreferredZone() {
        return !preferredZone.isEmpty();
    }

    boolean isInPreferredZone(InstanceView instance) {
        return instance.instance().spec().zone().equals(preferredZone);
    }
}
