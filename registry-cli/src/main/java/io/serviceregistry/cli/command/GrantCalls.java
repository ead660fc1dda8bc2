package io.serviceregistry.cli.command;

import io.serviceregistry.cli.output.AccessJson;
import io.serviceregistry.cli.output.AccessText;
import io.serviceregistry.cli.output.ServiceText;
import io.serviceregistry.cli.output.WriteJson;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.Grant;
import io.serviceregistry.client.GrantPage;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import java.util.ArrayList;
import java.util.List;

/** The list and revoke operations that the {@code token} and {@code grant} commands share. */
final class GrantCalls {
    private GrantCalls() {}

    /** Returns the caller name without surrounding whitespace. Rejects a token secret, which would be written to the Raft log. */
    static String who(String given) {
        if (given.matches("(?s).*reg_.+_[0-9a-f]{64}.*")) {
            throw new IllegalArgumentException("that is a token, reg_NAME_SECRET (expected: token:NAME)");
        }
        return given.strip();
    }

    static int revoke(Session session, String given) {
        String who = who(given);
        try (RegistryClient client = session.connect()) {
            long revision = client.revokeGrant(who).revision();
            session.answer(
                    WriteJson.empty().put("who", who).put("revision", revision),
                    () -> session.terminal().answer("Revoked " + who + ": revision " + revision));
        }
        return 0;
    }

    /** Prints the grants whose caller name starts with the prefix, and returns the exit code. */
    static int list(Session session, String prefix, ReadOptions read) {
        try (RegistryClient client = session.connect()) {
            GrantPage page = client.listGrants("", read);
            List<Grant> grants = new ArrayList<>(page.grants());
            while (page.hasNext()) {
                page = client.listGrants(page.nextPageToken(), read);
                grants.addAll(page.grants());
            }
            grants.removeIf(grant -> !grant.who().startsWith(prefix));
            AnswerHeader header = page.header();
            session.answer(AccessJson.grants(header, grants), () -> {
                session.terminal().answer(AccessText.grants(grants, header.registryTimeMillis()));
                session.terminal().answer("revision " + header.revision() + ", from " + ServiceText.source(header));
            });
        }
        return 0;
    }
}
