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
import io.serviceregistry.cli.chaos.application.CoverageGaps;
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
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xml.sax.InputSource;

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
    void junitHasACaseForEachFaultAndStaysWellFormed() throws IOException, XPathExpressionException {
        String xml = ChaosResultJunit.render(result(List.of("binary \0 body"), List.of(), ApplicationVerdict.FAILED));
        assertThat(select(xml, "//testcase[1]/@name")).isEqualTo("1: " + TEXT);
        assertThat(select(xml, "//testcase[1]/failure/@message"))
                .isEqualTo("The instance is at fault. Drain before stopping.");
        assertThat(select(xml, "//testcase[1]/failure")).contains("shop-stock-1 (stock) left discovery");
        assertThat(select(xml, "//testcase[3]/failure")).isEqualTo("binary ? body");
        assertThat(select(xml, "concat(//@tests, //@failures, //@errors, //@skipped)"))
                .isEqualTo("3201");
    }

    @Test
    void reportsShowNoSuccessUntilTheRunIsComplete(@TempDir Path directory) throws IOException {
        Path html = directory.resolve("chaos.html");
        Path junit = Files.createSymbolicLink(directory.resolve("chaos.xml"), directory.resolve("linked.xml"));
        ChaosReportFiles files = new ChaosReportFiles(html, junit, null);
        files.write(result(List.of(), List.of(), ApplicationVerdict.PASSED, false));
        assertThat(html).content().contains("Incomplete:", "id=\"fault-1\"").doesNotContain("PASSED:", "CLEAN:");
        assertThat(junit).content().contains("errors=\"1\"");

        files.write(result(List.of(), List.of(), ApplicationVerdict.PASSED));
        assertThat(html)
                .content()
                .contains("PASSED:", "stopped or paused: shop-stock-2")
                .doesNotContain("Incomplete:");
        assertThat(junit).isSymbolicLink().content().contains("errors=\"0\"");

        files.clear();
        assertThat(List.of(html, junit)).allSatisfy(file -> assertThat(file).isEmptyFile());
    }

    private static String select(String xml, String path) throws XPathExpressionException {
        return XPathFactory.newDefaultInstance().newXPath().evaluate(path, new InputSource(new StringReader(xml)));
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
        return result(violations, baselineProblems, verdict, true);
    }

    private static ChaosResult result(
            List<String> violations, List<String> baselineProblems, ApplicationVerdict verdict, boolean complete) {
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
                new ChaosThresholds(none, none, false, none, second, second));
        FaultOutcome fault = new FaultOutcome(
                new InjectedFault(1, ContainerFault.APP_STOP, OutageEvent.NOTHING, TEXT, List.of()),
                1,
                null,
                5,
                9,
                verdict,
                calls,
                List.of(new ChaosTimeline.Absence(key, "shop-stock-1", "LAPSED", 2, null)),
                verdict == ApplicationVerdict.FAILED
                        ? List.of(new FaultOutcome.Finding(TEXT, ChaosRemedy.DRAIN))
                        : List.of());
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
                        List.of(new ChaosTimeline.Change(key, "shop-stock-1", 0, "UP", true)),
                        List.of(new ProbeLoop.Second(0, 1, 1, 0)),
                        new CoverageGaps(List.of("shop-stock-2"), List.of(), List.of(TEXT)),
                        complete),
                TEXT);
    }
}
