package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import org.jspecify.annotations.Nullable;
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
    private @Nullable String node;

    @Override
    protected void execute() {
        if (node != null && node.isBlank()) {
            throw new IllegalArgumentException("NODE: empty (expected: the id of a node; omit it for any other node)");
        }
        var request = TransferLeadershipRequest.newBuilder()
                .setNodeId(node == null ? "" : node)
                .build();
        String leader = session.admin()
                .call(AdminServiceGrpc.getTransferLeadershipMethod(), request)
                .getHeader()
                .getLeaderId();
        session.print(WriteResultJson.empty().put("leader", leader), "Leader: " + leader);
    }
}
