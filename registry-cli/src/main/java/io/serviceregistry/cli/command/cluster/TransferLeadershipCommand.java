package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.AnswerHeader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code transfer-leadership} command, which makes another node the Raft leader. */
@Command(name = "transfer-leadership", description = "Transfer leadership to another node.")
public final class TransferLeadershipCommand extends CliCommand {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NODE",
            description = "Id of the new leader. Default: any other node.")
    private String node = "";

    @Override
    protected void execute() {
        AnswerHeader header = session.client().transferLeadership(node);
        session.print(WriteResultJson.empty().put("leader", header.leaderId()), "Leader: " + header.leaderId());
    }
}
