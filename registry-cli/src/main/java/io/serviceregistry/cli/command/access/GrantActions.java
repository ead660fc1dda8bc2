package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.command.common.CliSession;
import io.serviceregistry.cli.output.json.AccessJson;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.AccessText;
import io.serviceregistry.cli.output.text.ServiceText;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.Grant;
import io.serviceregistry.client.GrantPage;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import java.util.ArrayList;
import java.util.List;

/** The list and revoke operations that the {@code token} and {@code grant} commands share. */
final class GrantActions {
    private GrantActions() {}

    /** Returns the caller name without surrounding whitespace. Rejects a token secret, which would be written to the Raft log. */
    static String principal(String given) {
        if (given.matches("(?s).*reg_.+_[0-9a-f]{64}.*")) {
            throw new IllegalArgumentException("that is a token, reg_NAME_SECRET (expected: token:NAME)");
        }
        return given.strip();
    }

    static int revoke(CliSession session, String given) {
        String principal = principal(given);
        try (RegistryClient client = session.connect()) {
            long revision = client.revokeGrant(principal).revision();
            session.print(
                    WriteResultJson.empty().put("who", principal).put("revision", revision),
                    () -> session.terminal().print("Revoked " + principal + ": revision " + revision));
        }
        return 0;
    }

    /** Prints the grants whose caller name starts with the prefix, and returns the exit code. */
    static int list(CliSession session, String prefix, ReadOptions read) {
        try (RegistryClient client = session.connect()) {
            GrantPage page = client.listGrants("", read);
            List<Grant> grants = new ArrayList<>(page.grants());
            while (page.hasNext()) {
                page = client.listGrants(page.nextPageToken(), read);
                grants.addAll(page.grants());
            }
            grants.removeIf(grant -> !grant.who().startsWith(prefix));
            AnswerHeader header = page.header();
            session.print(AccessJson.grants(header, grants), () -> {
                session.terminal().print(AccessText.grants(grants, header.registryTimeMillis()));
                session.terminal().print("revision " + header.revision() + ", from " + ServiceText.source(header));
            });
        }
        return 0;
    }
}
