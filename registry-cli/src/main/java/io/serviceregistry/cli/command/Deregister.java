package io.serviceregistry.cli.command;

import io.serviceregistry.cli.output.WriteJson;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.RegistryClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code deregister} command, which removes an instance. */
@Command(name = "deregister", description = "Deregister an instance.")
final class Deregister implements Callable<Integer> {
    private final Session session;

    @Mixin
    private InstanceArguments instance = new InstanceArguments();

    @Option(
            names = "--lease",
            paramLabel = "N",
            description = "Deregister only if this is the instance's current lease. Exits with 6 if a newer lease"
                    + " has replaced it. Default: any lease.")
    private long lease;

    Deregister(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (RegistryClient client = session.connect()) {
            AnswerHeader header = client.deregister(instance.key(), lease);
            session.answer(
                    WriteJson.of(instance.key()).put("revision", header.revision()),
                    () -> session.terminal()
                            .answer("Deregistered " + instance.key() + ": revision " + header.revision()));
        }
        return 0;
    }
}
