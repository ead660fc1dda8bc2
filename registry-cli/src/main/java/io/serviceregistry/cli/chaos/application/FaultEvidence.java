package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.cli.chaos.probe.ProbePeriod;
import io.serviceregistry.cli.compose.ContainerFault;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything on which the verdict on one fault depends, so that a recording can be judged again. All times are Unix times.
 *
 * @param wholeService whether the fault left some service without an instance
 * @param hitMillis when the fault began, or its {@link OutageEvent} if it had one
 * @param leftMillis when the last instance of the hit containers left discovery, or null if one stayed during the fault
 * @param revertMillis when the run began to revert the fault
 * @param shortfalls the services that lacked instances at the end of the time for a recovery
 * @param callsRecovered whether calls succeeded again by then
 */
public record FaultEvidence(
        ContainerFault kind,
        OutageEvent meanwhile,
        boolean wholeService,
        long hitMillis,
        @Nullable Long leftMillis,
        long revertMillis,
        List<Exit> exits,
        List<String> shortfalls,
        boolean callsRecovered,
        long probeTimeoutMillis,
        ProbePeriod probe) {
    /**
     * A container whose process ended by itself.
     *
     * @param registers whether it has had an instance
     * @param hit whether the fault hit it
     */
    public record Exit(String description, boolean registers, boolean hit) {}

    /** Returns true if an instance fails without warning, so that even a robust application may lose calls. */
    boolean isCrash() {
        return kind == ContainerFault.APP_KILL || kind == ContainerFault.APP_PAUSE || meanwhile == OutageEvent.KILL;
    }
}
