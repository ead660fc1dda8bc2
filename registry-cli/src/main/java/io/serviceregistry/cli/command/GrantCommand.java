package io.serviceregistry.cli.command;

import io.serviceregistry.cli.output.AccessJson;
import io.serviceregistry.cli.output.AccessText;
import io.serviceregistry.client.GrantRequest;
import io.serviceregistry.client.RegistryClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code grant} commands, which manage the permissions of callers. */
@Command(name = "grant", description = "Manage the permissions of tokens, certificates, JWTs and anonymous callers.")
final class GrantCommand extends CommandGroup {
    /** Replaces the permissions of a caller. */
    @Command(
            name = "set",
            description = {
                "Set the permissions of a caller, replacing its existing rules.",
                "Certificate and JWT names may end in the wildcard /* or :*."
            })
    static final class Set implements Callable<Integer> {
        private final Session session;

        @Parameters(
                index = "0",
                paramLabel = "WHO",
                description = "The caller: token:NAME, spiffe://DOMAIN/PATH, jwt:NAME, or anonymous for all callers.")
        private String who = "";

        @Mixin
        private GrantOptions grant = new GrantOptions();

        Set(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            GrantRequest request = grant.request(GrantCalls.who(who), "");
            try (RegistryClient client = session.connect()) {
                session.answer(
                        AccessJson.granted(request, client.setGrant(request)),
                        () -> session.terminal().answer(AccessText.granted(request)));
            }
            return 0;
        }
    }

    /** Lists all grants. */
    @Command(name = "list", description = "List all grants, including those of tokens.")
    static final class ListAll implements Callable<Integer> {
        private final Session session;

        @Mixin
        private ReadConsistency consistency = new ReadConsistency();

        ListAll(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            return GrantCalls.list(session, "", consistency.options());
        }
    }

    /** Deletes the grant of a caller. */
    @Command(name = "revoke", description = "Revoke the grant of a caller.")
    static final class Revoke implements Callable<Integer> {
        private final Session session;

        @Parameters(
                index = "0",
                paramLabel = "WHO",
                description = "The caller: token:NAME, spiffe://DOMAIN/PATH, jwt:NAME, or anonymous for all callers.")
        private String who = "";

        Revoke(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            return GrantCalls.revoke(session, who);
        }
    }
}
