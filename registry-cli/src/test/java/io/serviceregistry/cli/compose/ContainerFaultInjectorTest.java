package io.serviceregistry.cli.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies, with stub scripts in place of docker and nsenter, that each fault is injected and then reverted. */
class ContainerFaultInjectorTest {
    private static final ComposeNode NODE = new ComposeNode("n2", "second", "c2");
    private static final ComposeNode OTHER = new ComposeNode("n4", "fourth", "c4");
    private static final List<ComposeNode> THREE = List.of(NODE, NODE, NODE);
    private static final DatacenterLink ONE_CLUSTER = new DatacenterLink(THREE, List.of());

    private final Random random = new Random(1);

    @TempDir
    private Path directory;

    private StubPrograms scripts;
    private ContainerFaultInjector faults;

    @BeforeEach
    void writePrograms() throws IOException {
        scripts = new StubPrograms(directory);
        ExternalProgram docker = scripts.program("docker", """
                case "$*" in
                  *Networks*) echo '{"inner": {"Aliases": null, "IPAMConfig": null}, "outer": {"Aliases": ["second", "registry"],
                    "IPAMConfig": {"IPv4Address": "10.0.0.9", "IPv6Address": "fd00::9"}}}' ;;
                  *Pid*) echo 4711 ;;
                esac
                """);
        faults = injector(docker, scripts.program("nsenter", "exit 0\n"), ONE_CLUSTER);
    }

    @Test
    void aFailedDisconnectReconnectsTheEarlierNetworks() throws IOException {
        ExternalProgram docker = scripts.program("engine", """
                case "$*" in
                  *json*) echo '{"inner": {}, "outer": {}}' ;;
                  *outer*) exit 1 ;;
                esac
                """);
        assertThatThrownBy(() -> injector(docker, docker, ONE_CLUSTER).inject(ContainerFault.DISCONNECT, NODE, random))
                .hasMessageContaining("network disconnect outer c2");
        assertThat(scripts.invocations("engine")).contains("network connect --alias second inner c2");
    }

    @Test
    void aKilledNodeIsStartedAgain() throws IOException {
        faults.inject(ContainerFault.KILL, NODE, random).run();
        assertThat(scripts.invocations("docker")).containsExactly("kill c2", "start c2");
    }

    @Test
    void aPausedNodeIsUnpaused() throws IOException {
        faults.inject(ContainerFault.PAUSE, NODE, random).run();
        assertThat(scripts.invocations("docker")).containsExactly("pause c2", "unpause c2");
    }

    @Test
    void aDisconnectedNodeIsBackOnAllItsNetworksWithItsAliasesAndAddresses() throws IOException {
        faults.inject(ContainerFault.DISCONNECT, NODE, random).run();
        assertThat(scripts.invocations("docker"))
                .endsWith(
                        "network disconnect inner c2",
                        "network disconnect outer c2",
                        "network connect --alias second inner c2",
                        "network connect --alias registry --alias second --ip 10.0.0.9 --ip6 fd00::9 outer c2");
    }

    @Test
    void packetLossRuleIsRemovedFromTheSameNetworkNamespace() throws IOException {
        faults.inject(ContainerFault.LOSS, NODE, random).run();
        String rule = " INPUT ! -i lo -m statistic --mode random --probability 0.33 -j DROP";
        assertThat(scripts.invocations("nsenter"))
                .containsExactly("-t 4711 -n iptables -w -I" + rule, "-t 4711 -n iptables -w -D" + rule);
    }

    @Test
    void aCutDropsPacketsInBothDirectionsUntilItIsHealed() throws IOException {
        twoDatacenters("exit 0\n").inject(ContainerFault.CUT, NODE, random).run();
        assertThat(scripts.invocations("nsenter"))
                .containsExactly(
                        "-t 44 -n iptables -w -I INPUT -s 10.0.0.2 -j DROP",
                        "-t 22 -n iptables -w -I INPUT -s 10.0.0.4 -j DROP",
                        "-t 44 -n iptables -w -D INPUT -s 10.0.0.2 -j DROP",
                        "-t 22 -n iptables -w -D INPUT -s 10.0.0.4 -j DROP");
    }

