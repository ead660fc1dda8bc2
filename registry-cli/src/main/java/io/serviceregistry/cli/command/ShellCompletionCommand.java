package io.serviceregistry.cli.command;

import io.serviceregistry.cli.command.common.CliCommand;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The {@code completion} command, which prints a shell completion script. */
@Command(
        name = "completion",
        description = {
            "Print the completion script for bash and zsh.",
            "To enable completion, run: source <(registryctl completion)"
        })
final class ShellCompletionCommand extends CliCommand {

    @Spec
    private @Nullable CommandSpec command;

    @Override
    protected void execute() {
        CommandSpec root = Objects.requireNonNull(command).root();
        session.terminal().print(AutoComplete.bash("registryctl", root.commandLine()));
    }
}
