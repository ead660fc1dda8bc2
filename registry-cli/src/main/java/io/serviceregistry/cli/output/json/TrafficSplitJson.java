package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.client.TrafficPreview;
import io.serviceregistry.client.TrafficSplit;

/** Converts the shares of a preview to JSON. */
public final class TrafficSplitJson {
    private TrafficSplitJson() {}

    /** Returns the fields that a command adds to its output. */
    public static ObjectNode of(TrafficPreview<?> preview) {
        ObjectNode json = WriteResultJson.empty();
        ArrayNode splits = json.putArray("traffic_splits");
        for (TrafficSplit split : preview.splits()) {
            ArrayNode groups = splits.addObject()
                    .put("namespace", split.namespace())
                    .put("service", split.service())
                    .putArray("groups");
            split.groups().forEach(group -> groups.add(of(group)));
        }
        return json.put("omitted_traffic_splits", preview.omittedSplits());
    }

    private static ObjectNode of(TrafficSplit.Group group) {
        return WriteResultJson.empty()
                .put("instance_id", group.instanceId())
                .put("selector", group.selector())
                .put("before_percent", group.beforePercent())
                .put("after_percent", group.afterPercent())
                .put(
                        "target_percent",
                        group.targetPercent().isPresent()
                                ? group.targetPercent().getAsDouble()
                                : null)
                .put("exceeds_target", group.exceedsTarget());
    }
}
