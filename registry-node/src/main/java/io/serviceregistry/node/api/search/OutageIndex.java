package io.serviceregistry.node.api.search;

import io.serviceregistry.node.api.incident.LostInstance;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The outages, losses and latest removals of one revision, by service. Building it reads the whole change history, but it is the same for all
 * callers, so their queries can share it. It is never modified.
 */
public record OutageIndex(
        long revision,
        long wallMillis,
        Map<ServiceKey, UnavailableService.Cause> causes,
        Map<ServiceKey, List<LostInstance>> lost,
        Map<ServiceKey, ChangeHistoryRecord> lastRemovals) {
    /** Losses age out without a new revision. */
    private static final long MAX_AGE_MILLIS = 10_000;

    /** Builds the index from a view and its unavailable services. Must not run on an event loop. */
    public static OutageIndex of(CatalogView view, List<UnavailableService> unavailable, long wallMillis) {
        Map<ServiceKey, ChangeHistoryRecord> lastRemovals = new HashMap<>();
        for (ChangeHistoryRecord change : view.image().history().values()) {
            if (change.reason() == ChangeReason.EXPIRED || change.reason() == ChangeReason.DEREGISTERED) {
                lastRemovals.put(change.key().service(), change);
            }
        }
        return new OutageIndex(
                view.image().revision(),
                wallMillis,
                unavailable.stream().collect(Collectors.toMap(UnavailableService::key, UnavailableService::cause)),
                LostInstance.listIn(view, wallMillis).stream()
                        .collect(Collectors.groupingBy(each -> each.key().service())),
                lastRemovals);
    }

    public boolean isValidFor(CatalogView view, long nowWallMillis) {
        return view.image().revision() == revision && Math.abs(nowWallMillis - wallMillis) < MAX_AGE_MILLIS;
    }
}
