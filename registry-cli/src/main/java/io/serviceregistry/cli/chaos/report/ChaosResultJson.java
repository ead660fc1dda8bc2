package io.serviceregistry.cli.chaos.report;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.chaos.application.ApplicationReport;
import io.serviceregistry.cli.chaos.application.ChaosRemedy;
import io.serviceregistry.cli.chaos.application.ChaosTimeline;
import io.serviceregistry.cli.chaos.application.FaultOutcome;
import io.serviceregistry.cli.chaos.application.InjectedFault;
import io.serviceregistry.cli.chaos.probe.ProbeLoop;
import io.serviceregistry.cli.chaos.probe.ProbeSummary;
import io.serviceregistry.cli.compose.ComposeContainer;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.InstanceKey;
import java.util.Locale;

/** The result of a chaos run as JSON. Scripts depend on the keys. */
public final class ChaosResultJson {
    private ChaosResultJson() {}

    public static ObjectNode of(ChaosResult result) {
        ObjectNode json = WriteResultJson.empty();
        json.put("seed", result.seed());
        json.put("clean", result.registry().isClean());
        result.registry().counts().forEach((item, count) -> json.put(item.replace(' ', '_'), count));
        result.registry().skipped().forEach(json.putArray("skipped")::add);
        result.registry().violations().forEach(json.putArray("violations")::add);
        ApplicationReport application = result.application();
        if (application != null) {
            json.put("repeat_command", result.repeatCommand());
            putApplication(json.putObject("application"), application);
            putTimeline(json.putObject("timeline"), application);
        }
        return json;
    }

    private static void putApplication(ObjectNode json, ApplicationReport report) {
        ProbeLoop.Settings probe = report.plan().probe();
        json.put("verdict", report.verdict().id())
                .put("summary", report.summary())
                .put("probe", probe == null ? null : probe.probe().description());
        ObjectNode gaps = json.putObject("not_covered");
        report.gaps().containers().forEach(gaps.putArray("containers")::add);
        report.gaps().kinds().forEach(gaps.putArray("kinds")::add);
        report.gaps().services().forEach(gaps.putArray("services")::add);
        ObjectNode baseline = json.putObject("baseline");
        putCalls(baseline, report.baseline());
        report.baselineProblems().forEach(baseline.putArray("problems")::add);
        ArrayNode faults = json.putArray("faults");
        report.faults().forEach(outcome -> putFault(faults.addObject(), outcome));
    }

    private static void putFault(ObjectNode json, FaultOutcome outcome) {
        InjectedFault fault = outcome.fault();
        json.put("number", fault.number())
                .put("kind", fault.kind().optionName())
                .put("description", fault.description())
                .put("verdict", outcome.verdict().id())
                .put("culprit", outcome.findRemedy().map(ChaosRemedy::culprit).orElse(null))
                .put("meanwhile", fault.meanwhile().name().toLowerCase(Locale.ROOT))
                .put("started_at_unix_millis", outcome.startMillis())
                .put("meanwhile_at_unix_millis", outcome.eventMillis())
                .put("reverted_at_unix_millis", outcome.revertedMillis())
                .put("ended_at_unix_millis", outcome.endMillis());
        fault.containers().stream().map(ComposeContainer::name).forEach(json.putArray("containers")::add);
        putCalls(json, outcome.probe());
        ArrayNode absences = json.putArray("absences");
        for (ChaosTimeline.Absence absence : outcome.absences()) {
            ChaosTimeline.Change returned = absence.returned();
            addInstance(absences, absence.key(), absence.container(), absence.status())
                    .put("left_at_unix_millis", absence.leftMillis())
                    .put("returned_at_unix_millis", returned == null ? null : Long.valueOf(returned.atMillis()))
                    .put("returned_as", returned == null ? null : returned.key().instanceId());
        }
        ArrayNode findings = json.putArray("findings");
        outcome.findings()
                .forEach(finding -> findings.addObject()
                        .put("observed", finding.observed())
                        .put("remedy", finding.remedy().id())
                        .put("advice", finding.remedy().advice())
                        .put("manual", finding.remedy().manual()));
    }

    private static void putCalls(ObjectNode json, ProbeSummary probe) {
        json.put("calls", probe.calls())
                .put("failed", probe.failed())
                .put("slow", probe.slow())
                .put("longest_gap_millis", probe.longestGapMillis());
        ArrayNode failures = json.putArray("failed_calls");
        probe.failures()
                .forEach(call -> failures.addObject()
                        .put("started_at_unix_millis", call.startMillis())
                        .put("duration_millis", call.durationMillis())
                        .put("error", call.error()));
    }

    private static void putTimeline(ObjectNode json, ApplicationReport report) {
        json.put("started_at_unix_millis", report.startMillis()).put("ended_at_unix_millis", report.endMillis());
        ArrayNode leaders = json.putArray("leaders");
        report.leaders()
                .forEach(leader -> leaders.addObject()
                        .put("node", leader.node())
                        .put("started_at_unix_millis", leader.fromMillis())
                        .put("ended_at_unix_millis", leader.toMillis()));
        ArrayNode instances = json.putArray("instances");
        report.instances()
                .forEach(change -> addInstance(instances, change.key(), change.container(), change.status())
                        .put("discoverable", change.discoverable())
                        .put("changed_at_unix_millis", change.atMillis()));
        ArrayNode seconds = json.putArray("probe");
        report.seconds()
                .forEach(second -> seconds.addObject()
                        .put("started_at_unix_millis", second.startMillis())
                        .put("calls", second.calls())
                        .put("failed", second.failed())
                        .put("slow", second.slow()));
    }

    private static ObjectNode addInstance(ArrayNode array, InstanceKey key, String container, String status) {
        return array.addObject()
                .put("service", key.service())
                .put("instance_id", key.instanceId())
                .put("container", container.isEmpty() ? null : container)
                .put("status", status);
    }
}
