package io.serviceregistry.cli.command;

import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpFactory;
import picocli.CommandLine.Model.CommandSpec;

/** Creates the help page of the program or of a subcommand. */
final class HelpFactory implements IHelpFactory {
    @Override
    public Help create(CommandSpec command, Help.ColorScheme colors) {
        return command.parent() == null ? new MainHelp(command, colors) : new SubcommandHelp(command, colors);
    }
}
