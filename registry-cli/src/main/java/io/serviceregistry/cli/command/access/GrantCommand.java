package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.command.common.CliSession;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.GrantOptions;
import io.serviceregistry.cli.output.json.AccessJson;
import io.serviceregistry.cli.output.text.AccessText;
import io.serviceregistry.client.GrantRequest;
import io.serviceregistry.client.RegistryClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code grant} commands, which manage the permissions of callers. */
@Command(name = "grant", description = "Manage the permissions of tokens, certificates, JWTs and anonymous callers.")
public final class GrantCommand extends CommandGroup {
    /** Replaces the permissions of a caller. */
    @Command(
            name = "set",
            description = {
                "Set the permissions of a caller, replacing its existing rules.",
                "Certificate and JWT names may end in the wildcard /* or :*."
            })
    public static final class Set implements Callable<Integer> {
        private final CliSession session;

        @Parameters(
                index = "0",
                paramLabel = "WHO",
                description = "The caller: token:NAME, spiffe://DOMAIN/PATH, jwt:NAME, or anonymous for all callers.")
        private String who = "";

        @Mixin
        private GrantOptions grant = new GrantOptions();

        public Set(CliSession session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            GrantRequest request = grant.request(GrantActions.principal(who), "");
            try (RegistryClient client = session.connect()) {
                session.print(
                        AccessJson.granted(request, client.setGrant(request)),
                        () -> session.terminal().print(AccessText.granted(request)));
            }
            return 0;
        }
    }

    /** Lists all grants. */
    @Command(name = "list", description = "List all grants, including those of tokens.")
    public static final class ListAll implements Callable<Integer> {
        private final CliSession session;

        @Mixin
        private ConsistencyOptions consistency = new ConsistencyOptions();

        public ListAll(CliSession session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            return GrantActions.list(session, "", consistency.options());
        }
    }

    /** Deletes the grant of a caller. */
    @Command(name = "revoke", description = "Revoke the grant of a caller.")
    public static final class Revoke implements Callable<Integer> {
        private final CliSession session;

        @Parameters(
                index = "0",
                paramLabel = "WHO",
                description = "The caller: token:NAME, spiffe://DOMAIN/PATH, jwt:NAME, or anonymous for all callers.")
        private String who = "";

        public Revoke(CliSession session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            return GrantActions.revoke(session, who);
        }
    }
}
