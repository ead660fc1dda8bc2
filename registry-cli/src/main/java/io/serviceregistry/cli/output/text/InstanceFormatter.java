package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TerminalColorRole;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.TextTable.Cell;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Probe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Formats instances as human-readable text. */
public final class InstanceFormatter {
    private static final int LABEL_WIDTH = 14;

    private InstanceFormatter() {}

    public static TextTable table(List<Instance> instances) {
        TextTable table =
                new TextTable("ID", "STATUS", "ENDPOINT", "ZONE", "WEIGHT", "TAGS", "LEASE", "REMAINING", "LAPSES");
        for (Instance instance : instances) {
            table.row(
                    instance.key().instanceId(),
                    new Cell(statusLabel(instance), tone(instance.status())),
                    firstEndpoint(instance),
                    orDash(instance.spec().zone()),
                    instance.spec().weight(),
                    orDash(String.join(",", tags(instance.spec()))),
                    instance.leaseId(),
                    remaining(instance),
                    instance.lapses());
        }
        return table;
    }

    /** Returns a table of instances of several services, with the time since each was registered. */
    public static TextTable ages(List<Instance> instances, Function<Instance, Duration> age) {
        TextTable table = new TextTable("SERVICE", "ID", "STATUS", "ENDPOINT", "AGE");
        for (Instance instance : instances) {
            table.row(
                    instance.key().namespace() + '/' + instance.key().service(),
                    instance.key().instanceId(),
                    new Cell(statusLabel(instance), tone(instance.status())),
                    firstEndpoint(instance),
                    HumanDuration.format(age.apply(instance)));
        }
        return table;
    }

    /**
     * Returns the details of an instance, one field per line. Ages are relative to the registry time {@code nowMillis}.
     *
     * @param explained true if the node's explanation follows, which replaces the short cause beside the status
     */
    public static List<String> details(Instance instance, long nowMillis, boolean explained, ColorMode style) {
        List<String> lines = new ArrayList<>();
        lines.add(labelled("instance", instance.key().toString()));
        lines.add(label("status")
                + style.paint(tone(instance.status()), statusLabel(instance))
                + (explained ? "" : statusCause(instance)));
        lines.add(labelled("reported", instance.spec().status().name()));
        if (instance.override() != null) {
            lines.add(labelled("override", StatusOverrideFormatter.line(instance.override())));
        }
        instance.spec().checks().forEach(check -> lines.addAll(check(check, nowMillis)));
        instance.spec().endpoints().forEach(endpoint -> lines.add(labelled("endpoint", endpoint(endpoint))));
        lines.add(labelled("zone", orDash(instance.spec().zone())));
        lines.add(labelled(
                "weight",
                instance.spec().weight()
                        + (instance.declaredWeight() == 0
                                ? ""
                                : ", by override; declared " + instance.declaredWeight())));
        lines.add(labelled("tags", orDash(String.join(", ", instance.spec().tags()))));
        for (String tag : instance.spec().exclusiveTags()) {
            lines.add(labelled("claim", tag + (instance.spec().tags().contains(tag) ? ": held" : ": not held")));
        }
        for (String tag : instance.spec().withheldTags()) {
            lines.add(labelled("withheld", tag + ": the service uses it as an exclusive tag"));
        }
        for (Map.Entry<String, String> pair : instance.spec().metadata().entrySet()) {
            lines.add(labelled("metadata", pair.getKey() + "=" + pair.getValue()));
        }
        lines.add(labelled("lease", Long.toString(instance.leaseId())));
        lines.add(labelled("ttl", ttl(instance.spec().lease())));
        lines.add(labelled("remaining", remaining(instance)));
        lines.add(labelled("renewals", Long.toString(instance.renewals())));
        lines.add(labelled("lapses", Integer.toString(instance.lapses())));
        lines.add(labelled("registered", "at revision " + instance.registeredRevision()));
        lines.add(labelled("modified", "at revision " + instance.modifiedRevision() + ": " + instance.reason()));
        return lines;
    }

