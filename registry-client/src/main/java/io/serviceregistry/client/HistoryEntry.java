package io.serviceregistry.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One change to an instance in the history of its service.
 *
 * @param revision the revision of the change
 * @param at the time of the change by the leader's clock, or null if unknown
 * @param instanceId the id of the changed instance
 * @param reason the cause of the change
 * @param caller the principal names of the caller, {@code anonymous}, or empty if the registry itself made the change
 * @param address the network address of the caller
 * @param detail a human-readable description of the change
 */
public record HistoryEntry(
        long revision,
        @Nullable Instant at,
        String instanceId,
        ChangeReason reason,
        String caller,
        String address,
        String detail) {
    private static final RecordAttachments<String> USERS = new RecordAttachments<>();

    /** Returns the verified user of the caller's JWT, such as {@code jwt:alice}, or an empty string. {@code equals} ignores it. */
    public String user() {
        return USERS.getOrDefault(this, "");
    }

    /** Returns a copy with the given {@link #user}. */
    public HistoryEntry withUser(String name) {
        return USERS.with(new HistoryEntry(revision, at, instanceId, reason, caller, address, detail), name, "");
    }
}
