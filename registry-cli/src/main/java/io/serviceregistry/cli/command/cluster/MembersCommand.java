package io.serviceregistry.cli.command.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.cluster.MembershipChangeRunner.Goal;
import io.serviceregistry.cli.command.common.CliSession;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.Member;
import io.serviceregistry.client.Members;
import io.serviceregistry.client.NewMember;
import io.serviceregistry.client.RegistryClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code members} commands, which list and change the membership of a cluster. */
@Command(name = "members", description = "List, add, replace and remove cluster members.")
public final class MembersCommand extends CommandGroup {

    /** Lists the members. */
    @Command(name = "list", description = "List the members with their addresses and current log indexes.")
    public static final class ListAll implements Callable<Integer> {
        private final CliSession session;

        public ListAll(CliSession session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            try (RegistryClient client = session.connect()) {
                Members members = client.listMembers();
                session.print(json(members), () -> session.terminal().print(table(members)));
            }
            return 0;
        }

        private static TextTable table(Members members) {
            TextTable table = new TextTable("NODE", "VOTES", "CLIENTS", "HTTP", "NODES", "RAFT", "LOG INDEX");
            for (Member member : members.members()) {
                table.row(
                        member.nodeId(),
                        member.voter() ? "yes" : "no",
                        member.grpcAddress(),
                        member.httpAddress().isEmpty() ? "-" : member.httpAddress(),
                        member.peerAddress(),
                        member.raftAddress(),
                        MembershipChangeRunner.logIndex(member));
            }
            return table;
        }

        private static ObjectNode json(Members members) {
            ObjectNode json = WriteResultJson.empty();
            ArrayNode list = json.putArray("members");
            for (Member member : members.members()) {
                list.addObject()
                        .put("id", member.nodeId())
                        .put("voter", member.voter())
                        .put("grpc", member.grpcAddress())
                        .put("http", member.httpAddress())
                        .put("peer", member.peerAddress())
                        .put("raft", member.raftAddress())
                        .put("answers", member.status() != null);
            }
            return json;
        }
    }

    /** Adds a node as a voting member. */
    @Command(
            name = "add",
            description = {
                "Add a node to the cluster.",
                "Start the node with an empty data directory first. The command returns when the node has"
                        + " caught up and is a voter, and is safe to repeat.",
                "Waits up to --timeout if it is set, otherwise up to 10m while the cluster has a leader."
            })
    public static final class Add implements Callable<Integer> {
        private final CliSession session;

        @Parameters(index = "0", paramLabel = "NODE", description = "Node id.")
        private String node = "";

        @Option(
                names = "--grpc",
                required = true,
                paramLabel = "HOST:PORT",
                description = "The node's gRPC address for clients.")
        private String grpc = "";

        @Option(
                names = "--peer",
                required = true,
                paramLabel = "HOST:PORT",
                description = "The node's address for requests from other nodes.")
        private String peer = "";

        @Option(names = "--raft", required = true, paramLabel = "HOST:PORT", description = "The node's Raft address.")
        private String raft = "";

        @Option(
                names = "--http",
                paramLabel = "HOST:PORT",
                description = "The node's HTTP address, if HTTP is enabled.")
        private String http = "";

        public Add(CliSession session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            NewMember member = new NewMember(node, grpc, peer, raft, http);
            new MembershipChangeRunner(session).run(node, Goal.VOTES, client -> client.addMember(member));
            session.print(
                    WriteResultJson.empty().put("member", node),
                    () -> session.terminal().print("Added " + node + ": it is now a voter."));
            return 0;
        }
    }

    /** Removes and re-adds a member that has lost its data directory. */
    @Command(
            name = "replace",
            description = {
                "Replace a member that has lost its data.",
                "Start the node with an empty data directory first. The command removes the member and"
                        + " adds it again with the same addresses. Repeat it if it was interrupted.",
                "Waits up to --timeout if it is set, otherwise up to 10m while the cluster has a leader."
            })
    public static final class Replace implements Callable<Integer> {
        private final CliSession session;

        @Parameters(index = "0", paramLabel = "NODE", description = "Node id.")
        private String node = "";

        public Replace(CliSession session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            new MembershipChangeRunner(session).run(node, Goal.REPLACED, client -> client.replaceMember(node));
            session.print(
                    WriteResultJson.empty().put("member", node),
                    () -> session.terminal().print("Replaced " + node + ": it is now a voter."));
            return 0;
        }
    }

    /** Removes a member permanently. */
    @Command(
            name = "remove",
            description = {
                "Permanently remove a running or failed member.",
                "Fails unless a majority of the remaining members responds. A leader transfers its"
                        + " leadership first. A removed node can rejoin only with an empty data directory."
            })
    public static final class Remove implements Callable<Integer> {
        private final CliSession session;

        @Parameters(index = "0", paramLabel = "NODE", description = "Node id.")
        private String node = "";

        public Remove(CliSession session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            new MembershipChangeRunner(session).run(node, Goal.REMOVED, client -> client.removeMember(node));
            session.print(
                    WriteResultJson.empty().put("member", node),
                    () -> session.terminal().print("Removed " + node + '.'));
            return 0;
        }
    }
}
