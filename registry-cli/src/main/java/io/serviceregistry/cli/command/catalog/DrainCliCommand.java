package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.OverrideOptions;
import io.serviceregistry.cli.command.option.OverrideScopeArguments;
import io.serviceregistry.client.EffectiveStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code drain} command, a shortcut that sets a {@code DRAINING} status override on an instance, a service or a zone. */
@Command(
        name = "drain",
        description = {
            "Drain an instance, a service or a zone.",
            "Drained instances receive no new requests, and finish those in progress. Same as"
                    + " 'override set --status DRAINING'. Use 'undrain' to revert."
        })
public final class DrainCliCommand extends CliCommand {

    @Mixin
    private OverrideScopeArguments scope = new OverrideScopeArguments();

    @Mixin
    private OverrideOptions options = new OverrideOptions();

    @Override
    protected void execute() {
        StatusOverrideCliCommand.set(session, options.request(scope.scope(), EffectiveStatus.DRAINING, session));
    }

    @Command(
            name = "undrain",
            description = {
                "Stop draining an instance, a service or a zone.",
                "Same as 'override clear': removes the status override, even if it is not DRAINING."
            })
    public static final class Undrain extends CliCommand {

        @Mixin
        private OverrideScopeArguments scope = new OverrideScopeArguments();

        @Override
        protected void execute() {
            StatusOverrideCliCommand.clear(session, scope.scope());
        }
    }
}
