package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.GrantOptions;
import io.serviceregistry.cli.output.json.AccessControlJson;
import io.serviceregistry.cli.output.text.AccessControlFormatter;
import io.serviceregistry.client.GrantRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code grant} commands, which manage the permissions of callers. */
@Command(name = "grant", description = "Manage the permissions of tokens, certificates, JWTs and anonymous callers.")
public final class GrantCliCommand extends CommandGroup {
    @Command(
            name = "set",
            description = {
                "Set the permissions of a caller, replacing its existing rules.",
                "Certificate and JWT names may end in the wildcard /* or :*."
            })
    public static final class Set extends CliCommand {

        @Parameters(
                index = "0",
                paramLabel = "WHO",
                description = "The caller: token:NAME, spiffe://DOMAIN/PATH, jwt:NAME, or anonymous for all callers.")
        private String who = "";

        @Mixin
        private GrantOptions grant = new GrantOptions();

        @Override
        protected void execute() {
            GrantRequest request = grant.request(GrantListAndRevoke.principal(who), "");
            session.print(
                    AccessControlJson.granted(request, session.client().setGrant(request)),
                    () -> session.terminal().print(AccessControlFormatter.granted(request)));
        }
    }

    @Command(name = "list", description = "List all grants, including those of tokens.")
    public static final class ListAll extends CliCommand {

        @Mixin
        private ConsistencyOptions consistency = new ConsistencyOptions();

        @Override
        protected void execute() {
            GrantListAndRevoke.list(session, "", consistency.options());
        }
    }

    @Command(name = "revoke", description = "Revoke the grant of a caller.")
    public static final class Revoke extends CliCommand {

        @Parameters(
                index = "0",
                paramLabel = "WHO",
                description = "The caller: token:NAME, spiffe://DOMAIN/PATH, jwt:NAME, or anonymous for all callers.")
        private String who = "";

        @Override
        protected void execute() {
            GrantListAndRevoke.revoke(session, who);
        }
    }
}
