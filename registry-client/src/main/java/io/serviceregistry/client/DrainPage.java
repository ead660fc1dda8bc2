package io.serviceregistry.client;

import java.util.List;

/**
 * One page of the status overrides of all kinds of scope. Different pages may reflect different revisions.
 *
 * @param header the responding node and the revision of the response
 * @param overrides the overrides, sorted by scope
 * @param nextPageToken the token that requests the next page, or empty on the last page
 */
public record DrainPage(AnswerHeader header, List<Entry> overrides, String nextPageToken) {
    /**
     * A stored status override.
     *
     * @param selection the instances that it applies to
     * @param status the imposed status
     * @param reason a human-readable reason
     * @param owner the person or team responsible for it
     * @param expiresAtMillis the registry time at which it expires, or 0 if it never does
     * @param exceptServices the services that it leaves alone, each as {@code NAMESPACE/NAME}
     */
    public record Entry(
            InstanceSelection selection,
            EffectiveStatus status,
            String reason,
            String owner,
            long expiresAtMillis,
            List<String> exceptServices) {
        private static final RecordAttachments<String> SET_BY = new RecordAttachments<>();

        public Entry {
            exceptServices = List.copyOf(exceptServices);
        }

        /** Returns the authenticated caller that set the override, or an empty string if none was recorded. {@code equals} ignores it. */
        public String setBy() {
            return SET_BY.getOrDefault(this, "");
        }

        /** Returns a copy with the given {@link #setBy}. */
        public Entry withSetBy(String name) {
            return SET_BY.with(new Entry(selection, status, reason, owner, expiresAtMillis, exceptServices), name, "");
        }
    }

    public DrainPage {
        overrides = List.copyOf(overrides);
    }
}
