package io.serviceregistry.cli.command.apply;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.client.Drain;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.node.testkit.Shared;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Asks a real node why instances get no calls, and runs the printed commands as a shell splits them. */
class ExplanationClusterTest {
    private final SharedSecureNode node;

    ExplanationClusterTest(@Shared SharedSecureNode node) {
        this.node = node;
    }

    @Test
    void eachPrintedCommandEndsOneOfManyCauses() throws Exception {
        register("x1", "a", "--zone z --meta v=1 --status STARTING --check db=critical:refused --check disk=passing");
        register("x1", "b", "--meta v=2");
        node.run(0, "weight set web -n x1 -l v=2 --share 100 --owner bo --reason release");
        node.run(0, "weight set web a -n x1 --yes --share 0");
        for (String scope :
                List.of("web a -n x1", "--zone z -n x1", "-A --host a.x1", "web -n x1 --zone z -l v=1,!new")) {
            node.run(0, "drain --yes --owner ana --reason repair --for 2h " + scope);
        }
        String show = "instance web a -n x1";
        assertThat(node.run(0, show))
                .containsPattern("cause +.* check db .*\n +output +refused")
                .containsPattern("owner +ana\n +set by +operator:ana\n +reason +repair\n +ends +in ")
                .containsPattern("v=2 is 100%.*\n +owner +bo");

        List<String> commands = commands(node.run(0, show));
        assertThat(commands).hasSize(8);
        for (int i = 0; i < commands.size(); i++) {
            assertThat(serving("x1")).containsExactly("b");
            runAsPrinted(commands.get(i));
            assertThat(commands(node.run(0, show))).isEqualTo(commands.subList(i + 1, commands.size()));
        }
        assertThat(serving("x1")).containsExactly("a", "b");
        assertThat(node.run(0, show)).contains("disk PASSING").doesNotContain("no calls");
        node.run(2, "update web a -n x1 --report-check db=critical --weight 5");
    }

    @Test
    void anEmptyResultNamesItsCauseInTextAndJson() throws Exception {
        register("x2", "first", "");
        register("x2", "second", "");
        node.run(0, "drain --yes --service web -n x2 --owner ana");

        RecordingTerminal text = node.execute(0, "discover web -n x2");
        assertThat(text.out()).contains("No instances").doesNotContain("first");
        assertThat(text.err()).contains("2 of 2 instances get no calls", "first, second", "ana");
        JsonNode cause = causes("discover web -n x2 --token-file ~/ana.token").get(0);
        assertThat(cause.get("kind").asText()).isEqualTo("DRAIN");
        assertThat(cause.get("owner").asText()).isEqualTo("ana");
        assertThat(cause.at("/commands/0").asText()).contains("--token-file");
        assertThat(causes("discover web -n x2 -l other")).isEmpty();

        runAsPrinted(cause.at("/commands/0").asText());
        assertThat(serving("x2")).hasSize(2);
        assertThat(node.execute(0, "discover web -n x2").err()).isEmpty();
    }

    @Test
    void commandsRunAsPrintedWithUnusualNames() throws Exception {
        String id = "-it's;$HOME*\\\"";
        node.run(0, "register web -n=-x3 --ttl 1h --zone=-z --check=-c=critical --endpoint http://[::1]:80 --id=" + id);
        node.run(0, "drain --yes -n=-x3 -- web " + id);
        node.run(0, "drain --yes -n=-x3 --host ::1 --zone=-z");
        node.run(0, "weight set -n=-x3 --yes --share 0 -- web " + id);
        for (String selector : List.of("v notin (\"it's $HOME\",\"bêta\")", "v!=\"a'\n\t1\u00a0\"")) {
            node.client.drain(
                    Drain.of(InstanceSelection.in("-x3").withSelector(selector)).withIfAvailable(false));
        }

        for (String command : commands(node.run(0, "instance -n=-x3 -- web " + id))) {
            runAsPrinted(command);
        }
        assertThat(serving("-x3")).containsExactly(id);
    }

