package io.serviceregistry.cli.output.text;

import io.serviceregistry.client.TrafficExplanation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Formats the causes that keep calls from instances. {@code adapt} turns a command of the node into the one to print. */
public final class ExplanationFormatter {

    /** The JSON output has more. */
    private static final int MAX_LISTED = 5;

    private ExplanationFormatter() {}

    /** Returns the lines that follow the details of an instance, or none if it has no cause. */
    public static List<String> ofInstance(TrafficExplanation explanation, UnaryOperator<String> adapt) {
        return lines(explanation, "This instance gets ", false, adapt);
    }

    /** Returns the lines that follow a list of instances, or none if no instance has a cause. */
    public static List<String> ofService(TrafficExplanation explanation, UnaryOperator<String> adapt) {
        String subject = explanation.affectedInstances() + " of " + explanation.matching()
                + (explanation.matching() == 1 ? " instance" : " instances")
                + (explanation.affectedInstances() == 1 ? " gets " : " get ");
        return lines(explanation, subject, true, adapt);
    }

    private static List<String> lines(
            TrafficExplanation explanation, String subject, boolean withIds, UnaryOperator<String> adapt) {
        if (explanation.causes().isEmpty()) {
            return List.of();
        }
        boolean few = explanation.causes().stream().anyMatch(each -> each.kind() == TrafficExplanation.Kind.WEIGHT);
        List<String> lines = new ArrayList<>(List.of("", subject + (few ? "few or no calls." : "no calls.")));
        for (TrafficExplanation.Cause cause : explanation.causes()) {
            add(lines, cause.decidedInstances() > 0 ? "cause" : "also", cause.summary());
            add(lines, "  instances", withIds ? instances(cause) : "");
            add(lines, "  owner", cause.owner());
            add(lines, "  set by", cause.setBy());
            add(lines, cause.kind() == TrafficExplanation.Kind.CHECK ? "  output" : "  reason", cause.reason());
            if (cause.expiresAtMillis() != 0) {
                add(
                        lines,
                        "  ends",
                        StatusOverrideFormatter.expiresIn(
                                cause.expiresAtMillis(), explanation.header().registryTimeMillis()));
            }
            add(lines, "  remedy", cause.remedy());
            cause.commands().stream()
                    .limit(MAX_LISTED)
                    .forEach(command -> add(lines, "  command", adapt.apply(command)));
        }
        if (explanation.omittedCauses() > 0) {
            lines.add("Further causes that are not listed: " + explanation.omittedCauses());
        }
        return lines;
    }

    private static String instances(TrafficExplanation.Cause cause) {
        List<String> listed = cause.instanceIds().stream().limit(MAX_LISTED).toList();
        int more = cause.affectedInstances() - listed.size();
        return String.join(", ", listed) + (more > 0 ? " and " + more + " more" : "");
    }

    private static void add(List<String> lines, String label, String value) {
        if (!value.isEmpty()) {
            lines.add(InstanceFormatter.labelled(label, value));
        }
    }
}
