package io.serviceregistry.cli.command;

import io.serviceregistry.cli.output.InstanceJson;
import io.serviceregistry.cli.output.InstanceText;
import io.serviceregistry.cli.output.ServiceText;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceAnswer;
import io.serviceregistry.client.RegistryClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code instance} command, which prints the details of one instance. */
@Command(
        name = "instance",
        description = {
            "Show the details of an instance.",
            "Works for an instance in any status. Includes its lease and the cause of its status."
        })
final class ShowInstance implements Callable<Integer> {
    private final Session session;

    @Mixin
    private InstanceArguments arguments = new InstanceArguments();

    @Mixin
    private ReadConsistency consistency = new ReadConsistency();

    ShowInstance(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (RegistryClient client = session.connect()) {
            InstanceAnswer answer = client.getInstance(arguments.key(), consistency.options());
            Instance instance = answer.instance();
            if (answer.header().isAgeUnknown()) {
                session.terminal().notice("From " + ServiceText.source(answer.header()));
            }
            session.answer(
                    InstanceJson.of(instance),
                    () -> session.terminal()
                            .answer(InstanceText.details(
                                    instance,
                                    answer.header().registryTimeMillis(),
                                    session.terminal().style())));
        }
        return 0;
    }
}
