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
@Command(name = "grant", description = "Say what a token, a certificate, a JWT or everybody may do.")
final class GrantCommand extends CommandGroup {
    /** Replaces the permissions of a caller. */
    @Command(
            name = "set",
            description = {
                "Set the rules of a caller, in place of all former ones.",
                "Names of certificates and JWTs may end in /* or :*."
            })
    static final class Set implements Callable<Integer> {
        private final Session session;

        @Parameters(
                index = "0",
                paramLabel = "WHO",
                description = "token:NAME, spiffe://DOMAIN/PATH, jwt:NAME, or anonymous for everybody.")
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
    @Command(name = "list", description = "List the grants, those of tokens too.")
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
    @Command(name = "revoke", description = "Take the grant of a caller away.")
    static final class Revoke implements Callable<Integer> {
        private final Session session;

        @Parameters(
                index = "0",
                paramLabel = "WHO",
                description = "token:NAME, spiffe://DOMAIN/PATH, jwt:NAME, or anonymous for everybody.")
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
