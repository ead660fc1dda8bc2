package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliSession;
import io.serviceregistry.cli.command.option.InstanceArguments;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.RegistryClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code deregister} command, which removes an instance. */
@Command(name = "deregister", description = "Deregister an instance.")
public final class DeregisterCommand implements Callable<Integer> {
    private final CliSession session;

    @Mixin
    private InstanceArguments instance = new InstanceArguments();

    @Option(
            names = "--lease",
            paramLabel = "N",
            description = "Deregister only if this is the instance's current lease. Exits with 6 if a newer lease"
                    + " has replaced it. Default: any lease.")
    private long lease;

    public DeregisterCommand(CliSession session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (RegistryClient client = session.connect()) {
            AnswerHeader header = client.deregister(instance.key(), lease);
            session.print(
                    WriteResultJson.of(instance.key()).put("revision", header.revision()),
                    () -> session.terminal()
                            .print("Deregistered " + instance.key() + ": revision " + header.revision()));
        }
        return 0;
    }
}
