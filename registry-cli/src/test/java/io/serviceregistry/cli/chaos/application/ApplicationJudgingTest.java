package io.serviceregistry.cli.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.chaos.probe.ProbeCall;
import io.serviceregistry.cli.chaos.probe.ProbeSummary;
import io.serviceregistry.cli.compose.ComposeContainer;
import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ContainerFault;
import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ApplicationJudgingTest {
    private static final List<ComposeNode> NODES = List.of(new ComposeNode("n1", "n1", "c1"));
    private static final List<ComposeContainer> PROJECT = List.of(
            container("n1", 1, "running"),
            container("stock", 2, "running"),
            container("stock", 3, "running"),
            container("stock", 4, "running"),
            container("db", 5, "running"),
            container("job", 6, "exited"));

    @ParameterizedTest
    @CsvSource({
        "0, 5, 5000, false, ''",
        "1, 0, 0, false, --max-failed 0",
        "30, 0, 0, true, ''",
        "31, 0, 0, true, --max-failed-in-crash 30",
        "0, 6, 0, true, --max-slow 2.5%",
        "0, 0, 5001, true, --max-gap 5s"
    })
    void anExceededThresholdIsNamed(int failed, int slow, long gap, boolean crash, String option) {
        ChaosThresholds thresholds = new ChaosThresholds(
                CallLimit.parse("", "0"),
                CallLimit.parse("", "30"),
                true,
                CallLimit.parse("", "2.5 %"),
                Duration.ofSeconds(5),
                Duration.ZERO);
        assertThat(thresholds.exceededBy(
                        new ProbeSummary(200, failed, slow, gap, List.of(new ProbeCall(0, 1, "error", false))), crash))
                .hasSize(option.isEmpty() ? 0 : 1)
                .allMatch(text -> text.contains(option));
    }

    @Test
    void aContainerWithASidecarIsRejected() {
        List<ComposeContainer> project = List.of(
                container("a", 2, "running"),
                new ComposeContainer(
                        "b", "agent", "p", "b", "exited", Set.of(), Set.of(), "container:c2", Set.of(), 0, 0));
        assertThatThrownBy(() -> ApplicationContainers.select(() -> project, NODES, List.of("a")))
                .hasMessageContaining("agent uses the network of a_2");
    }

    @ParameterizedTest
    @CsvSource({
        "db, 5, running, 1, 0, true",
        "db, 5, exited, 0, 1, true",
        "db, 5, exited, 0, 0, false",
        "stock, 3, exited, 0, 0, true",
        "stock, 2, running, 1, 0, false",
        "stock, 2, exited, 0, 1, true",
        "job, 6, exited, 0, 1, false"
    })
    void aCrashIsReportedOnceEvenAfterARestart(
            String service, int number, String state, int restarts, int exitCode, boolean crashed) {
        List<ComposeContainer> project = new ArrayList<>(PROJECT);
        CrashDetector detector = ApplicationContainers.select(() -> project, NODES, List.of("stock"))
                .newCrashDetector();
        detector.reset();
        project.set(number - 1, container(service, number, state, restarts, exitCode));
        assertThat(detector.check(List.of("c2"))).hasSize(crashed ? 1 : 0);
        assertThat(detector.check(List.of())).isEmpty();
    }

    @Test
    void aMissingNetworkIsNamed() {
        ApplicationContainers containers = ApplicationContainers.select(() -> PROJECT, NODES, List.of("db"));
        assertThat(containers.findMissingNetwork().orElseThrow())
                .contains("shop_default is missing in db:", "as 'default'");
        assertThat(containers.areAllDetached()).isFalse();
    }

    @Test
    void theGapsNameWhatNoFaultHasTested() {
        ApplicationContainers containers = ApplicationContainers.select(() -> PROJECT, NODES, List.of("stock", "db"));
        List<FaultOutcome> outcomes = List.of(
                outcome(ContainerFault.APP_PAUSE, 2, 5),
                outcome(ContainerFault.APP_ISOLATE, 3, 0),
                outcome(ContainerFault.APP_PAUSE, 5, 0));
        assertThat(CoverageGaps.of(containers, List.of(ContainerFault.APP_PAUSE, ContainerFault.OUTAGE), outcomes))
                .isEqualTo(new CoverageGaps(List.of("stock_3", "stock_4"), List.of("outage"), List.of("db")));
    }

    @Test
    void aZoneHasOnlyNamedContainers() {
        ApplicationContainers containers = ApplicationContainers.select(() -> PROJECT, NODES, List.of("stock"));
        assertThatThrownBy(() -> containers.groups(FaultScope.ZONE)).hasMessageContaining("--scope zone");
        containers.setInstances(List.of(
                InstanceSpec.of("stock", "x", "http://10.0.0.2:80").withZone("a"),
                InstanceSpec.of("stock", "y", "stock_3:80").withZone("a"),
                InstanceSpec.of("stock", "z", "grpc://[fd00::4]:80").withZone("b"),
                InstanceSpec.of("db", "d", "tcp://10.0.0.5:80").withZone("a")));
        assertThat(containers.groups(FaultScope.ZONE))
                .extracting(ApplicationContainers.Group::name)
                .containsExactly("zone a (stock_2, stock_3)", "zone b (stock_4)");
        assertThat(containers.runWholeService(containers.named())).isTrue();
        assertThat(containers.runWholeService(containers.named().subList(0, 2))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"n1, is a registry node", "stok, 'expected: stock, db, job'", "job, job_6 is exited"})
    void anUnusableServiceIsRejected(String service, String message) {
        assertThatThrownBy(() -> ApplicationContainers.select(() -> PROJECT, NODES, List.of(service)))
                .hasMessageContaining(message);
    }

    @Test
    void anAbsenceEndsWithTheInstanceOrOneSuccessor() {
        ChaosTimeline timeline = new ChaosTimeline(instance -> "");
        timeline.update(List.of(up("a", 0), up("b", 0), up("c", 0)), 0);
        timeline.update(List.of(instance("a", EffectiveStatus.DRAINING, 0)), 10);
        timeline.update(List.of(instance("new", EffectiveStatus.STARTING, 0)), 20);
        timeline.update(List.of(up("new", 0)), 30);
        timeline.update(List.of(up("new", 0), up("a", 0)), 40);
        assertThat(timeline.absencesSince(5))
                .map(gone -> gone.status()
                        + ' '
                        + gone.leftMillis()
                        + ' '
                        + (gone.returned() == null ? "never" : gone.returned().atMillis()))
                .containsExactly("DRAINING 10 40", "REMOVED 10 30", "REMOVED 10 never");
        assertThat(timeline.absencesSince(11)).isEmpty();
    }

    @Test
    void anAbsenceNamesTheContainerThatHadTheAddressWhenTheFaultStarted() {
        AtomicReference<String> owner = new AtomicReference<>("stock_2");
        ChaosTimeline timeline = new ChaosTimeline(instance -> owner.get());
        timeline.update(List.of(up("a", 0)), 0);
        owner.set("stock_3");
        timeline.identifyContainers(List.of(up("a", 0)));
        owner.set("db_5");
        timeline.update(List.of(instance("a", EffectiveStatus.LAPSED, 0)), 10);
        assertThat(timeline.absencesSince(5))
                .extracting(ChaosTimeline.Absence::container)
                .containsExactly("stock_3");
    }

    @Test
    void aHealthyInstanceHasRecoveredOnlyOnceItRenews() {
        List<Instance> instances = new ArrayList<>(List.of(up("a", 7)));
        InstanceCensus census = new InstanceCensus(() -> instances, key -> instances.get(0));
        census.expectCurrent();
        census.doubtLeases();
        assertThat(census.areLeasesSettled()).isFalse();
        instances.set(0, up("a", 8));
        assertThat(census.areLeasesSettled()).isTrue();
        instances.set(0, instance("a", EffectiveStatus.LAPSED, 8));
        assertThat(census.shortfalls()).containsExactly("only 0 of 1 instances of stock in discovery");
        instances.add(up("new", 0));
        assertThat(census.shortfalls()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aRemedyNamesASectionOfTheManual(ChaosRemedy remedy) throws IOException {
        String[] link = remedy.manual().split("#", 2);
        assertThat(Files.readString(Path.of("..", link[0])))
                .containsIgnoringCase("# " + link[1].replace('-', ' ') + '\n');
    }

    private static ComposeContainer container(String service, int number, String state) {
        return container(service, number, state, 0, 0);
    }

    private static ComposeContainer container(String service, int number, String state, int restarts, int exitCode) {
        String name = service + '_' + number;
        return new ComposeContainer(
                "c" + number,
                name,
                "shop",
                service,
                state,
                Set.of("10.0.0." + number, "fd00::" + number),
                Set.of(name, service),
                "",
                Set.of(service.equals("db") ? "shop_backend" : "shop_default"),
                restarts,
                exitCode);
    }

    private static FaultOutcome outcome(ContainerFault kind, int container, int failed) {
        InjectedFault fault = new InjectedFault(1, kind, OutageEvent.NOTHING, "", List.of(PROJECT.get(container - 1)));
        ProbeSummary calls = new ProbeSummary(200, failed, 0, 0, List.of());
        return new FaultOutcome(fault, 0, null, 0, 0, ApplicationVerdict.PASSED, calls, List.of(), List.of());
    }

    private static Instance up(String id, long renewals) {
        return instance(id, EffectiveStatus.UP, renewals);
    }

    private static Instance instance(String id, EffectiveStatus status, long renewals) {
        return new Instance(
                InstanceSpec.of(InstanceKey.of("stock", id)),
                id.hashCode(),
                status,
                false,
                status.isHealthy(),
                null,
                1,
                1,
                0,
                0,
                ChangeReason.REGISTERED,
                0,
                renewals,
                null,
                0,
                null);
    }
}
