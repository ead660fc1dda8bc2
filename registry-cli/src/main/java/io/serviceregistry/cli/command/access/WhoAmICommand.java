package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.command.common.CliSession;
import io.serviceregistry.cli.output.json.AccessJson;
import io.serviceregistry.cli.output.text.AccessText;
import io.serviceregistry.client.Identity;
import io.serviceregistry.client.RegistryClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** The {@code whoami} command, which prints the caller's identity and permissions. */
@Command(name = "whoami", description = "Show your identity and permissions.")
public final class WhoAmICommand implements Callable<Integer> {
    private final CliSession session;

    public WhoAmICommand(CliSession session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (RegistryClient client = session.connect()) {
            Identity identity = client.whoAmI();
            session.print(
                    AccessJson.identity(identity), () -> session.terminal().print(AccessText.identity(identity)));
        }
        return 0;
    }
}
