package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.output.HealthyCounts;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.WatchedInstances;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Formats the output of {@code watch} as one JSON object per line: {@code {"synced": ...}}, then {@code {"event": ...}}. */
public final class WatchEventJson {
    private WatchEventJson() {}

    /** Returns the {@code synced} object, which contains all watched instances. */
    public static ObjectNode synced(WatchedInstances watched) {
        ObjectNode line = WriteResultJson.empty();
        ObjectNode synced = line.putObject("synced");
        synced.put("revision", watched.revision());
        synced.put(
                "healthy",
                watched.instances().values().stream().filter(Instance::healthy).count());
        ArrayNode instances = synced.putArray("instances");
        watched.all().forEach(instance -> instances.add(InstanceJson.of(instance)));
        return line;
    }

    /** Returns the {@code synced} object of a watch that named a cluster or requested failover. */
    public static ObjectNode syncedInCluster(
            WatchedInstances watched, String cluster, Optional<Duration> age, boolean stale) {
        ObjectNode line = synced(watched);
        putOrigin(line.withObjectProperty("synced"), cluster, age, stale);
        return line;
    }

    /** Returns the {@code mirror} object, which reports that the watched mirror has become stale or fresh. */
    public static ObjectNode mirror(String cluster, Optional<Duration> age, boolean stale) {
        ObjectNode line = WriteResultJson.empty();
        putOrigin(line.putObject("mirror"), cluster, age, stale);
        return line;
    }

    private static void putOrigin(ObjectNode json, String cluster, Optional<Duration> age, boolean stale) {
        json.put("cluster", cluster)
                .put("age_millis", age.map(Duration::toMillis).orElse(null))
                .put("stale", stale);
    }

    /** Returns one {@code event} object per change. {@code current} has the instances after all of them. */
    public static List<ObjectNode> changes(InstanceChanges changes, WatchedInstances current) {
        HealthyCounts healthy = new HealthyCounts(current);
        List<ObjectNode> lines = new ArrayList<>();
        for (InstanceEvent event : changes.events()) {
            ObjectNode line = WriteResultJson.empty();
            ObjectNode json = line.putObject("event");
            json.put("kind", event.kind().name());
            json.put("revision", event.revision());
            json.put("namespace", event.key().namespace());
            json.put("service", event.key().service());
            json.put("instance_id", event.key().instanceId());
            json.put("reason", event.reason().name());
            json.put("previous_status", Objects.toString(event.previousStatus(), null));
            json.put("from_revision", changes.fromRevision());
            json.put("to_revision", changes.toRevision());
            json.put("coalesced", changes.coalesced());
            json.put("healthy", healthy.ofServiceOf(event.key()));
            Instance instance = event.instance();
            json.set("instance", instance == null ? null : InstanceJson.of(instance));
            lines.add(line);
        }
        return lines;
    }
}
