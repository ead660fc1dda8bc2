package io.serviceregistry.node.protocol.rest;

import java.util.ArrayList;
import java.util.List;

/** A query parameter or header of the REST API that has no field in the protobuf schema. {@code type} is a JSON Schema type name. */
record RestOnlyParameter(String name, boolean inQuery, String type, String description) {
    static List<RestOnlyParameter> of(RestBinding binding) {
        List<RestOnlyParameter> extras = new ArrayList<>();
        if (LeaseStateParameter.appliesTo(binding)) {
            String description = "If true, includes `renewals` and `lease_remaining_millis`, which change with each"
                    + " renewal. The response then has no ETag.";
            extras.add(new RestOnlyParameter(LeaseStateParameter.PARAMETER, true, "boolean", description));
        }
        if (EntityTag.appliesTo(binding)) {
            extras.add(header(
                    "If-None-Match",
                    "ETags of earlier responses. If one still matches, the response is 304 without a body."));
        }
        if (WritePreconditions.supportsIfMatch(binding)) {
            extras.add(header(
                    "If-Match",
                    "The ETag of the instance as it was read. If the instance has changed since, the response"
                            + " is 412. Equivalent to `expected_revision`."));
        }
        if (WritePreconditions.supportsIfNoneMatch(binding)) {
            extras.add(header(
                    "If-None-Match",
                    "With `*`, the response is 412 if the instance exists. Equivalent to `if_absent`."));
        }
        if (binding.isLongPoll()) {
            extras.add(query(
                    RestWatchHandler.AFTER,
                    "The `revision` of the previous response, to get the changes since then. If absent, a"
                            + " full snapshot is returned immediately."));
            extras.add(query(
                    RestWatchHandler.CLUSTER_ID,
                    "The `cluster_id` of the previous response. "
                            + (binding.isFederated() ? "Required with `after`." : "Defaults to this node's.")
                            + " If it differs, a full snapshot is returned."));
            extras.add(query(
                    RestWatchHandler.FOUNDING_ID,
                    "The `founding_id` of the previous response. If it differs, a full snapshot is returned."));
            if (binding.isFederated()) {
                extras.add(
                        query(
                                RestWatchHandler.RESUME_TAG,
                                "The `resume_tag` of the previous response. If it is no longer valid, a full snapshot is returned."));
            }
            extras.add(query(
                    RestWatchHandler.WAIT,
                    "How long to wait for a change, such as `30s` (the default) or `500ms`. Values up to 60s"
                            + " are accepted, but the wait is capped at 45s."));
        } else if (binding.method().isServerStreaming()) {
            extras.add(header(
                    "Last-Event-ID",
                    "The id of the last event of an earlier stream. The new stream resumes after it."));
        }
        return extras;
    }

    private static RestOnlyParameter query(String name, String description) {
        return new RestOnlyParameter(name, true, "string", description);
    }

    private static RestOnlyParameter header(String name, String description) {
        return new RestOnlyParameter(name, false, "string", description);
    }
}
