package io.serviceregistry.cli.command;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The help of a subcommand. Refers to the main help for the global options and the exit codes, instead of repeating them. */
final class SubcommandHelp extends ExamplesFirstHelp {
    SubcommandHelp(CommandSpec command, Help.ColorScheme colors) {
        super(command, colors);
    }

    @Override
    protected Help.Ansi.Text createDetailedSynopsisOptionsText(
            Collection<ArgSpec> done, List<OptionSpec> options, Comparator<OptionSpec> order, boolean clusterBooleans) {
        return super.createDetailedSynopsisOptionsText(done, withoutGlobal(options), order, clusterBooleans);
    }

    /** Returns an empty line, which precedes the parameters, options or subcommands. */
    @Override
    public String parameterListHeading(Object... params) {
        boolean listsNothing = commandSpec().positionalParameters().isEmpty()
                && withoutGlobal(commandSpec().options()).isEmpty()
                && subcommands().isEmpty();
        return listsNothing ? "" : System.lineSeparator();
    }

    @Override
    public String optionList() {
        return optionListExcludingGroups(withoutGlobal(commandSpec().options())) + optionListGroupSections();
    }

    @Override
    public String exitCodeListHeading(Object... params) {
        return System.lineSeparator();
    }

    @Override
    public String exitCodeList() {
        return "See 'registryctl --help' for global options (--address, -o) and exit codes." + System.lineSeparator();
    }

    static List<OptionSpec> withoutGlobal(List<OptionSpec> options) {
        return options.stream()
                .filter(option -> !option.inherited() && !option.usageHelp() && !option.versionHelp())
                .toList();
    }
}