    @Test
    void aFailedCutRemovesTheRulesThatItInserted() throws IOException {
        ContainerFaultInjector failing = twoDatacenters("[ \"$2\" = 44 ]\n");
        assertThatThrownBy(() -> failing.inject(ContainerFault.CUT, NODE, random))
                .isInstanceOf(ComposeException.class);
        assertThat(scripts.invocations("nsenter")).contains("-t 44 -n iptables -w -D INPUT -s 10.0.0.2 -j DROP");
    }

    @Test
    void aOneWayBlockDropsOnlyTheConnectionsThatOtherNodesOpen() throws IOException {
        injector(
                        dockerWithAddresses(),
                        scripts.program("nsenter", "exit 0\n"),
                        new DatacenterLink(List.of(NODE, OTHER), List.of()))
                .inject(ContainerFault.ONEWAY, NODE, random)
                .run();

        String rule = " INPUT -s 10.0.0.4 -p tcp --sport 32768:60999 -j DROP";
        assertThat(scripts.invocations("nsenter"))
                .containsExactly("-t 22 -n iptables -w -I" + rule, "-t 22 -n iptables -w -D" + rule);
    }

    @ParameterizedTest
    @CsvSource({
        "0 0 0, --cpu-quota=10000, --cpu-quota=-1",
        "0 75000 50000, --cpu-quota=5000, --cpu-quota=75000",
        "1500000000 0 0, --cpus=0.1, --cpus=1.5"
    })
    void aStarvedNodeGetsItsOwnLimitBack(String limits, String starved, String restored) throws IOException {
        ExternalProgram docker = scripts.program("engine", "echo " + limits + '\n');

        injector(docker, docker, ONE_CLUSTER)
                .inject(ContainerFault.STARVE, NODE, random)
                .run();

        assertThat(scripts.invocations("engine")).endsWith("update " + starved + " c2", "update " + restored + " c2");
    }

    @Test
    void aCutNeedsASecondCluster() {
        assertThat(faults.unsupportedReason(ContainerFault.CUT, THREE))
                .contains("the Compose project has only one cluster");
    }

    @ParameterizedTest
    @CsvSource({"APP_KILL, kill, start", "APP_STOP, stop, start", "APP_PAUSE, pause, unpause", "OUTAGE, kill, start"})
    void aGroupIsHitAtOnceAndRestored(ContainerFault kind, String verb, String undo) throws IOException {
        faults.inject(kind, List.of("a", "b")).run();
        assertThat(scripts.invocations("docker")).containsExactly(verb + " a b", undo + " a", undo + " b");
    }

    @Test
    void anInterruptedStopEndsBeforeTheContainerIsStarted() throws IOException {
        ExternalProgram docker = scripts.program("engine", "[ $1 != stop ]\n");
        assertThatThrownBy(() -> injector(docker, docker, ONE_CLUSTER).inject(ContainerFault.APP_STOP, List.of("a")))
                .isInstanceOf(ComposeException.class);
        assertThat(scripts.invocations("engine")).containsExactly("stop a", "stop a", "start a");
    }

    private static ContainerFaultInjector injector(
            ExternalProgram docker, ExternalProgram nsenter, DatacenterLink link) {
        return new ContainerFaultInjector(docker, new FaultJournal(docker, nsenter), link);
    }

    private ContainerFaultInjector twoDatacenters(String nsenter) throws IOException {
        return injector(
                dockerWithAddresses(),
                scripts.program("nsenter", nsenter),
                new DatacenterLink(List.of(NODE), List.of(OTHER)));
    }

    private ExternalProgram dockerWithAddresses() throws IOException {
        return scripts.program(
                "docker",
                "case $* in *Pid*c2) echo 22 ;; *Pid*) echo 44 ;; *c2) echo 10.0.0.2 ;; *) echo 10.0.0.4 ;; esac\n");
    }

