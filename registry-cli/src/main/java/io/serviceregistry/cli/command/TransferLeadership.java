package io.serviceregistry.cli.command;

import io.serviceregistry.cli.output.WriteJson;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.RegistryClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code transfer-leadership} command, which makes another node the Raft leader. */
@Command(name = "transfer-leadership", description = "Transfer leadership to another node.")
final class TransferLeadership implements Callable<Integer> {
    private final Session session;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NODE",
            description = "Id of the new leader. Default: any other node.")
    private String node = "";

    TransferLeadership(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (RegistryClient client = session.connect()) {
            AnswerHeader header = client.transferLeadership(node);
            session.answer(
                    WriteJson.empty().put("leader", header.leaderId()),
                    () -> session.terminal().answer("Leader: " + header.leaderId()));
        }
        return 0;
    }
}
