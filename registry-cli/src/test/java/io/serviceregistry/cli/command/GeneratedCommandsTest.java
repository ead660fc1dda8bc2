package io.serviceregistry.cli.command;

import io.serviceregistry.cli.command.common.InstallationPaths;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.testkit.GeneratedFile;
import io.serviceregistry.testkit.ReferenceTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

class GeneratedCommandsTest {
    private static final String PAGE = "docs/reference/cli.md";

    @Test
    void theReferenceListsTheDeclaredCommandsAndOptions() {
        Path here = Path.of("");
        var terminal = new RecordingTerminal().terminal();
        var paths = new InstallationPaths(here, here);
        var context = new ProcessContext(Map.of(), paths, "registryctl", here, terminal, new ManualClock());
        CommandSpec program = RegistryCtl.commandLine(context).getCommandSpec();
        checkGlobalOptions(program);
        var commands = new ReferenceTable("Command", "Purpose", "Subcommands");
        for (HelpTopic topic : HelpTopic.values()) {
            topic.commands().forEach(name -> add(program.subcommands().get(name).getCommandSpec(), commands));
        }
        GeneratedFile.checkSection(PAGE, "commands", commands.toString());
    }

    @Test
    void theReferenceListsTheExitCodes() {
        var table = new ReferenceTable("Code", "Meaning");
        CliExitCode.meanings().forEach(table::row);
        GeneratedFile.checkSection(PAGE, "exit codes", table.toString());
    }

    /** A reason of {@code registryctl} is declared where the error is created, as the second argument. */
    @Test
    void theReferenceListsTheErrorReasons() throws IOException {
        Pattern argument = Pattern.compile("new Cli(?:Exception|ErrorReport)\\([^,]*,([^,]*),");
        Pattern literal = Pattern.compile("\"([A-Z_]+)\"");
        Set<String> reasons = new TreeSet<>();
        try (var files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                argument.matcher(Files.readString(file))
                        .results()
                        .flatMap(match -> literal.matcher(match.group(1)).results())
                        .forEach(match -> reasons.add(match.group(1)));
            }
        }
        List.of(ErrorReason.values()).forEach(reason -> reasons.remove(reason.name()));
        GeneratedFile.checkSection(PAGE, "reasons", "`" + String.join("`, `", reasons) + "`");
    }

    private static void add(CommandSpec command, ReferenceTable commands) {
        String subcommands = command.subcommands().values().stream()
                .distinct()
                .map(child -> "`" + child.getCommandName() + "`")
                .collect(Collectors.joining(", "));
        commands.row("`" + command.name() + "`", command.usageMessage().description()[0], subcommands);
    }

    /** The options of the subcommands are only in their help. */
    private static void checkGlobalOptions(CommandSpec program) {
        var options = new ReferenceTable("Option", "Description");
        for (var option : SubcommandHelp.withoutGlobal(program.options())) {
            String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
            String list = option.splitRegex().isEmpty() ? "" : ",...";
            options.row("`" + option.longestName() + value + list + "`", String.join(" ", option.description()));
        }
        GeneratedFile.checkSection(PAGE, "registryctl", options.toString());
    }
}
