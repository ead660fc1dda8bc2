package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.StatusOverride;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds the description of a change for the change history. The text is part of the state digest, so rewording it requires a new feature
 * level.
 */
final class ChangeDescriptionBuilder {
    private ChangeDescriptionBuilder() {}

    static String of(InstanceChange change) {
        InstanceView before = change.before();
        InstanceView after = change.after();
        if (before != null && change.reason() == ChangeReason.EXPIRED) {
            return before.instance().spec().checks().stream()
                    .filter(HealthCheck::isPendingRemoval)
                    .map(check -> "check " + check.name() + " was CRITICAL")
                    .collect(Collectors.joining(", "));
        }
        if (before == null || after == null) {
            return "";
        }
        return switch (change.reason()) {
            case UPDATED -> ofUpdate(before.instance().spec(), after.instance().spec());
            case OVERRIDDEN -> ofOverride(after.override());
            case HELD -> after.preserved() ? "hold began" : "hold ended";
            case REGISTERED, REPLACED, LAPSED, RECOVERED, DEREGISTERED, EXPIRED -> "";
        };
    }

    private static String ofUpdate(InstanceSpec before, InstanceSpec after) {
        StringJoiner changed = new StringJoiner(", ");
        if (before.status() != after.status()) {
            changed.add("status " + before.status() + " to " + after.status());
        }
        if (before.weight() != after.weight()) {
            changed.add("weight " + before.weight() + " to " + after.weight());
        }
        if (!before.metadata().equals(after.metadata())) {
            changed.add("metadata");
        }
        if (!before.checks().equals(after.checks())) {
            changed.add(ofChecks(before, after));
        }
        if (!before.origin().equals(after.origin())) {
            changed.add("origin");
        }
        return changed.toString();
    }

    /** Lists the status transitions of checks that have a timestamp. Below their feature level, the text is just "checks". */
    private static String ofChecks(InstanceSpec before, InstanceSpec after) {
        StringJoiner transitions = new StringJoiner(", ").setEmptyValue("checks");
        for (HealthCheck check : after.checks()) {
            before.findCheck(check.name())
                    .filter(previous ->
                            previous.status() != check.status() && check.sinceMillis() != HealthCheck.NO_TIMESTAMP)
                    .ifPresent(previous -> transitions.add(
                            "check " + check.name() + ' ' + previous.status() + " to " + check.status()));
        }
        return transitions.toString();
    }

    private static String ofOverride(@Nullable StatusOverride override) {
        if (override == null) {
            return "override ended";
        }
        String on =
                override.scope().map(instance -> "", service -> " for the service", zone -> " for zone " + zone.zone());
        return override.status() + on + (override.reason().isEmpty() ? "" : ": " + override.reason());
    }
}