    @Test
    void reportsAnUnsupportedFaultInAdvance() throws IOException {
        assertThat(faults.unsupportedReason(ContainerFault.LOSS, List.of(NODE))).isEmpty();
        ContainerFaultInjector without = injector(
                scripts.program("docker", "echo 4711\n"),
                scripts.program("nsenter", "echo 'not permitted' >&2\nexit 1\n"),
                ONE_CLUSTER);
        assertThat(without.unsupportedReason(ContainerFault.LOSS, List.of(NODE)))
                .hasValueSatisfying(reason -> assertThat(reason).endsWith("exited with code 1: not permitted"));
    }

    @Test
    void aWipeMountsOnlyTheVolumeOfTheKilledNode() throws IOException {
        faultsWithVolume("own_n2", "own", "n2")
                .inject(ContainerFault.WIPE, NODE, random)
                .run();
        List<String> calls = scripts.invocations("engine");
        assertThat(calls.subList(calls.size() - 4, calls.size()))
                .satisfiesExactly(
                        call -> assertThat(call).isEqualTo("kill c2"),
                        call -> assertThat(call).isEqualTo("wait c2"),
                        call -> assertThat(call)
                                .containsOnlyOnce("--volume")
                                .contains("--volume=own_n2:/var/lib/registry ")
                                .endsWith("-delete /var/lib/registry/data"),
                        call -> assertThat(call).isEqualTo("start c2"));
    }

    @ParameterizedTest
    @CsvSource({
        "'', own, n2, not a volume of its Compose project",
        "other_n2, other, n2, not a volume of its Compose project",
        "own_n2, own, n3, not the data directory of n2"
    })
    void foreignDataIsNotTouched(String volume, String project, String owner, String reason) throws IOException {
        ContainerFaultInjector foreign = faultsWithVolume(volume, project, owner);
        assertThat(foreign.unsupportedReason(ContainerFault.DAMAGE, THREE))
                .get(STRING)
                .contains(reason);
        assertThatThrownBy(() -> foreign.inject(ContainerFault.WIPE, NODE, random))
                .hasMessageContaining(reason);
        assertThat(scripts.invocations("engine"))
                .noneMatch(call -> call.startsWith("kill") || call.contains("-delete"));
    }

    @Test
    void dataIsLostOnlyIfTheClusterCanRestoreIt() throws IOException {
        ContainerFaultInjector own = faultsWithVolume("own_n2", "own", "n2");
        assertThat(own.unsupportedReason(ContainerFault.TEAR, List.of(NODE))).isEmpty();
        assertThat(own.unsupportedReason(ContainerFault.DAMAGE, THREE)).isEmpty();
        assertThat(own.unsupportedReason(ContainerFault.DAMAGE, List.of(NODE, NODE)))
                .get(STRING)
                .contains("fewer than 3 nodes");
        assertThat(own.unsupportedReason(ContainerFault.WIPE, THREE))
                .get(STRING)
                .contains("REGISTRY_MEMBERSHIP_AUTO_REPLACE=true");
    }

    @Test
    void aNodeIsRestartedIfItsFilesCannotBeChanged() throws IOException {
        ContainerFaultInjector own = faultsWithVolume("own_n2", "own", "n2");
        assertThatThrownBy(() -> own.inject(ContainerFault.DAMAGE, NODE, random))
                .isInstanceOf(ComposeException.class);
        assertThat(scripts.invocations("engine")).contains("kill c2").endsWith("start c2");
    }

    /** The container belongs to the project "own". Listing its log segments fails. */
    private ContainerFaultInjector faultsWithVolume(String volume, String projectOfVolume, String ownerOfData)
            throws IOException {
        ExternalProgram docker = scripts.program("engine", """
                case "$*" in
                  *Mounts*) printf 'image\\n10001\\nown\\n%s\\n' ;;
                  'volume inspect'*) echo %s ;;
                  *node.properties) echo node.id=%s ;;
                  *log_*) exit 1 ;;
                esac
                """.formatted(volume, projectOfVolume, ownerOfData));
        return injector(docker, docker, ONE_CLUSTER);
    }
}
