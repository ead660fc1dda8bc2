package io.serviceregistry.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.command.common.InstallationPaths;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Tests help texts, argument parsing and usage errors, none of which need a running registry. */
class RegistryCtlTest {

    @TempDir
    Path checkout = Path.of("");

    private final Map<String, String> environment = new HashMap<>();
    private final RecordingTerminal terminal = new RecordingTerminal();

    @Test
    void everyHelpTextEndsWithAPeriod() {
        for (CommandSpec command : allSubcommands(program())) {
            List<String> description = List.of(command.usageMessage().description());
            assertThat(description.get(0)).as(command.qualifiedName()).endsWith(".");
            assertThat(command.args())
                    .allSatisfy(arg -> assertThat(String.join(" ", arg.description()))
                            .as(command.qualifiedName() + " " + arg)
                            .endsWith("."));
        }
    }

    @Test
    void onlyTheMainHelpListsGlobalOptionsAndExitCodes() {
        assertThat(program().getUsageMessage()).contains("--verbose", "Exit codes:");
        for (CommandSpec command : allSubcommands(program())) {
            String help = command.commandLine().getUsageMessage().replace("[no-]", "");
            assertThat(help).contains("registryctl --help").doesNotContain("--verbose", "Exit codes:");
            assertThat(command.options())
                    .filteredOn(option ->
                            !option.inherited() && !option.hidden() && !option.versionHelp() && !option.usageHelp())
                    .allSatisfy(option -> assertThat(help).contains(option.longestName()));
        }
    }

    @Test
    void optionsAfterTheProgramOfLockBelongToTheProgram() {
        for (String line : List.of("lock job --try head -n 5 -h -- x", "lock --try job -- head -n 5 -h -- x")) {
            CommandLine.ParseResult lock = program().parseArgs(line.split(" ")).subcommand();
            assertThat(lock.hasMatchedOption("--try")).isTrue();
            assertThat(lock.hasMatchedOption("-n")).isFalse();
            List<String> command =
                    lock.commandSpec().positionalParameters().get(1).getValue();
            assertThat(command).containsExactly("head", "-n", "5", "-h", "--", "x");
        }
        assertThatThrownBy(() -> program().parseArgs("lock", "job", "--")).hasMessageContaining("COMMAND");
    }

    private CommandLine program() {
        return RegistryCtl.commandLine(context());
    }

    /** Returns all subcommands, recursively. The help lists each with the first line of its description. */
    private static List<CommandSpec> allSubcommands(CommandLine command) {
        return command.getSubcommands().values().stream()
                .flatMap(child -> Stream.concat(Stream.of(child.getCommandSpec()), allSubcommands(child).stream()))
                .toList();
    }

    @Nested
    class InvalidCommandLines {

        @Test
        void exitWithTwoAndOneLine() {
            assertThat(run("discover")).isEqualTo(2);
            assertThat(terminal.err())
                    .isEqualTo("registryctl: Missing required parameter: 'SERVICE'"
                            + " (see 'registryctl discover --help')\n");
            assertThat(terminal.out()).isEmpty();
        }

        @Test
        void areAnErrorObjectInJsonMode() {
            assertThat(run("register", "payments", "--output=json")).isEqualTo(2);
            assertThat(terminal.err())
                    .isEqualTo("{\"error\":{\"reason\":\"USAGE\",\"message\":\"Missing required option: '--id=ID'"
                            + " (see 'registryctl register --help')\",\"exit_code\":2}}\n");
        }

        @Test
        void quoteAnInvalidDuration() {
            assertThat(run("register", "payments", "--id", "p1", "--ttl", "5 minutes"))
                    .isEqualTo(2);
            assertThat(terminal.err()).contains("--ttl").contains("'5 minutes'").contains("or none");
        }

        @Test
        void includeAnArgumentThatIsNotUtf8() {
            assertThat(run("backup", "verify", "M\uFFFDller")).isEqualTo(2); // how the JVM decodes a Latin-1 argument
            assertThat(terminal.err()).contains("'M\uFFFDller' is not UTF-8");
        }

        @Test
        void showATrailingCarriageReturn() {
            assertThat(run("register", "payments", "--id", "p1", "--weight", "5\r"))
                    .isEqualTo(2);
            assertThat(terminal.err()).contains("'5\\r' is not an int (see");
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "kv,put,k,-h db1",
                    "kv,put,k,-h",
                    "kv,put,k,-Verbose",
                    "kv,put,k,--version",
                    "kv,put,k,-Xmx2g",
                    "kv,delete,-hidden",
                    "register,db,--keep-alive,psql,-h,db1"
                })
        void includeDataThatLooksLikeAnOption(String words) {
            assertThat(run(words.split(","))).isEqualTo(2);
            assertThat(terminal.err()).contains("put -- before");
        }

