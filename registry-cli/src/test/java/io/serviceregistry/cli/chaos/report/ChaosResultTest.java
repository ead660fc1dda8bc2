package io.serviceregistry.cli.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.chaos.ChaosReport;
import io.serviceregistry.cli.chaos.application.ApplicationPlan;
import io.serviceregistry.cli.chaos.application.ApplicationReport;
import io.serviceregistry.cli.chaos.application.ApplicationVerdict;
import io.serviceregistry.cli.chaos.application.CallLimit;
import io.serviceregistry.cli.chaos.application.ChaosRemedy;
import io.serviceregistry.cli.chaos.application.ChaosThresholds;
import io.serviceregistry.cli.chaos.application.ChaosTimeline;
import io.serviceregistry.cli.chaos.application.FaultOutcome;
import io.serviceregistry.cli.chaos.application.InjectedFault;
import io.serviceregistry.cli.chaos.application.OutageEvent;
import io.serviceregistry.cli.chaos.probe.ProbeCall;
import io.serviceregistry.cli.chaos.probe.ProbeLoop;
import io.serviceregistry.cli.chaos.probe.ProbeSummary;
import io.serviceregistry.cli.chaos.probe.ShellCommandProbe;
import io.serviceregistry.cli.compose.ContainerFault;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.node.testkit.ReleasedNames;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ChaosResultTest {
    private static final String TEXT = "\"><img src=x>{{seed}}";

    @Test
    void eachKindOfFailureHasItsOwnExitCode() {
        assertThat(result(List.of(), List.of(), ApplicationVerdict.PASSED)
                        .exitCode()
                        .number())
                .isZero();
        assertThat(result(List.of(TEXT), List.of(), ApplicationVerdict.FAILED)
                        .exitCode()
                        .number())
                .isEqualTo(1);
        assertThat(result(List.of(), List.of(), ApplicationVerdict.FAILED)
                        .exitCode()
                        .number())
                .isEqualTo(10);
        assertThat(result(List.of(), List.of(TEXT), ApplicationVerdict.NOT_JUDGED)
                        .exitCode()
                        .number())
                .isEqualTo(11);
    }

    @Test
    void usersTextStaysText() throws IOException {
        ChaosResult result = result(List.of(TEXT), List.of(TEXT), ApplicationVerdict.FAILED);
        assertThat(ChaosResultHtml.render(result))
                .doesNotContain("<img", "\"&gt;")
                .contains("&quot;&gt;&lt;img", "{{seed}}", "href=\"#drain\"", "id=\"drain\"");
        assertThat(ChaosResultJson.of(result)
                        .at("/application/faults/0/failed_calls/0/error")
                        .asText())
                .isEqualTo(TEXT);
    }

    @Test
    void aTestOfTheRegistryHasOnlyTheReleasedKeys() {
        ChaosResult result =
                new ChaosResult(7, new ChaosReport(Map.of("packet loss", 1L), List.of(), List.of()), null, "");
        assertThat(ChaosResultJson.of(result).fieldNames())
                .toIterable()
                .containsExactly("seed", "clean", "packet_loss", "skipped", "violations");
    }

    @Test
    void hasEveryReleasedJsonKey() {
        SortedSet<String> current = new TreeSet<>();
        ReleasedNames.addKeys(
                "chaos: ", ChaosResultJson.of(result(List.of(), List.of(), ApplicationVerdict.FAILED)), current);
        Map<String, Long> counts = new HashMap<>();
        for (ContainerFault kind : ContainerFault.values()) {
            counts.put(kind.toString(), 1L);
        }
        ChaosResult counted = new ChaosResult(7, new ChaosReport(counts, List.of(), List.of()), null, "");
        ReleasedNames.addKeys("chaos: ", ChaosResultJson.of(counted), current);
        ReleasedNames.assertKept("chaos-json.txt", current);
    }

    private static ChaosResult result(
            List<String> violations, List<String> baselineProblems, ApplicationVerdict verdict) {
        Duration second = Duration.ofSeconds(1);
        CallLimit none = CallLimit.parse("", "0");
        InstanceKey key = InstanceKey.of("stock", TEXT);
        ProbeSummary calls = ProbeSummary.of(List.of(new ProbeCall(1, 2, TEXT, false)), 0, 9);
        ApplicationPlan plan = new ApplicationPlan(
                true,
                List.of(TEXT),
                List.of(),
                List.of(),
                TEXT,
                new ProbeLoop.Settings(new ShellCommandProbe(TEXT), 1, second, second),
                second,
                new ChaosThresholds(none, none, none, second, second));
        FaultOutcome fault = new FaultOutcome(
                new InjectedFault(1, ContainerFault.APP_STOP, OutageEvent.NOTHING, TEXT, List.of()),
                1,
                null,
                5,
                9,
                verdict,
                calls,
                List.of(new ChaosTimeline.Absence(key, "LAPSED", 2, null)),
                List.of(new FaultOutcome.Finding(TEXT, ChaosRemedy.DRAIN)));
        return new ChaosResult(
                7,
                new ChaosReport(Map.of(), List.of(TEXT), violations),
                new ApplicationReport(
                        plan,
                        0,
                        9,
                        calls,
                        baselineProblems,
                        List.of(fault),
                        List.of(new ChaosTimeline.Leadership(TEXT, 0, 9)),
                        List.of(new ChaosTimeline.Change(key, 0, "UP", true)),
                        List.of(new ProbeLoop.Second(0, 1, 1, 0))),
                TEXT);
    }
}