    @Test
    void thePrintedCommandEvensOutANegligibleWeight() throws Exception {
        register("x4", "a", "");
        register("x4", "b", "");
        for (String change : List.of(
                "update web a --weight 1",
                "weight set web a --weight 1",
                "weight set web b --weight 50000",
                "weight set web a --share 0.1",
                "weight set web b --weight 100;weight set web --all --weight 1")) {
            Stream.of(change.split(";")).forEach(each -> node.run(0, each + " -n x4"));
            String text = node.execute(0, "discover web -n x4").err();
            assertThat(text).as(change).contains("1 of 2 instances gets few or no calls");
            runAsPrinted(commands(text).get(0));
            assertThat(node.run(0, "weight show web -n x4")).as(change).contains("50.0%");
        }
    }

    @Test
    void thePrintedCommandsEndSelfPreservationAndAnExpiry() throws Exception {
        Stream.of("a", "b", "c").forEach(id -> register("x5", id, ""));
        for (int i = 0; i < 7; i++) {
            node.run(0, "register web -n x5 --zone lost --ttl 5s --remove-after 1h --id lost" + i);
        }
        eventually()
                .untilAsserted(() -> assertThat(node.run(0, "services -n x5")).contains("7 LAPSED (held)"));
        String show = "instance web lost0 -n x5";
        assertThat(causes(show).findValuesAsText("kind")).containsExactly("SELF_PRESERVATION", "LEASE");

        runAsPrinted(commands(node.run(0, show)).get(0));
        assertThat(causes(show).findValuesAsText("kind")).containsExactly("LEASE");
        assertThat(runAsPrinted(commands(node.run(0, show)).get(0))).contains("Recovered x5/web/lost0");
    }

    @Test
    void aReaderLearnsNoDetailsOfOverridesThatLookupsHide() throws Exception {
        register("x6", "a", "--zone z");
        node.run(0, "drain --yes web a -n x6 --owner shown");
        node.run(0, "drain --yes --zone z -n x6 --owner private --reason private");
        node.run(0, "weight set web -n x6 -l !private --yes --share 0 --owner private --reason private");
        node.run(0, "token create x6-reader --allow discover:x6/web --out ~/x6.token");

        JsonNode causes = causes("instance web a -n x6 --token-file ~/x6.token");
        assertThat(causes.findValuesAsText("kind")).containsExactly("DRAIN", "DRAIN", "SHARE");
        assertThat(causes.get(0).get("owner").asText()).isEqualTo("shown");
        assertThat(List.of(causes.get(1), causes.get(2)).toString())
                .contains("operate permission")
                .doesNotContain("private", "zone");
    }

    private void register(String namespace, String id, String options) {
        node.run(
                0,
                "register web -n %s --id %s --ttl 1h --endpoint http://%2$s.%1$s %3$s"
                        .formatted(namespace, id, options));
    }

    private JsonNode causes(String line) throws Exception {
        return new ObjectMapper().readTree(node.run(0, line + " -o json")).requiredAt("/explanation/causes");
    }

    private static List<String> commands(String text) {
        return text.lines()
                .filter(line -> line.startsWith("  command "))
                .map(line -> line.replaceFirst(" +command +", ""))
                .toList();
    }

    private String runAsPrinted(String command) throws Exception {
        Process shell = new ProcessBuilder("bash").redirectErrorStream(true).start();
        try (var script = shell.getOutputStream()) {
            script.write(("registryctl() { printf '%s\\0' \"$@\"; }\n" + command).getBytes(UTF_8));
        }
        String words = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as("%s: %s", command, words).isZero();
        return node.executeWords(0, words.split("\0"), null).out();
    }

    private List<String> serving(String namespace) {
        return node.client
                .allInstances(ServiceQuery.of("web").inNamespace(namespace))
                .map(instance -> instance.key().instanceId())
                .toList();
    }
}
