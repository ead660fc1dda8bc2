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
            extras.add(
                    new Extra(
                            LeaseState.PARAMETER,
                            true,
                            "boolean",
                            "True: with what changes at each renewal, `renewals` and `lease_remaining_millis`; and without an entity tag."));
        }
        if (EntityTag.concerns(binding)) {
            extras.add(new Extra(
                    "If-None-Match",
                    false,
                    "string",
                    "Entity tags of former answers: when the answer would be one of them, it is 304 without a body."));
        }
        if (WriteCondition.takesIfMatch(binding)) {
            extras.add(
                    new Extra(
                            "If-Match",
                            false,
                            "string",
                            "The entity tag of the instance as it was read: when it has changed since, the answer is 412. The same as `expected_revision`."));
        }
        if (WriteCondition.takesIfNoneMatch(binding)) {
            extras.add(new Extra(
                    "If-None-Match",
                    false,
                    "string",
                    "`*`: when the instance is there, the answer is 412. The same as `if_absent`."));
        }
        if (binding.polls()) {
            extras.add(new Extra(
                    WatchPoll.AFTER,
                    true,
                    "string",
                    "The `revision` of the answer before: what changed since. Absent: all that matches, at once."));
            extras.add(
                    new Extra(
                            WatchPoll.CLUSTER_ID,
                            true,
                            "string",
                            "The `cluster_id` of the answer before. Absent: that of this node. Of another cluster: all that matches."));
            extras.add(new Extra(
                    WatchPoll.FOUNDING_ID,
                    true,
                    "string",
                    "The `founding_id` of the previous response. If the cluster has another one: all that matches."));
            extras.add(
                    new Extra(
                            WatchPoll.WAIT,
                            true,
                            "string",
                            "How long to wait for a change, such as `30s` or `500ms`, at most 60s, of which no more than 45s are waited. Absent: 30s."));
        } else if (binding.method().isServerStreaming()) {
            extras.add(new Extra(
                    "Last-Event-ID",
                    false,
                    "string",
                    "The id of the last event of an earlier stream: this one goes on after it."));
        }
        return extras;
    }
}
