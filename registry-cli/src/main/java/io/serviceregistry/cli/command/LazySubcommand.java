package io.serviceregistry.cli.command;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A command and its subcommands. They are constructed only if needed, because picocli is slow to inspect their options.
 *
 * @param name the name in the {@link Command} annotation of {@code type}, which is also slow to read for every command
 */
record LazySubcommand(String name, Class<?> type, List<Class<?>> children) {
    /** Adds the candidate that the arguments name, or all candidates if help, completion or an error message may list them. */
    static void addNeeded(
            List<LazySubcommand> candidates, CommandLine parent, List<String> args, CliInvocationContext session) {
        List<String> rest = withoutLeadingOptions(args, parent);
        for (LazySubcommand candidate : candidates) {
            if (!rest.isEmpty() && candidate.name.equals(rest.get(0)) && !candidate.describesOthers()) {
                candidate.addTo(parent, rest.subList(1, rest.size()), session);
                return;
            }
        }
        for (LazySubcommand candidate : candidates) {
            candidate.addTo(parent, List.of(), session);
        }
    }

    private static List<String> withoutLeadingOptions(List<String> args, CommandLine command) {
        int position = 0;
        while (position < args.size()) {
            String[] nameAndValue = args.get(position).split("=", 2);
            OptionSpec option = command.getCommandSpec().optionsMap().get(nameAndValue[0]);
            if (option == null || option.usageHelp()) {
                return args.subList(position, args.size());
            }
            position += nameAndValue.length == 1 ? 1 + option.arity().min() : 1;
        }
        return List.of();
    }

    private void addTo(CommandLine parent, List<String> args, CliInvocationContext session) {
        CommandLine line = new CommandLine(type).setHelpFactory(new HelpFactory());
        if (line.getCommand() instanceof CliCommand command) {
            command.attachTo(session);
        }
        parent.addSubcommand(line);
        List<LazySubcommand> candidates = new ArrayList<>();
        for (Class<?> child : children) {
            candidates.add(new LazySubcommand(child.getAnnotation(Command.class).name(), child, List.of()));
        }
        addNeeded(candidates, line, args, session);
    }

    private boolean describesOthers() {
        return type == HelpCommand.class || type == ShellCompletionCommand.class;
    }
}
