package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.GrantOptions;
import io.serviceregistry.cli.output.json.AccessControlJson;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.AccessControlFormatter;
import io.serviceregistry.client.Grant;
import io.serviceregistry.client.GrantPage;
import io.serviceregistry.client.GrantRequest;
import io.serviceregistry.client.ReadOptions;
import java.util.List;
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
            GrantRequest request = grant.request(principal(who), "");
            session.print(
                    AccessControlJson.granted(request, session.client().setGrant(request)),
                    AccessControlFormatter.granted(request));
            GrantWarnings.of(request.rules()).forEach(session::noticeUnlessJson);
        }
    }

    @Command(name = "list", description = "List all grants, including those of tokens.")
    public static final class ListAll extends CliCommand {

        @Mixin
        private ConsistencyOptions consistency = new ConsistencyOptions();

        @Override
        protected void execute() {
            list(session, "", consistency.options());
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
    private static String principal(String given) {
        if (given.matches("(?s).*reg_.+_[0-9a-f]{64}.*")) {
            throw new IllegalArgumentException("that is a token, reg_NAME_SECRET (expected: token:NAME)");
        }
        return given.strip();
    }

    static void revoke(CliInvocationContext session, String given) {
        String principal = principal(given);
        long revision = session.client().revokeGrant(principal).revision();
        session.print(
                WriteResultJson.empty().put("who", principal).put("revision", revision),
                "Revoked " + principal + ": revision " + revision);
    }

    /** Prints the grants whose caller name starts with the prefix. */
    static void list(CliInvocationContext session, String prefix, ReadOptions read) {
        PagedListing<Grant> all = PagedListing.fetchAll(
                token -> session.client().listGrants(token, read),
                GrantPage::grants,
                GrantPage::nextPageToken,
                GrantPage::header);
        List<Grant> grants = all.items().stream()
                .filter(grant -> grant.who().startsWith(prefix))
                .toList();
        long now = all.header().registryTimeMillis();
        session.print(AccessControlJson.grants(all.header(), grants), () -> {
            session.terminal().print(AccessControlFormatter.grants(grants, now));
            session.terminal().print(all.footer());
        });
    }
}