        @Test
        void includeACommandWithoutKeepAlive() {
            assertThat(run("register", "payments", "--id", "p1", "sleep", "10")).isEqualTo(2);
            assertThat(terminal.err()).contains("a COMMAND needs --keep-alive: sleep 10");
        }

        @Test
        void includeAnUpdateWithoutFields() {
            assertThat(run("update", "payments", "p1")).isEqualTo(2);
            assertThat(terminal.err()).contains("nothing to update");
        }

        @Test
        void includeTwoFilters() {
            assertThat(run("discover", "payments", "--all", "--alive")).isEqualTo(2);
        }

        @Test
        void includeMaxAgeWithoutALocalRead() {
            assertThat(run("discover", "payments", "--max-age", "1s")).isEqualTo(2);
            assertThat(terminal.err()).contains("--max-age needs --consistency local");
        }

        @Test
        void includeContradictoryFederationOptions() {
            for (String line : List.of(
                    "discover pay --cluster west --failover",
                    "discover pay --min-healthy 2",
                    "discover pay --failover --min-healthy 0",
                    "watch --failover",
                    "services --failover",
                    "federation invite east --namespace *",
                    "federation connect",
                    "federation connect west --plaintext --remote-ca system",
                    "federation connect west --home a --no-homes")) {
                assertThat(run((line + " --address 127.0.0.1:1").split(" ")))
                        .as(line)
                        .isEqualTo(2);
            }
        }

        @Test
        void includeMinInZoneWithoutAZone() {
            assertThat(run("discover", "payments", "--min-in-zone", "2")).isEqualTo(2);
            assertThat(terminal.err()).contains("--zone=ZONE");
        }

        @Test
        void includeANegativeLimit() {
            assertThat(run("discover", "payments", "--limit", "-1", "--address", "127.0.0.1:1"))
                    .isEqualTo(2);
            assertThat(terminal.err()).contains("limit: -1 (expected: >= 0)");
        }

        @Test
        void includeAnUnknownConsistency() {
            assertThat(run("discover", "payments", "--consistency", "eventual")).isEqualTo(2);
            assertThat(terminal.err()).contains("'eventual'").contains("at-least=REV");
        }

        @Test
        void includeAMissingOrAmbiguousOverrideScope() {
            for (String line : List.of(
                    "drain",
                    "drain payments",
                    "drain payments p1 --zone a",
                    "drain --service payments p1",
                    "undrain --all-namespaces",
                    "override set --status DOWN",
                    "override clear payments")) {
                assertThat(run(line.split(" "))).as(line).isEqualTo(2);
                assertThat(terminal.err())
                        .as(line)
                        .contains("specify SERVICE ID, or at least one of --service, --zone, --host and --selector");
            }
        }

        @Test
        void includeFourNodes() {
            assertThat(run("cluster", "up", "--nodes", "4")).isEqualTo(2);
            assertThat(terminal.err()).contains("3 or 5");
        }

        @Test
        void listTheSubcommandsIfNoneIsGiven() {
            assertThat(run()).isEqualTo(2);
            assertThat(terminal.err())
                    .contains("specify a command, such as 'cluster up'", "(see 'registryctl --help')");
            assertThat(run("members")).isEqualTo(2);
            assertThat(terminal.err())
                    .contains("specify a subcommand of 'registryctl members': list, add, replace, remove (see");
        }

        @Test
        void suggestSimilarCommandsAndOptions() {
            assertThat(run("discovr", "payments")).isEqualTo(2);
            assertThat(terminal.err()).contains("unknown command 'discovr'; did you mean discover?");
            assertThat(run("cluster", "statsu")).isEqualTo(2);
            assertThat(terminal.err())
                    .contains("unknown command 'statsu'; did you mean ")
                    .contains("status");
            assertThat(run("discover", "payments", "--zoen", "a")).isEqualTo(2);
            assertThat(terminal.err()).contains("unknown option '--zoen'; did you mean --zone");
            assertThat(run("help", "discovr")).isEqualTo(2);
            assertThat(terminal.err()).contains("unknown command 'discovr'");
            assertThat(run("deregister", "payments", "p1", "p2")).isEqualTo(2);
            assertThat(terminal.err()).contains("unexpected argument 'p2'");
        }

        @ParameterizedTest
        @CsvSource(delimiter = '|', textBlock = """
                servcies                    | services
                service                     | services
                Drain                       | drain
                dereg                       | deregister
                transfer                    | transfer-leadership
                unregister                  | deregister
                rollback                    | weight set
                maintenance                 | drain
                ls                          | services
                up                          | cluster up
                restore                     | backup restore
                revoke                      | token revoke or grant revoke
                cluster stop                | down
                cluster restart             | rolling-restart
                kv gte                      | get
                kv rm                       | delete
                kv set                      | put
                token delete                | revoke
                members ls                  | list
                help rollback               | weight set
                services --adress=a:1       | --address
                services -address a:1       | --address
                drain --dryrun              | --dry-run
                register a --id 1 --keep    | --keep-alive
                """)
        void suggestWhatTheUserMeant(String line, String suggestion) {
            assertThat(run(line.split(" "))).isEqualTo(2);
            assertThat(terminal.err()).contains("; did you mean " + suggestion + "? (see");
        }

