package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.output.json.AccessControlJson;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.AccessControlFormatter;
import io.serviceregistry.client.Grant;
import io.serviceregistry.client.GrantPage;
import io.serviceregistry.client.ReadOptions;
import java.util.List;

/** The list and revoke operations that the {@code token} and {@code grant} commands share. */
final class GrantListAndRevoke {
    private GrantListAndRevoke() {}

    /** Returns the caller name without surrounding whitespace. Rejects a token secret, which would be written to the Raft log. */
    static String principal(String given) {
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
        session.print(AccessControlJson.grants(all.header(), grants), () -> {
            session.terminal()
                    .print(AccessControlFormatter.grants(grants, all.header().registryTimeMillis()));
            session.terminal().print(all.footer());
        });
    }
}
