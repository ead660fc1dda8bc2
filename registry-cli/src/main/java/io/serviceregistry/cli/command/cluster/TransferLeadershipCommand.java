package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.command.common.CliSession;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.RegistryClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code transfer-leadership} command, which makes another node the Raft leader. */
@Command(name = "transfer-leadership", description = "Transfer leadership to another node.")
public final class TransferLeadershipCommand implements Callable<Integer> {
    private final CliSession session;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NODE",
            description = "Id of the new leader. Default: any other node.")
    private String node = "";

    public TransferLeadershipCommand(CliSession session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (RegistryClient client = session.connect()) {
            AnswerHeader header = client.transferLeadership(node);
            session.print(
                    WriteResultJson.empty().put("leader", header.leaderId()),
                    () -> session.terminal().print("Leader: " + header.leaderId()));
        }
        return 0;
    }
}
