package io.serviceregistry.cli.command;

import io.serviceregistry.cli.output.AccessJson;
import io.serviceregistry.cli.output.AccessText;
import io.serviceregistry.client.Identity;
import io.serviceregistry.client.RegistryClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** The {@code whoami} command, which prints the caller's identity and permissions. */
@Command(name = "whoami", description = "Show your identity and permissions.")
final class WhoAmI implements Callable<Integer> {
    private final Session session;

    WhoAmI(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (RegistryClient client = session.connect()) {
            Identity identity = client.whoAmI();
            session.answer(
                    AccessJson.identity(identity), () -> session.terminal().answer(AccessText.identity(identity)));
        }
        return 0;
    }
}
