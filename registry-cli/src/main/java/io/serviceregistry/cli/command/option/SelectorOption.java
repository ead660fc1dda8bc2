package io.serviceregistry.cli.command.option;

import picocli.CommandLine.Option;

/** The {@code --selector} option, which filters instances by their metadata, tags and zone. */
public final class SelectorOption {
    @Option(
            names = {"-l", "--selector"},
            paramLabel = "SELECTOR",
            description = "Include only instances that match this selector, such as 'version=2,zone in (a,b),!canary'.")
    private String selector = "";

    public String value() {
        return selector;
    }
}
