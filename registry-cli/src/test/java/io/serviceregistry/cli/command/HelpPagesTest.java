package io.serviceregistry.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Tests the help pages as they are printed. */
class HelpPagesTest {
    private static final int SCREEN_LINES = 24;
    private static final int SCREEN_COLUMNS = 80;

    /** Matches a word in single quotes, or one without quotes. */
    private static final Pattern SHELL_WORD = Pattern.compile("'([^']*)'|\\S+");

    private static final Pattern COMMAND_ROW = Pattern.compile("(?m)^  ([a-z-]+)  ");

    private final CommandLine program = RegistryCtl.commandLine(context());

    @Test
    void everyCommandBelongsToExactlyOneTopic() {
        assertThat(Stream.of(HelpTopic.values()).flatMap(topic -> topic.commands().stream()))
                .as("the commands of HelpTopic")
                .containsExactlyInAnyOrderElementsOf(program.getSubcommands().keySet());
    }

    @Test
    void theMainHelpListsTheCommonCommandsByTaskAboveTheGlobalOptions() {
        String page = program.getUsageMessage();

        assertThat(page)
                .containsSubsequence(
                        "Examples:\n",
                        "\nFind services:\n  services ",
                        "\nControl traffic:\n  drain ",
                        "\nGlobal options:\n",
                        "--address",
                        "\nExit codes:\n");
        assertThat(listedCommands(page.substring(page.indexOf("Usage:"), page.indexOf("Global options:"))))
                .containsExactlyInAnyOrderElementsOf(HelpTopic.COMMON_COMMANDS)
                .hasSizeLessThan(25);
        assertThat(page).contains("'registryctl help --all'").doesNotContain("Get help:");
    }

    @Test
    void helpAllListsEveryCommandOnce() {
        assertThat(listedCommands(printedBy("help", "--all")))
                .containsExactlyInAnyOrderElementsOf(program.getSubcommands().keySet());
        assertThat(printedBy("help", "--all", "cluster")).isEqualTo(printedBy("help", "cluster"));
    }

    @Test
    void everyPageBeginsWithItsPurposeAndExamples() {
        assertThat(withSubcommands(program)).allSatisfy(command -> {
            String page = command.getUsageMessage();
            String purpose = page.substring(0, page.indexOf("\n\nExamples:\n"));
            assertThat(purpose.replaceAll("\\s", ""))
                    .isEqualTo(command.getCommandSpec()
                            .usageMessage()
                            .description()[0]
                            .replaceAll("\\s", ""));
            assertThat(examples(command)).as(name(command)).isNotEmpty();
            assertThat(page.substring(0, page.indexOf("\nUsage:")).lines())
                    .hasSizeLessThan(SCREEN_LINES)
                    .allSatisfy(line -> assertThat(line).hasSizeLessThan(SCREEN_COLUMNS));
        });
    }

    @Test
    void aPageThatIsLongerThanAScreenHasSeveralExamples() {
        assertThat(withSubcommands(program))
                .filteredOn(command -> command.getUsageMessage().lines().count() > SCREEN_LINES)
                .filteredOn(command -> examples(command).size() < 2)
                .extracting(HelpPagesTest::name)
                .isEmpty();
    }

    /** Users copy the examples. */
    @Test
    void everyExampleParsesAndUsesItsCommand() {
        for (CommandLine command : withSubcommands(program)) {
            for (String example : examples(command)) {
                assertThat(example + ' ').startsWith(name(command) + ' ');
                assertThat(example.replaceAll("'[^']*'", ""))
                        .as("a shell leaves it unchanged")
                        .matches("[\\w ,./:=-]+");
                String[] arguments = SHELL_WORD
                        .matcher(example)
                        .results()
                        .skip(1)
                        .map(word -> word.group(1) == null ? word.group() : word.group(1))
                        .toArray(String[]::new);
                List<CommandLine> parsed = program.parseArgs(arguments).asCommandLineList();
                assertThat(parsed.getLast().<Object>getCommand()).as(example).isNotInstanceOf(CommandGroup.class);
            }
        }
    }

    @Test
    void theHelpOfChaosBeginsWithATestOfAnApplication() {
        assertThat(examples(program.getSubcommands().get("chaos")).get(0)).contains("--services", "--probe");
    }

    private static String printedBy(String... args) {
        CommandLine line = RegistryCtl.commandLine(context(), args);
        StringWriter out = new StringWriter();
        assertThat(line.setOut(new PrintWriter(out)).execute(args)).isZero();
        return out.toString();
    }

    private static ProcessContext context() {
        return new ProcessContext(
                Map.of(), null, "registryctl", Path.of("/"), new RecordingTerminal().terminal(), new ManualClock());
    }

    private static List<String> listedCommands(String page) {
        return COMMAND_ROW.matcher(page).results().map(row -> row.group(1)).toList();
    }

    /** Returns the commands in the section "Examples" of a page, without comments and with continued lines joined. */
    private static List<String> examples(CommandLine command) {
        return command.getUsageMessage()
                .replace("\\\n", "")
                .lines()
                .dropWhile(line -> !line.equals("Examples:"))
                .skip(1)
                .takeWhile(line -> !line.isEmpty())
                .map(String::strip)
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    private static String name(CommandLine command) {
        return command.getCommandSpec().qualifiedName();
    }

    private static List<CommandLine> withSubcommands(CommandLine command) {
        return Stream.concat(
                        Stream.of(command),
                        command.getSubcommands().values().stream().flatMap(child -> withSubcommands(child).stream()))
                .toList();
    }
}
