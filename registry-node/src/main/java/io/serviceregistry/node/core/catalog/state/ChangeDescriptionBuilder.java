package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceTrace;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.common.FeatureLevel;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the description of a change for the change history. The text is part of the state digest, so rewording it requires a new feature
 * level.
 */
final class ChangeDescriptionBuilder {
    /** The length of a probe's output. Clients may report more. */
    static final int MAX_OUTPUT_CHARS = 256;

    /** Keeps a service with many failing checks from using all characters of the history. */
    static final int MAX_DESCRIPTION_CHARS = 640;

    static final String EVICTED = "evicted to make room for a registration";

    private ChangeDescriptionBuilder() {}

    static String of(InstanceChange change, int featureLevel) {
        boolean withOutput = featureLevel >= FeatureLevel.CHECK_OUTPUT_IN_HISTORY;
        StringJoiner parts = new StringJoiner(", ");
        InstanceView before = change.before();
        InstanceView after = change.after();
        if (featureLevel >= FeatureLevel.DESCRIBED_REPLACEMENTS
                && change.reason() == ChangeReason.REPLACED
                && before != null
                && after != null) {
            addReplacement(
                    parts, before.instance().declaredSpec(), after.instance().declaredSpec());
        }
        String common = describe(change, withOutput);
        String description = withHandovers((common.isEmpty() ? parts : parts.add(common)).toString(), change);
        return withOutput ? abbreviate(description, MAX_DESCRIPTION_CHARS) : description;
    }

    static String of(InstanceChange change, DeregisterInstance deregistration) {
        String reason = deregistration.reason();
        String crash = reason.isEmpty() ? "crashed" : "crashed: " + reason;
        return abbreviate(withHandovers(deregistration.crashed() ? crash : reason, change), MAX_DESCRIPTION_CHARS);
    }

    private static String withHandovers(String description, InstanceChange change) {
        String text = description;
        for (String tag : change.lostTags()) {
            text += (text.isEmpty() ? "" : ", ") + "lost the tag " + tag;
        }
        for (String tag : change.gainedTags()) {
            text += (text.isEmpty() ? "" : ", ") + "holds the tag " + tag;
        }
        return text;
    }

    private static String describe(InstanceChange change, boolean withOutput) {
        InstanceView before = change.before();
        InstanceView after = change.after();
        if (before != null && change.reason() == ChangeReason.EXPIRED) {
            return before.instance().spec().checks().stream()
                    .filter(HealthCheck::isPendingRemoval)
                    .map(check -> "check " + check.name() + " was CRITICAL" + (withOutput ? failureOutput(check) : ""))
                    .collect(Collectors.joining(", "));
        }
        if (after != null && (before == null || change.reason() == ChangeReason.REPLACED)) {
            return ofChecks(null, after.instance().spec(), withOutput);
        }
        if (before == null || after == null) {
            return "";
        }
        return switch (change.reason()) {
            case UPDATED ->
                ofUpdate(before.instance().declaredSpec(), after.instance().declaredSpec(), withOutput);
            case OVERRIDDEN -> ofOverrides(before, after);
            case HELD -> after.preserved() ? "hold began" : "hold ended";
            case REGISTERED, REPLACED, LAPSED, RECOVERED, DEREGISTERED, EXPIRED -> "";
        };
    }

    /** Omits the values of metadata and the paths of endpoints, which may contain credentials. */
    private static void addReplacement(StringJoiner changed, InstanceSpec before, InstanceSpec after) {
        addIfChanged(changed, "status", before.status(), after.status());
        addIfChanged(changed, "weight", before.weight(), after.weight());
        addIfChanged(changed, "zone", before.zone(), after.zone());
        String oldAddress = InstanceTrace.endpointOf(before);
        String newAddress = InstanceTrace.endpointOf(after);
        addIfChanged(changed, "address", oldAddress, newAddress);
        if (oldAddress.equals(newAddress) && !before.endpoints().equals(after.endpoints())) {
            changed.add("endpoints");
        }
        addIfChanged(changed, "tags", String.join(" ", before.tags()), String.join(" ", after.tags()));
        Stream.concat(before.metadata().keySet().stream(), after.metadata().keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(
                        before.metadata().get(key), after.metadata().get(key)))
                .forEach(key -> changed.add("metadata " + key));
        if (before.ttlMillis() != after.ttlMillis() || before.removeAfterMillis() != after.removeAfterMillis()) {
            changed.add("lease");
        }
    }

