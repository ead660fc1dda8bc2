package io.serviceregistry.cli.command;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;

/** The page of {@code registryctl --help}: examples, the common commands of each {@link HelpTopic}, the global options and the exit codes. */
final class MainHelp extends ExamplesFirstHelp {
    MainHelp(CommandSpec command, Help.ColorScheme colors) {
        super(command, colors);
    }

    @Override
    public String synopsis(int headingLength) {
        return "registryctl COMMAND [ARGUMENTS] [OPTIONS]" + System.lineSeparator();
    }

    /** Returns the commands, because picocli prints this section above the options, and {@link #commandList()} below them. */
    @Override
    public String parameterList() {
        return commandsByTopic(HelpTopic.COMMON_COMMANDS::contains)
                + createHeading("%nThese are the most common commands. 'registryctl help --all' lists all of them.%n");
    }

    /** Returns the page of {@code help --all}. */
    String allCommands() {
        return synopsisHeading() + synopsis(0) + commandsByTopic(_ -> true) + footer();
    }

    private String commandsByTopic(Predicate<String> isListed) {
        StringBuilder text = new StringBuilder();
        for (HelpTopic topic : HelpTopic.values()) {
            Map<String, Help> commands = new LinkedHashMap<>();
            topic.commands().stream()
                    .filter(isListed)
                    .filter(subcommands()::containsKey)
                    .forEach(name -> commands.put(name, subcommands().get(name)));
            if (!commands.isEmpty()) {
                text.append(createHeading("%n%s:%n", topic.title())).append(commandList(commands));
            }
        }
        return text.toString();
    }

    @Override
    public String optionListHeading(Object... params) {
        return createHeading("%nGlobal options:%n");
    }

    @Override
    public String commandListHeading(Object... params) {
        return "";
    }

    @Override
    public String commandList() {
        return "";
    }

    @Override
    public String footer(Object... params) {
        return createHeading("%nSee 'registryctl help COMMAND' for the examples and options of a command.%n");
    }
}
