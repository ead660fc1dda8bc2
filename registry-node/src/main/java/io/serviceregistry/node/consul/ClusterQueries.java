package io.serviceregistry.node.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.service.Administration;
import io.serviceregistry.node.service.DeniedException;
import io.serviceregistry.node.service.NodeStatus;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Serves Consul's status and membership endpoints, presenting the registry's nodes as Consul servers. Needs no quorum. */
record ClusterQueries(Administration administration, Cluster cluster, String datacenter) {
    /** The Consul version that this API reports and was verified against. Clients enable features based on it. */
    private static final String VERSION = "1.7.3";

    private static final int ALIVE = 1;
    private static final int FAILED = 4;

    /**
     * Returns the leader's address, or an empty string if there is no leader. Spring's health indicator calls this without a token, so an
     * unauthorized caller gets the address that it connected to in place of the leader's.
     */
    CompletableFuture<HttpResponse> leader(Call call) {
        InetSocketAddress called = call.context().localAddress();
        return look(
                        call,
                        status -> cluster.find(status.leaderId())
                                .map(leader -> leader.raft().toString())
                                .orElse(""))
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof DeniedException
                        ? completedFuture(Answers.json(
                                HttpStatus.OK,
                                administration.self().leaderId().isEmpty()
                                        ? ""
                                        : new Address(called.getHostString(), called.getPort()).toString()))
                        : failedFuture(failure));
    }

    CompletableFuture<HttpResponse> peers(Call call) {
        return look(
                call,
                status -> cluster.members().stream()
                        .map(member -> member.raft().toString())
                        .toList());
    }

    CompletableFuture<HttpResponse> datacenters(Call call) {
        return look(call, status -> List.of(datacenter));
    }

    /**
     * Serves {@code /v1/agent/self}. Consul's Go client fails unless every top-level value is an object, and {@code consul info} fails
     * without {@code Stats}.
     */
    CompletableFuture<HttpResponse> self(Call call) {
        Document.Node node = call.node();
        return look(
                call,
                status -> Map.of(
                        "Config",
                        Shapes.object()
                                .put("Datacenter", datacenter)
                                .put("NodeName", node.name())
                                .put("Revision", "service-registry " + status.version())
                                .put("Server", false)
                                .put("Version", VERSION),
                        "DebugConfig",
                        Map.of(),
                        "Member",
                        member(node.name(), new Address(node.address(), 0), "node", ALIVE),
                        "Meta",
                        Map.of(),
                        "Stats",
                        Map.of("build", Map.of("version", VERSION))));
    }

    CompletableFuture<HttpResponse> members(Call call) {
        return administration
                .members(call.caller())
                .thenApply(reports -> Answers.json(
                        HttpStatus.OK,
                        reports.stream()
                                .map(report -> member(
                                        report.member().id(),
                                        report.member().peer(),
                                        "consul",
                                        report.status().isPresent() ? ALIVE : FAILED))
                                .toList()));
    }

    private CompletableFuture<HttpResponse> look(Call call, Function<NodeStatus, Object> answer) {
        return administration
                .status(call.caller())
                .thenApply(status -> Answers.json(HttpStatus.OK, answer.apply(status)));
    }

    private ObjectNode member(String name, Address address, String role, int status) {
        ObjectNode json = Shapes.object()
                .put("Name", name)
                .put("Addr", address.host())
                .put("Port", address.port())
                .put("Status", status);
        json.putObject("Tags").put("dc", datacenter).put("role", role).put("build", VERSION);
        return json.put("ProtocolMin", 1)
                .put("ProtocolMax", 5)
                .put("ProtocolCur", 2)
                .put("DelegateMin", 2)
                .put("DelegateMax", 5)
                .put("DelegateCur", 4);
    }
}
