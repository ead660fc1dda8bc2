package io.serviceregistry.cli.command;

import io.serviceregistry.cli.output.WriteJson;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.RegistryClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code hold} commands, which let an operator end self-preservation for a service. */
@Command(
        name = "hold",
        description = {
            "Manage self-preservation after a mass expiry of leases.",
            "If most leases of a service expire at once, the registry holds the service: it keeps"
                    + " returning the expired instances and does not remove them."
        })
final class HoldCommand extends CommandGroup {

    /** Ends self-preservation for a service, so that its expired instances can be removed. */
    @Command(
            name = "release",
            description = "End self-preservation for a service whose expired instances are really down.")
    static final class Release implements Callable<Integer> {
        private final Session session;

        @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
        private String service = "";

        @Mixin
        private NamespaceOption namespace = new NamespaceOption();

        Release(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            try (RegistryClient client = session.connect()) {
                AnswerHeader header = client.releaseHold(namespace.value(), service);
                session.answer(
                        WriteJson.empty()
                                .put("namespace", namespace.value())
                                .put("service", service)
                                .put("revision", header.revision()),
                        () -> session.terminal()
                                .answer("Released " + namespace.value() + '/' + service + ": revision "
                                        + header.revision()));
            }
            return 0;
        }
    }
}
