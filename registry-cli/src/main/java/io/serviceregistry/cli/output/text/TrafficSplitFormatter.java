package io.serviceregistry.cli.output.text;

import static io.serviceregistry.cli.output.text.StatusOverrideFormatter.percent;

import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.client.TrafficPreview;
import io.serviceregistry.client.TrafficSplit;
import java.util.ArrayList;
import java.util.List;

/** Formats where the calls go before and after an override. */
public final class TrafficSplitFormatter {
    private TrafficSplitFormatter() {}

    /** Returns a table with a row for each group, or no lines if there is none. */
    public static List<String> lines(TrafficPreview<?> preview) {
        if (preview.splits().isEmpty()) {
            return List.of();
        }
        TextTable table = new TextTable("SERVICE", "GROUP", "CALLS BEFORE", "CALLS AFTER", "TARGET");
        for (TrafficSplit split : preview.splits()) {
            for (TrafficSplit.Group group : split.groups()) {
                table.row(
                        name(split),
                        name(group),
                        percent(group.beforePercent()),
                        percent(group.afterPercent()),
                        target(group));
            }
        }
        List<String> lines = new ArrayList<>(table.lines(ColorMode.PLAIN));
        if (preview.omittedSplits() > 0) {
            lines.add("Services not shown: " + preview.omittedSplits());
        }
        return lines;
    }

    /** Returns a sentence for each group that would far exceed its target. The caller must escape them for a terminal. */
    public static List<String> warnings(TrafficPreview<?> preview) {
        return preview.splits().stream()
                .flatMap(split -> split.groups().stream()
                        .filter(TrafficSplit.Group::exceedsTarget)
                        .map(group -> "This leaves " + name(group) + " of " + name(split) + " with "
                                + percent(group.afterPercent()) + " of the calls, far above its target of "
                                + target(group) + '.'))
                .toList();
    }

    private static String name(TrafficSplit split) {
        return split.namespace() + '/' + split.service();
    }

    private static String name(TrafficSplit.Group group) {
        if (!group.instanceId().isEmpty()) {
            return "instance " + group.instanceId();
        }
        return group.selector().isEmpty() ? "other instances" : group.selector();
    }

    private static String target(TrafficSplit.Group group) {
        return group.targetPercent().isPresent() ? percent(group.targetPercent().getAsDouble()) : "-";
    }
}
