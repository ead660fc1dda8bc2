package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.cli.chaos.probe.ProbeLoop;
import io.serviceregistry.cli.compose.ContainerFault;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a chaos run that concern the user's application.
 *
 * @param observed whether the run records a timeline; false if it tests only single nodes, and writes no report
 * @param services the Compose services whose containers may be hit
 * @param namespace the namespace of the application's instances
 */
public record ApplicationPlan(
        boolean observed,
        List<String> services,
        List<FaultScope> scopes,
        List<OutageEvent> meanwhile,
        String namespace,
        ProbeLoop.@Nullable Settings probe,
        Duration baseline,
        ChaosThresholds thresholds) {
    /** Returns true if the application affects the exit code. */
    public boolean isJudged() {
        return probe != null || !services.isEmpty();
    }

    public List<ContainerFault> defaultKinds() {
        if (!isJudged()) {
            return List.of(ContainerFault.KILL, ContainerFault.PAUSE, ContainerFault.DISCONNECT, ContainerFault.LOSS);
        }
        return Stream.of(ContainerFault.values())
                .filter(kind -> kind == ContainerFault.PAUSE
                        || kind.stopsRegistry()
                        || (kind.hitsApplication() && !services.isEmpty()))
                .toList();
    }
}
