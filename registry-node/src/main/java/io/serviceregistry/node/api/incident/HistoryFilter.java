package io.serviceregistry.node.api.incident;

import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;

/**
 * The validated filters of a search in the change history.
 *
 * @param instanceId empty for all instances
 * @param minMillis the earliest wall-clock time, inclusive
 * @param maxMillis the latest wall-clock time, inclusive; 0 for no limit
 */
public record HistoryFilter(IncidentScope scope, String instanceId, long minMillis, long maxMillis) {
    public HistoryFilter {
        if (!instanceId.isEmpty()) {
            FieldValidator.visible("instance_id", instanceId, InstanceValidator.MAX_NAME_BYTES);
        }
        FieldValidator.number("min_at_unix_millis", minMillis, 0, Long.MAX_VALUE);
        if (maxMillis != 0) {
            FieldValidator.number("max_at_unix_millis", maxMillis, minMillis, Long.MAX_VALUE);
        }
    }

    public boolean matches(ChangeHistoryRecord change) {
        return scope.matches(change)
                && (instanceId.isEmpty() || instanceId.equals(change.key().instanceId()))
                && change.wallMillis() >= minMillis
                && (maxMillis == 0 || change.wallMillis() <= maxMillis);
    }
}
