package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.OverrideScopeArguments;
import io.serviceregistry.client.EffectiveStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code drain} command, a shortcut that sets a {@code DRAINING} status override. */
@Command(
        name = "drain",
        description = {
            "Drain an instance, service, zone, host or selector.",
            "Drained instances receive no new requests, and finish those in progress. Same as"
                    + " 'override set --status DRAINING'. Use 'undrain' to revert."
        })
public final class DrainCliCommand extends CliCommand {

    @Mixin
    private OverrideScopeArguments scope = new OverrideScopeArguments();

    @Mixin
    private DrainRunner runner = new DrainRunner();

    @Override
    protected void execute() {
        runner.run(session, scope, EffectiveStatus.DRAINING);
    }

    @Command(
            name = "undrain",
            description = {
                "Stop draining an instance, service, zone, host or selector.",
                "Same as 'override clear': removes the status override, even if it is not DRAINING."
            })
    public static final class Undrain extends CliCommand {

        @Mixin
        private OverrideScopeArguments scope = new OverrideScopeArguments();

        @Override
        protected void execute() {
            StatusOverrideCliCommand.clear(session, scope);
        }
    }
}
