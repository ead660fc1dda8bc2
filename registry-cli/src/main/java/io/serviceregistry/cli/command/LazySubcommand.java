package io.serviceregistry.cli.command;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;

/** A top-level command and its subcommands. They are added to picocli only if needed, because inspecting their options is slow. */
record LazySubcommand(Object command, List<Object> children) {
    LazySubcommand(Object command, Object... children) {
        this(command, List.of(children));
    }

    /** Returns the command that the arguments name, or all commands if help, completion or an error message may list them. */
    static List<LazySubcommand> neededFor(String[] args, CommandLine root, List<LazySubcommand> all) {
        int position = 0;
        while (position < args.length) {
            String[] nameAndValue = args[position].split("=", 2);
            OptionSpec option = root.getCommandSpec().optionsMap().get(nameAndValue[0]);
            if (option == null || option.usageHelp()) {
                break;
            }
            position += nameAndValue.length == 1 ? 1 + option.arity().min() : 1;
        }
        for (LazySubcommand candidate : all) {
            if (position < args.length && candidate.name().equals(args[position])) {
                return candidate.describesOthers() ? all : List.of(candidate);
            }
        }
        return all;
    }

    void addTo(CommandLine root, CliInvocationContext session) {
        Stream.concat(Stream.of(command), children.stream())
                .filter(CliCommand.class::isInstance)
                .forEach(each -> ((CliCommand) each).attachTo(session));
        CommandLine line = new CommandLine(command);
        children.forEach(line::addSubcommand);
        root.addSubcommand(line);
        line.setHelpFactory(SubcommandHelp::new);
    }

    private String name() {
        return command.getClass().getAnnotation(Command.class).name();
    }

    private boolean describesOthers() {
        return command instanceof HelpCommand || command instanceof ShellCompletionCommand;
    }
}
