package io.serviceregistry.cli.apply;

import io.serviceregistry.cli.apply.PlannedChange.Action;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import java.util.stream.Collectors;

/** Points out the updates that take an instance out of discovery, because one of its health checks starts again. */
public final class CheckRestartGuard {

    private CheckRestartGuard() {}

    /** Adds the consequence to the reason of an update. */
    public static PlannedChange explain(PlannedChange change) {
        if (change.action() != Action.UPDATE
                || !(change.resource() instanceof InstanceResource desired)
                || !(change.current() instanceof InstanceResource stored)) {
            return change;
        }
        String critical = desired.restartedChecks(stored).stream()
                .filter(check -> check.status() == CheckStatus.CRITICAL)
                .map(Check::name)
                .collect(Collectors.joining(", "));
        String warning = "DOWN until these checks pass: " + critical + "; 'initial: passing' avoids that";
        return critical.isEmpty()
                ? change
                : change.as(Action.UPDATE, change.reason().isEmpty() ? warning : change.reason() + "; " + warning);
    }
}
