package io.serviceregistry.cli.command.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.cluster.MembershipChangeRunner.Goal;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.NodeStatusFormatter;
import io.serviceregistry.internal.port.DefaultPorts;
import io.serviceregistry.proto.v1.AddMemberRequest;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.RemoveMemberRequest;
import io.serviceregistry.proto.v1.ReplaceMemberRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code members} commands, which list and change the membership of a cluster. */
@Command(name = "members", description = "List, add, replace and remove cluster members.")
public final class MembersCliCommand extends CommandGroup {

    @Command(name = "list", description = "List the members with their addresses and current log indexes.")
    public static final class ListAll extends CliCommand {

        @Override
        protected void execute() {
            List<Member> members = session.admin()
                    .call(AdminServiceGrpc.getListMembersMethod())
                    .getMembersList();
            Set<String> stalled = new TreeSet<>();
            members.forEach(member -> stalled.addAll(member.getStatus().getStalledMembersList()));
            ObjectNode json = json(members);
            stalled.forEach(node -> json.withArrayProperty("stalled_members").add(node));
            session.print(json, table(members));
            NodeStatusFormatter.describeStalled(stalled).ifPresent(session.terminal()::notice);
            RejectedMembers.printReasons(session, members);
        }

        private static TextTable table(List<Member> members) {
            TextTable table = new TextTable("NODE", "VOTES", "CLIENTS", "HTTP", "NODES", "RAFT", "LOG INDEX");
            for (Member member : members) {
                table.row(
                        member.getNodeId(),
                        member.getVoter() ? "yes" : "no",
                        member.getGrpcAddress().isEmpty() ? "-" : member.getGrpcAddress(),
                        member.getHttpAddress().isEmpty() ? "-" : member.getHttpAddress(),
                        member.getPeerAddress(),
                        member.getRaftAddress(),
                        MembershipChangeRunner.logIndex(member));
            }
            return table;
        }

        private static ObjectNode json(List<Member> members) {
            ObjectNode json = WriteResultJson.empty();
            ArrayNode list = json.putArray("members");
            for (Member member : members) {
                list.addObject()
                        .put("id", member.getNodeId())
                        .put("voter", member.getVoter())
                        .put("grpc", member.getGrpcAddress())
                        .put("http", member.getHttpAddress())
                        .put("peer", member.getPeerAddress())
                        .put("raft", member.getRaftAddress())
                        .put("answers", member.hasStatus());
            }
            return json;
        }
    }

    @Command(
            name = "add",
            description = {
                "Add a node to the cluster.",
                "Start the node with an empty data directory first. The command returns when the node has"
                        + " caught up and is a voter, and is safe to repeat.",
                "Waits up to --timeout if it is set, otherwise up to 10m while the cluster has a leader."
            })
    public static final class Add extends CliCommand {

        @Parameters(
                index = "0",
                paramLabel = "NODE=HOST",
                description = "Node id and host. The host may be omitted if --grpc, --peer and --raft are given.")
        private String nodeAndHost = "";

        @Option(
                names = "--grpc",
                paramLabel = "HOST:PORT",
                description = "The node's gRPC address for clients. Default: HOST:7401.")
        private String grpc = "";

        @Option(
                names = "--peer",
                paramLabel = "HOST:PORT",
                description = "The node's address for requests from other nodes. Default: HOST:7701.")
        private String peer = "";

        @Option(
                names = "--raft",
                paramLabel = "HOST:PORT",
                description = "The node's Raft address. Default: HOST:7601.")
        private String raft = "";

        @Option(
                names = "--http",
                paramLabel = "HOST:PORT",
                description = "The node's HTTP address. Default: HOST:7501.")
        private String http = "";

        @Override
        protected void execute() {
            AddMemberRequest member = member();
            String node = member.getNodeId();
            new MembershipChangeRunner(session)
                    .run(node, Goal.VOTES, admin -> admin.callAsync(AdminServiceGrpc.getAddMemberMethod(), member));
            session.print(WriteResultJson.empty().put("member", node), "Added " + node + ": it is now a voter.");
        }

        private AddMemberRequest member() {
            String[] parts = nodeAndHost.split("=", 2);
            if (parts.length == 1 && (grpc.isEmpty() || peer.isEmpty() || raft.isEmpty())) {
                throw new IllegalArgumentException(nodeAndHost + " has no host (expected: " + nodeAndHost
                        + "=HOST, or --grpc, --peer and --raft)");
            }
            String host = parts.length == 1 ? null : parts[1];
            return AddMemberRequest.newBuilder()
                    .setNodeId(parts[0])
                    .setGrpcAddress(address(grpc, host, DefaultPorts.GRPC))
                    .setPeerAddress(address(peer, host, DefaultPorts.PEER))
                    .setRaftAddress(address(raft, host, DefaultPorts.RAFT))
                    .setHttpAddress(address(http, host, DefaultPorts.HTTP))
                    .build();
        }

        private static String address(String given, @Nullable String host, int defaultPort) {
            return given.isEmpty() && host != null ? DefaultPorts.address(host, defaultPort) : given;
        }
    }

    @Command(
            name = "replace",
            description = {
                "Replace a member that has lost its data.",
                "Start the node with an empty data directory first. The command removes the member and"
                        + " adds it again with the same addresses. Repeat it if it was interrupted.",
                "Waits up to --timeout if it is set, otherwise up to 10m while the cluster has a leader."
            })
    public static final class Replace extends CliCommand {

        @Parameters(index = "0", paramLabel = "NODE", description = "Node id.")
        private String node = "";

        @Override
        protected void execute() {
            var request = ReplaceMemberRequest.newBuilder().setNodeId(node).build();
            new MembershipChangeRunner(session)
                    .run(
                            node,
                            Goal.REPLACED,
                            admin -> admin.callAsync(AdminServiceGrpc.getReplaceMemberMethod(), request));
            session.print(WriteResultJson.empty().put("member", node), "Replaced " + node + ": it is now a voter.");
        }
    }

    @Command(
            name = "remove",
            description = {
                "Permanently remove a running or failed member.",
                "Fails unless a majority of the remaining members responds. A leader transfers its"
                        + " leadership first. A removed node can rejoin only with an empty data directory."
            })
    public static final class Remove extends CliCommand {

        @Parameters(index = "0", paramLabel = "NODE", description = "Node id.")
        private String node = "";

        @Override
        protected void execute() {
            var request = RemoveMemberRequest.newBuilder().setNodeId(node).build();
            new MembershipChangeRunner(session)
                    .run(
                            node,
                            Goal.REMOVED,
                            admin -> admin.callAsync(AdminServiceGrpc.getRemoveMemberMethod(), request));
            session.print(WriteResultJson.empty().put("member", node), "Removed " + node + '.');
        }
    }
}
