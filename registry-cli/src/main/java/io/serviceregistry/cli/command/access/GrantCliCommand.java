package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.GrantListing;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.GrantOptions;
import io.serviceregistry.cli.output.json.AccessControlJson;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.AccessControlFormatter;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.Grant;
import io.serviceregistry.proto.v1.RevokeGrantRequest;
import io.serviceregistry.proto.v1.SetGrantRequest;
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
                description =
                        "The caller: token:NAME, spiffe://DOMAIN/PATH, jwt:NAME, jwt@ISSUER:NAME, or anonymous for all callers.")
        private String who = "";

        @Mixin
        private GrantOptions grant = new GrantOptions();

        @Override
        protected void execute() {
            SetGrantRequest request = grant.request(principal(who), "");
            session.print(
                    AccessControlJson.granted(
                            request, session.admin().call(AccessServiceGrpc.getSetGrantMethod(), request)),
                    AccessControlFormatter.granted(request));
            GrantWarnings.of(request.getRulesList()).forEach(session::noticeUnlessJson);
        }
    }

    @Command(name = "list", description = "List all grants, including those of tokens.")
    public static final class ListAll extends CliCommand {

        @Mixin
        private ConsistencyOptions consistency = new ConsistencyOptions();

        @Override
        protected void execute() {
            PagedListing<Grant> all = GrantListing.fetchAll(session.admin(), consistency.options());
            session.print(AccessControlJson.grants(all.header(), all.items()), () -> {
                session.terminal()
                        .print(AccessControlFormatter.grants(
                                all.items(), all.header().registryTimeMillis()));
                session.terminal().print(all.footer());
            });
        }
    }

    @Command(name = "revoke", description = "Revoke the grant of a caller.")
    public static final class Revoke extends CliCommand {

        @Parameters(
                index = "0",
                paramLabel = "WHO",
                description =
                        "The caller: token:NAME, spiffe://DOMAIN/PATH, jwt:NAME, jwt@ISSUER:NAME, or anonymous for all callers.")
        private String who = "";

        @Override
        protected void execute() {
            revoke(session, who);
        }
    }

    /** Returns the caller name without surrounding whitespace. Rejects a token secret, which would be written to the Raft log. */
    static String principal(String given) {
        if (given.matches("(?s).*reg_.+_[0-9a-f]{64}.*")) {
            throw new IllegalArgumentException("that is a token, reg_NAME_SECRET (expected: token:NAME)");
        }
        return given.strip();
    }

    static void revoke(CliInvocationContext session, String given) {
        String principal = principal(given);
        long revision = session.admin()
                .call(
                        AccessServiceGrpc.getRevokeGrantMethod(),
                        RevokeGrantRequest.newBuilder().setWho(principal).build())
                .getHeader()
                .getRevision();
        session.print(
                WriteResultJson.empty().put("who", principal).put("revision", revision),
                "Revoked " + principal + ": revision " + revision);
    }
}
