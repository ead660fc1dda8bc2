package io.serviceregistry.node.api.search;

import io.serviceregistry.node.api.incident.HistoryIndex;
import io.serviceregistry.node.api.incident.LostInstance;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The outages, losses and latest removals of one revision, by service. It is the same for all callers, so their queries can share it.
 * It is never modified.
 */
public record OutageIndex(
        long revision,
        long wallMillis,
        Map<ServiceKey, UnavailableService.Cause> causes,
        Map<ServiceKey, List<LostInstance>> lost,
        HistoryIndex history) {
    /** Losses age out without a new revision. */
    private static final long MAX_AGE_MILLIS = 10_000;

    /** Builds the index from a view and its unavailable services. Must not run on an event loop. */
    public static OutageIndex of(CatalogView view, List<UnavailableService> unavailable, long wallMillis) {
        return new OutageIndex(
                view.image().revision(),
                wallMillis,
                unavailable.stream().collect(Collectors.toMap(UnavailableService::key, UnavailableService::cause)),
                LostInstance.listIn(view, wallMillis).stream()
                        .collect(Collectors.groupingBy(each -> each.key().service())),
                HistoryIndex.of(view));
    }

    @Nullable
    ChangeHistoryRecord lastRemoval(ServiceKey service) {
        HistoryIndex.Changes changes = history.services().get(service);
        return changes == null ? null : changes.lastRemoval();
    }

    public boolean isValidFor(CatalogView view, long nowWallMillis) {
        return view.image().revision() == revision && Math.abs(nowWallMillis - wallMillis) < MAX_AGE_MILLIS;
    }
}
