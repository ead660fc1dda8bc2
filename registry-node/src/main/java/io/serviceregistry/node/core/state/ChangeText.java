package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.change.Change;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.StatusOverride;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** What the history says of a change beside its reason. The words are in the digest: others need another feature level. */
final class ChangeText {
    private ChangeText() {}

    static String of(Change change) {
        InstanceView before = change.before();
        InstanceView after = change.after();
        if (before == null || after == null) {
            return "";
        }
        return switch (change.reason()) {
            case UPDATED -> ofUpdate(before.instance().spec(), after.instance().spec());
            case OVERRIDDEN -> ofOverride(after.override());
            case HELD -> after.held() ? "hold began" : "hold ended";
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
            changed.add("checks");
        }
        return changed.toString();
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
