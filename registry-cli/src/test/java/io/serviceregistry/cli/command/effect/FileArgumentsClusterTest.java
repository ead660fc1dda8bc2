package io.serviceregistry.cli.command.effect;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.command.effect.TargetNode.Result;
import io.serviceregistry.cli.testkit.Operations;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that {@code -} and pipes are streams, and never become files. */
class FileArgumentsClusterTest {
    private static TargetNode node;

    private final InputStream standardInput = System.in;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = new TargetNode(folder);
        Files.writeString(folder.resolve("t.mustache"), "{{#services}}{{name}}{{/services}}");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void noFileIsNamedLikeAStream() {
        System.setIn(standardInput);
        assertThat(List.of(Path.of("-"), node.folder.resolve("-"))).noneMatch(Files::exists);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-", "/dev/stdin"})
    void aPipedBackupRestoresAKey(String input) {
        succeed("kv put piped value");
        byte[] backup = output("backup save -");
        succeed("kv delete piped");

        System.setIn(new ByteArrayInputStream(backup));
        assertThat(succeed("backup verify " + input)).contains("is valid");
        System.setIn(new ByteArrayInputStream(backup));
        assertThat(succeed("backup inspect --list " + input)).contains("piped");
        System.setIn(new ByteArrayInputStream(backup));
        succeed("backup import --keys piped " + input);
        assertThat(output("kv get piped")).asString().isEqualTo("value");

        System.setIn(new ByteArrayInputStream(backup, 0, backup.length - 1));
        assertThat(node.command(Map.of(), "backup verify " + input).text()).startsWith("1 ");
    }

    @Test
    void aNamedPipeCarriesABackupAndIsNotReplaced() throws Exception {
        Path pipe = node.folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();

        CompletableFuture<String> verified = CompletableFuture.supplyAsync(() -> succeed("backup verify ~/pipe"));
        succeed("backup save --force ~/pipe");

        assertThat(Files.isRegularFile(pipe)).isFalse();
        assertThat(verified.get()).contains("is valid");
    }

    @Test
    void standardOutputHasOnlyTheContent() throws Exception {
        try (ZipInputStream archive = new ZipInputStream(new ByteArrayInputStream(output("debug /dev/stdout")))) {
            assertThat(archive.getNextEntry().getName()).startsWith("n1/");
        }
        assertThat(output("token create piped --allow discover:web --out -"))
                .asString()
                .matches("reg_piped_\\w+\\R");
        assertThat(output("xds bootstrap --client go --out -")).isEqualTo(output("xds bootstrap --client go"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kv put ready -",
                "kv put ready @value.json",
                "export - --keys r",
                "certs init - --cluster c n1=127.0.0.1",
                "token new ana --operators -",
                "backup salvage - --config node.yaml",
                "template ~/t.mustache:- --once",
                "template -- -:~/out",
                "services --token-file -",
                "cluster up --dir -",
                "apply --file="
            })
    void otherCommandsRejectItBeforeTheyWrite(String line) throws Exception {
        var before = node.objects();

        assertThat(node.command(Map.of(), line).text()).startsWith("2 ").containsPattern("standard input|empty");
        assertThat(node.objects()).isEqualTo(before);
    }

    @Test
    void theRuleCoversEveryPathOfEveryCommand() {
        Stream<String> streams = node.commands().stream()
                .flatMap(command -> command.getCommandSpec().args().stream()
                        .filter(argument -> List.of(argument.auxiliaryTypes()).contains(Path.class)
                                && argument.converters().length > 0)
                        .map(argument -> Operations.nameOf(command)));

        assertThat(streams)
                .as("the commands whose path has its own converter, as the manual lists them")
                .containsExactlyInAnyOrder(
                        "backup save",
                        "backup verify",
                        "backup inspect",
                        "backup import",
                        "backup restore",
                        "backup recover",
                        "apply",
                        "debug",
                        "token new",
                        "token create",
                        "token rotate",
                        "federation invite",
                        "xds bootstrap");
    }

    private static String succeed(String line) {
        Result result = node.command(Map.of(), line);
        assertThat(result.succeeded()).as("%s: %s", line, result.text()).isTrue();
        return result.text();
    }

    private static byte[] output(String line) {
        RecordingTerminal printed = new RecordingTerminal();
        assertThat(node.execute(Map.of(), printed, line)).as(printed::err).isZero();
        return printed.outBytes();
    }
}