    private static void addIfChanged(StringJoiner changed, String name, Object before, Object after) {
        if (!before.equals(after)) {
            changed.add(
                    name + ' ' + (before.equals("") ? "none" : before) + " to " + (after.equals("") ? "none" : after));
        }
    }

    private static String ofUpdate(InstanceSpec before, InstanceSpec after, boolean withOutput) {
        StringJoiner changed = new StringJoiner(", ");
        addIfChanged(changed, "status", before.status(), after.status());
        addIfChanged(changed, "weight", before.weight(), after.weight());
        if (!before.metadata().equals(after.metadata())) {
            changed.add("metadata");
        }
        if (!before.checks().equals(after.checks())) {
            String checks = ofChecks(before, after, withOutput);
            changed.add(checks.isEmpty() ? "checks" : checks);
        }
        if (!before.exclusive().withheld().equals(after.exclusive().withheld())) {
            changed.add("withheld tags");
        }
        if (!before.origin().equals(after.origin())) {
            changed.add("origin");
        }
        return changed.toString();
    }

    /** Lists the status transitions of checks that have a timestamp, and new failure outputs. {@code before} is null for a registration. */
    private static String ofChecks(@Nullable InstanceSpec before, InstanceSpec after, boolean withOutput) {
        if (after.checks().isEmpty()) {
            return "";
        }
        StringJoiner changed = new StringJoiner(", ");
        for (HealthCheck check : after.checks()) {
            HealthCheck previous =
                    before == null ? null : before.findCheck(check.name()).orElse(null);
            String output = withOutput ? failureOutput(check) : "";
            if (previous != null
                    && previous.status() != check.status()
                    && check.sinceMillis() != HealthCheck.NO_TIMESTAMP) {
                changed.add("check " + check.name() + ' ' + previous.status() + " to " + check.status() + output);
            } else if (!output.isEmpty()
                    && (previous == null || !previous.output().equals(check.output()))) {
                changed.add("check " + check.name() + " is " + check.status() + output);
            }
        }
        return changed.toString();
    }

    /** Returns a colon and the output on one line, or an empty string if the check passes or has no output. */
    private static String failureOutput(HealthCheck check) {
        if (check.status() == CheckStatus.PASSING) {
            return "";
        }
        // Unlike strip, trim does not depend on the JDK's version of Unicode.
        String line = check.output()
                .replace("\r", "")
                .replace('\n', ' ')
                .replace('\t', ' ')
                .trim();
        return line.isEmpty() ? "" : ": " + abbreviate(line, MAX_OUTPUT_CHARS);
    }

    /** Never splits a surrogate pair, because half of one would change in a snapshot, and with it the digest. */
    private static String abbreviate(String text, int maxChars) {
        if (text.length() <= maxChars) {
            return text;
        }
        return text.substring(0, Character.isLowSurrogate(text.charAt(maxChars)) ? maxChars - 1 : maxChars) + "...";
    }

    private static String ofOverrides(InstanceView before, InstanceView after) {
        Integer weight = after.instance().overriddenWeight();
        if (Objects.equals(weight, before.instance().overriddenWeight())) {
            return ofOverride(after.override());
        }
        String text = weight == null
                ? "weight override ended"
                : "weight " + before.instance().spec().weight() + " to " + weight;
        return Objects.equals(before.override(), after.override()) ? text : ofOverride(after.override()) + ", " + text;
    }

    private static String ofOverride(@Nullable StatusOverride override) {
        if (override == null) {
            return "override ended";
        }
        String on = override.scope()
                .map(
                        instance -> "",
                        service -> " for the service",
                        zone -> " for zone " + zone.zone(),
                        group -> override.equals(StatusOverride.NO_SHARE) ? "" : " for " + group);
        return override.status() + on + (override.reason().isEmpty() ? "" : ": " + override.reason());
    }
}
