package io.serviceregistry.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A change of an instance, and who made it.
 *
 * @param revision the revision of the change
 * @param at when, by the leader's clock; null when that is not known
 * @param instanceId the instance
 * @param reason why it changed
 * @param caller his names, or {@code anonymous}; empty when the registry did it
 * @param address where he called from
 * @param detail what changed, for people
 */
public record HistoryEntry(
        long revision,
        @Nullable Instant at,
        String instanceId,
        ChangeReason reason,
        String caller,
        String address,
        String detail) {}