    /** Returns the tags, with a note on each that the instance holds exclusively, only claims, or lacks because others claim it. */
    private static List<String> tags(InstanceSpec spec) {
        List<String> tags = new ArrayList<>(spec.tags());
        tags.removeAll(spec.exclusiveTags());
        spec.exclusiveTags()
                .forEach(tag -> tags.add(tag + (spec.tags().contains(tag) ? " (exclusive)" : " (waiting)")));
        spec.withheldTags().forEach(tag -> tags.add(tag + " (withheld)"));
        return tags;
    }

    private static List<String> check(Check check, long nowMillis) {
        List<String> lines = new ArrayList<>();
        String age = check.sinceMillis() == 0
                ? ""
                : " for " + HumanDuration.format(Duration.ofMillis(nowMillis - check.sinceMillis()));
        lines.add(labelled(
                "check",
                check.name() + " " + check.status() + age + (check.output().isEmpty() ? "" : ": " + check.output())));
        Probe probe = check.probe();
        if (probe != null) {
            String target = (probe.path().isEmpty() ? "" : " " + probe.path())
                    + (probe.endpoint().isEmpty() ? "" : " at " + probe.endpoint());
            lines.add(labelled(
                    "",
                    "run by the cluster: " + probe.kind() + target + " every "
                            + HumanDuration.format(probe.interval())));
        }
        if (check.removeAfter() != null) {
            lines.add(labelled(
                    "", "removes the instance when critical for " + HumanDuration.format(check.removeAfter())));
        }
        return lines;
    }

    /** Describes a lease policy, for example {@code expires after 5m without a renewal, is removed 1m later}. */
    public static String ttl(LeasePolicy lease) {
        if (lease.ttl() == null) {
            return "never expires, stays until it is deregistered";
        }
        String lapses = "expires after " + HumanDuration.format(lease.ttl()) + " without a renewal";
        return lapses
                + (lease.removeAfter() == null
                        ? ", is never removed"
                        : ", is removed " + HumanDuration.format(lease.removeAfter()) + " later");
    }

    /** Returns the cause of the effective status. In order of precedence: lease expiry, override, health checks, reported status. */
    private static String statusCause(Instance instance) {
        if (instance.status() == EffectiveStatus.LAPSED) {
            return instance.held()
                    ? ", held by self-preservation: "
                            + (instance.healthy() ? "gets calls, because no instance is live" : "gets no calls")
                    : ", the lease was not renewed";
        }
        if (instance.status().name().equals(instance.spec().status().name())) {
            return "";
        }
        if (instance.override() != null && instance.override().status() == instance.status()) {
            return ", by override";
        }
        return ", by its checks";
    }

    static String statusLabel(Instance instance) {
        return instance.held() && instance.status() == EffectiveStatus.LAPSED
                ? "LAPSED (held)"
                : instance.status().name();
    }

    static TerminalColorRole tone(EffectiveStatus status) {
        return switch (status) {
            case UP -> TerminalColorRole.GOOD;
            case WARN, STARTING, DRAINING, OUT_OF_SERVICE -> TerminalColorRole.ATTENTION;
            case DOWN, LAPSED -> TerminalColorRole.BAD;
            case UNRECOGNIZED -> TerminalColorRole.PLAIN;
        };
    }

    private static String firstEndpoint(Instance instance) {
        List<Endpoint> endpoints = instance.spec().endpoints();
        if (endpoints.isEmpty()) {
            return "-";
        }
        String more = endpoints.size() == 1 ? "" : " (+" + (endpoints.size() - 1) + ")";
        return endpoints.get(0).uri() + more;
    }

    private static String endpoint(Endpoint endpoint) {
        return endpoint.name().isEmpty() ? endpoint.uri() : endpoint.name() + "=" + endpoint.uri();
    }

    private static String remaining(Instance instance) {
        @Nullable Duration remaining = instance.leaseRemaining();
        if (remaining != null) {
            return HumanDuration.format(remaining);
        }
        return instance.spec().lease().ttl() == null ? "no ttl" : "-";
    }

    static String labelled(String label, String value) {
        return label(label) + TerminalEscaper.escape(value);
    }

    private static String label(String label) {
        return label + " ".repeat(LABEL_WIDTH - label.length());
    }

    static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
