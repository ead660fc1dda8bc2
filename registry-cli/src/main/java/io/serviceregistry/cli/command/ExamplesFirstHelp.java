package io.serviceregistry.cli.command;

import java.util.Arrays;
import java.util.stream.Collectors;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** A help page that begins with the first line of the command's description and its examples. The details follow the synopsis. */
abstract class ExamplesFirstHelp extends Help {
    ExamplesFirstHelp(CommandSpec command, Help.ColorScheme colors) {
        super(command, colors);
    }

    @Override
    public String header(Object... params) {
        String newline = System.lineSeparator();
        String examples = HelpExamples.of(commandSpec()).stream()
                .map(line -> "  " + line + newline)
                .collect(Collectors.joining());
        return paragraphs(0, 1) + newline + "Examples:" + newline + examples + newline;
    }

    @Override
    public String description(Object... params) {
        String details = paragraphs(1, commandSpec().usageMessage().description().length);
        return details.isEmpty() ? "" : System.lineSeparator() + details;
    }

    /** Returns a range of the description's paragraphs, wrapped to the width of the page. */
    private String paragraphs(int from, int to) {
        UsageMessageSpec usage = commandSpec().usageMessage();
        String[] selected = Arrays.copyOfRange(usage.description(), from, to);
        return join(ansi(), usage.width(), usage.adjustLineBreaksForWideCJKCharacters(), selected, new StringBuilder())
                .toString();
    }
}