        @ParameterizedTest
        @ValueSource(
                strings = {"deploy", "logs", "x", "frobnicate", "kv rollback", "discover a --format", "services -x"})
        void suggestNothingThatIsUnrelated(String line) {
            assertThat(run(line.split(" "))).isEqualTo(2);
            assertThat(terminal.err()).contains("unknown").doesNotContain("did you mean");
        }

        @Test
        void includeAWeightOfZero() {
            assertThat(run("register", "payments", "--id", "p1", "--weight", "0", "--address", "127.0.0.1:1"))
                    .isEqualTo(2);
            assertThat(terminal.err()).contains("weight: 0 (expected: > 0)");
        }

        @Test
        void includeAnAddressWithoutAPort() {
            assertThat(run("services", "--address", "localhost")).isEqualTo(2);
            assertThat(terminal.err()).contains("address: localhost (expected: host:port)");
        }
    }

    @Nested
    class WithoutARegistry {

        @Test
        void errorExplainsHowToSetAnAddress() {
            assertThat(run("services")).isEqualTo(2);
            assertThat(terminal.err())
                    .contains("--address")
                    .contains("REGISTRY_ADDRESSES")
                    .contains("bin/registryctl cluster up");
        }

        @Test
        void clusterStatusReportsAMissingLocalCluster() {
            assertThat(run("cluster", "status")).isEqualTo(3);
            assertThat(terminal.err()).contains("no local cluster in " + checkout.resolve(".local-cluster"));
        }

        @Test
        void optionAndVariableSelectTheClusterDirectory() {
            environment.put("REGISTRY_HOME_DIR", "/elsewhere");
            run("cluster", "status");
            assertThat(terminal.err()).contains("no local cluster in /elsewhere");
            run("cluster", "status", "--dir", "/there");
            assertThat(terminal.err()).contains("no local cluster in /there");
        }

        @Test
        void clusterDownSucceedsWithoutACluster() {
            assertThat(run("cluster", "down", "-o", "json")).isZero();
            assertThat(terminal.out()).isEqualTo("{\"stopped\":[],\"killed\":[],\"data_deleted\":false}\n");
        }
    }

    @Test
    void completionCoversTheCommands() {
        assertThat(run("completion")).isZero();
        assertThat(terminal.out()).contains("transfer-leadership", "complete -F", "\"leader\" \"n1\"");
    }

    @Test
    void versionNamesTheCommit() {
        assertThat(run("version")).isZero();
        assertThat(terminal.out()).matches("registryctl \\d\\S+\\+([0-9a-f]{7,8}(\\.dirty)?|unknown)\n");
    }

    @Test
    void helpAndVersionExitWithZero() {
        assertThat(run("register", "--help")).isZero();
        assertThat(run("help", "register")).isZero();
        assertThat(run("--version")).isZero();
    }

    @Test
    void onlyTheNamedCommandIsBuiltUnlessOthersMayBeListed() {
        assertThat(built("--dir", "watch", "--verbose", "-o=json", "discover", "register"))
                .containsExactly("discover");
        assertThat(built("kv", "--dir", "put", "get", "list")).containsExactly("kv", "kv get");
        assertThat(built("kv", "--help", "get")).isEqualTo(built("kv", "gte")).isEqualTo(built("kv"));
        for (String line : List.of("--help discover", "help discover", "completion", "discovr watch", "--dir")) {
            assertThat(built(line.split(" "))).as(line).isEqualTo(built());
        }
    }

    @Test
    void everyCommandIsBuiltWithoutItsSiblings() {
        List<String> all = built();
        for (String command : all) {
            assertThat(built(command.split(" ")))
                    .as(command)
                    .isEqualTo(all.stream()
                            .filter(other -> List.of("help", "completion").contains(command)
                                    || (command + ' ').startsWith(other + ' ')
                                    || other.startsWith(command + ' '))
                            .toList());
        }
    }

    /** Returns the commands and subcommands that are constructed for the arguments. */
    private List<String> built(String... args) {
        List<String> names = new ArrayList<>();
        RegistryCtl.commandLine(context(), args).getSubcommands().forEach((name, command) -> {
            names.add(name);
            command.getSubcommands().keySet().forEach(child -> names.add(name + ' ' + child));
        });
        return names;
    }

    private int run(String... args) {
        return RegistryCtl.commandLine(context(), args).execute(args);
    }

    private ProcessContext context() {
        return new ProcessContext(
                environment,
                new InstallationPaths(
                        checkout.resolve("registry-node/target/dist/lib"), checkout.resolve(".local-cluster")),
                "bin/registryctl",
                Path.of("/"),
                terminal.terminal(),
                new ManualClock());
    }
}
