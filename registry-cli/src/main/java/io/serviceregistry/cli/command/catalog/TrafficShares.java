package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.Warmup;
import io.serviceregistry.client.balance.PanicRule;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The shares of the calls that the instances of a service get from a default balancer without a zone preference. */
final class TrafficShares {
    private final List<Instance> instances;

    /** The current weight of each instance that gets calls, in hundredths. */
    private final Map<InstanceKey, Long> weights = new HashMap<>();

    private final long total;

    TrafficShares(List<Instance> instances) {
        this.instances = instances;
        for (Instance called : PanicRule.never().select(instances).instances()) {
            weights.put(called.key(), (long) called.spec().weight() * called.warmupPercent());
        }
        this.total = weights.values().stream().mapToLong(Long::longValue).sum();
    }

    TextTable table() {
        TextTable table = new TextTable("ID", "STATUS", "DECLARED", "OVERRIDE", "WARM-UP", "SHARE");
        for (Instance instance : instances) {
            int warmup = instance.warmupPercent();
            table.row(
                    instance.key().instanceId(),
                    instance.status().name(),
                    instance.declaredSpec().weight(),
                    instance.declaredWeight() == 0
                            ? "-"
                            : Integer.toString(instance.spec().weight()),
                    warmup == Warmup.FULL_PERCENT ? "-" : warmup + "%",
                    format(percentOf(instance)));
        }
        return table;
    }

    void addTo(ObjectNode json) {
        ArrayNode list = json.putArray("instances");
        for (Instance instance : instances) {
            list.addObject()
                    .put("instance_id", instance.key().instanceId())
                    .put("status", instance.status().name())
                    .put("weight", instance.spec().weight())
                    .put("declared_weight", instance.declaredWeight() == 0 ? null : instance.declaredWeight())
                    .put("warmup_percent", instance.warmupPercent())
                    .put("share_percent", percentOf(instance));
        }
    }

    private double percentOf(Instance instance) {
        return 100.0 * weights.getOrDefault(instance.key(), 0L) / Math.max(1, total);
    }

    private static String format(double percent) {
        return String.format(Locale.ROOT, "%.1f%%", percent);
    }
}
