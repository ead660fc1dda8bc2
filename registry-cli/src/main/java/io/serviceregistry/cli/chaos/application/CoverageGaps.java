package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.cli.chaos.probe.ProbeSummary;
import io.serviceregistry.cli.compose.ComposeContainer;
import io.serviceregistry.cli.compose.ContainerFault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * What a run has not tested.
 *
 * @param containers the named containers that no fault has killed, stopped or paused
 * @param kinds the selected kinds of fault that were skipped, or that the run did not reach
 * @param services the services whose loss of a container neither failed nor slowed a call of the probe
 */
public record CoverageGaps(List<String> containers, List<String> kinds, List<String> services) {
    static CoverageGaps of(ApplicationContainers containers, List<ContainerFault> kinds, List<FaultOutcome> outcomes) {
        Map<String, List<ComposeContainer>> services = containers.byRegisteredService();
        containers.named().stream()
                .filter(container -> containers.instancesOf(List.of(container)).isEmpty())
                .forEach(container -> services.computeIfAbsent(container.service(), key -> new ArrayList<>())
                        .add(container));
        return new CoverageGaps(
                containers.named().stream()
                        .filter(container ->
                                callsWithout(List.of(container), outcomes).isEmpty())
                        .map(ComposeContainer::name)
                        .toList(),
                kinds.stream()
                        .filter(kind -> outcomes.stream()
                                .noneMatch(outcome -> outcome.fault().kind() == kind))
                        .map(ContainerFault::optionName)
                        .distinct()
                        .toList(),
                services.entrySet().stream()
                        .filter(service -> areUnaffected(callsWithout(service.getValue(), outcomes)))
                        .map(Map.Entry::getKey)
                        .toList());
    }

    public List<String> describe() {
        List<String> lines = new ArrayList<>();
        if (!containers.isEmpty()) {
            lines.add("containers that were never killed, stopped or paused: " + String.join(", ", containers));
        }
        if (!kinds.isEmpty()) {
            lines.add("kinds of fault that were skipped or not completed: " + String.join(", ", kinds));
        }
        if (!services.isEmpty()) {
            lines.add("services whose faults affected no call, so check that the probe depends on them: "
                    + String.join(", ", services));
        }
        return lines;
    }

    private static List<ProbeSummary> callsWithout(List<ComposeContainer> containers, List<FaultOutcome> outcomes) {
        return outcomes.stream()
                .filter(outcome -> !Collections.disjoint(outcome.fault().interrupted(), containers))
                .map(FaultOutcome::probe)
                .toList();
    }

    private static boolean areUnaffected(List<ProbeSummary> periods) {
        return !periods.isEmpty() && periods.stream().allMatch(ProbeSummary::isUnaffected);
    }
}
