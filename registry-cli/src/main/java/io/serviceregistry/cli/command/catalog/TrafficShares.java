package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.Warmup;
import io.serviceregistry.client.balance.PanicRule;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The shares of the calls that the instances of a service get from a default balancer without a zone preference. */
final class TrafficShares {
    private static final int MAX_WEIGHT = 1_000_000;

    /** The largest relative error that rounding to a whole weight may cause in a requested share. */
    private static final double MAX_ERROR = 0.2;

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

    /** Returns the weight at which the selected instances, or one future instance, together get the given share after all warm-ups. */
    int weightFor(double percent, Set<InstanceKey> selected) {

        long others = instances.stream()
                .filter(each -> weights.containsKey(each.key()) && !selected.contains(each.key()))
                .mapToLong(each -> each.spec().weight())
                .sum();
        if (others == 0) {
            throw new IllegalArgumentException("--share needs a healthy instance outside the selection; use --weight");
        }
        long count = Math.max(
                1,
                instances.stream()
                        .filter(each -> selected.contains(each.key())
                                && (weights.containsKey(each.key()) || each.status() == EffectiveStatus.STARTING))
                        .count());
        long weight = Math.max(1, Math.min(MAX_WEIGHT, Math.round(others * percent / (100 - percent) / count)));
        double nearest = 100.0 * weight * count / (weight * count + others);
        if (Math.abs(nearest - percent) > MAX_ERROR * percent) {
            throw new IllegalArgumentException("the nearest possible share is " + format(nearest)
                    + "; change the weights of the other instances first, with 'weight set --all'");
        }
        return (int) weight;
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
