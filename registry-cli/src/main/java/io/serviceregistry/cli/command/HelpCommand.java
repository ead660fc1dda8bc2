package io.serviceregistry.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code help} command. {@code help discover} prints the same text as {@code discover --help}. */
@Command(name = "help", description = "Show the help of a command, or list all commands.")
final class HelpCommand implements Runnable {
    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--all", description = "List all commands, instead of only the most common ones.")
    private boolean all;

    @Parameters(
            arity = "0..*",
            paramLabel = "COMMAND",
            description = "Command name, such as 'discover' or 'cluster up'.")
    private List<String> names = new ArrayList<>();

    @Override
    public void run() {
        CommandLine command = Objects.requireNonNull(spec).parent().commandLine();
        for (String name : names) {
            CommandLine next = command.getSubcommands().get(name);
            if (next == null) {
                throw new UnmatchedArgumentException(command, List.of(name));
            }
            command = next;
        }
        // The page of a command group always lists all of its subcommands.
        if (all && command.getHelp() instanceof MainHelp page) {
            command.getOut().print(page.allCommands());
            command.getOut().flush();
        } else {
            command.usage(command.getOut());
        }
    }
}
