package io.serviceregistry.node.http.rest;

import java.util.ArrayList;
import java.util.List;

/**
 * A query parameter or header of the REST API that has no field in the protobuf schema.
 *
 * @param type the JSON Schema type name
 */
record Extra(String name, boolean inQuery, String type, String description) {
    /** Returns the HTTP-only parameters of a binding. */
    static List<Extra> of(Binding binding) {
        List<Extra> extras = new ArrayList<>();
        if (LeaseState.concerns(binding)) {
            extras.add(new Extra(
                    LeaseState.PARAMETER,
                    true,
                    "boolean",
                    "If true, includes `renewals` and `lease_remaining_millis`, which change with each"
                            + " renewal. The response then has no ETag."));
        }
        if (EntityTag.concerns(binding)) {
            extras.add(new Extra(
                    "If-None-Match",
                    false,
                    "string",
                    "ETags of earlier responses. If one still matches, the response is 304 without a body."));
        }
        if (WriteCondition.takesIfMatch(binding)) {
            extras.add(new Extra(
                    "If-Match",
                    false,
                    "string",
                    "The ETag of the instance as it was read. If the instance has changed since, the response"
                            + " is 412. Equivalent to `expected_revision`."));
        }
        if (WriteCondition.takesIfNoneMatch(binding)) {
            extras.add(new Extra(
                    "If-None-Match",
                    false,
                    "string",
                    "With `*`, the response is 412 if the instance exists. Equivalent to `if_absent`."));
        }
        if (binding.polls()) {
            extras.add(new Extra(
                    WatchPoll.AFTER,
                    true,
                    "string",
                    "The `revision` of the previous response, to get the changes since then. If absent, a"
                            + " full snapshot is returned immediately."));
            extras.add(new Extra(
                    WatchPoll.CLUSTER_ID,
                    true,
                    "string",
                    "The `cluster_id` of the previous response. Defaults to this node's. If it differs, a"
                            + " full snapshot is returned."));
            extras.add(new Extra(
                    WatchPoll.FOUNDING_ID,
                    true,
                    "string",
                    "The `founding_id` of the previous response. If it differs, a full snapshot is returned."));
            extras.add(new Extra(
                    WatchPoll.WAIT,
                    true,
                    "string",
                    "How long to wait for a change, such as `30s` (the default) or `500ms`. Values up to 60s"
                            + " are accepted, but the wait is capped at 45s."));
        } else if (binding.method().isServerStreaming()) {
            extras.add(new Extra(
                    "Last-Event-ID",
                    false,
                    "string",
                    "The id of the last event of an earlier stream. The new stream resumes after it."));
        }
        return extras;
    }
}
