package io.serviceregistry.cli.command.common;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that only groups subcommands. Running it without a subcommand is a usage error that lists them. */
public abstract class CommandGroup implements Runnable {
    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public final void run() {
        throw UsageErrors.noCommand(Objects.requireNonNull(spec).commandLine());
    }
}
