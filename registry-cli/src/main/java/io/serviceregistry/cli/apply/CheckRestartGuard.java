package io.serviceregistry.cli.apply;

import io.serviceregistry.cli.apply.PlannedChange.Action;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.internal.AccessSyntax;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Points out the updates that take an instance out of discovery, because one of its health checks starts again. */
public final class CheckRestartGuard {

    /** The feature level from which a check keeps its result and header values if only its timing changes. */
    static final int RETIMING_LEVEL = 11;

    private CheckRestartGuard() {}

    /**
     * Adds the consequence to the reason of an update. Returns a conflict if the cluster would reject the update.
     *
     * @param timingRestarts whether a change of timing restarts a check; called only if a check has changed
     */
    public static PlannedChange explain(PlannedChange change, BooleanSupplier timingRestarts) {
        if (change.action() != Action.UPDATE
                || !(change.resource() instanceof InstanceResource desired)
                || !(change.current() instanceof InstanceResource stored)
                || desired.restartedChecks(stored, true).isEmpty()) {
            return change;
        }
        List<Check> restarted = desired.restartedChecks(stored, timingRestarts.getAsBoolean());
        if (restarted.stream().anyMatch(InstanceResource::isRedacted)) {
            return change.as(
                    Action.CONFLICT,
                    "below feature level " + RETIMING_LEVEL + ", a change of timing needs the header values: replace "
                            + AccessSyntax.REDACTED);
        }
        String critical = restarted.stream()
                .filter(check -> check.status() == CheckStatus.CRITICAL)
                .map(Check::name)
                .collect(Collectors.joining(", "));
        String warning = "DOWN until these checks pass: " + critical + "; 'initial: passing' avoids that";
        return critical.isEmpty()
                ? change
                : change.as(Action.UPDATE, change.reason().isEmpty() ? warning : change.reason() + "; " + warning);
    }
}
