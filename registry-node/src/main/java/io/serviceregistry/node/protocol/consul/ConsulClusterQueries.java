package io.serviceregistry.node.protocol.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.api.cluster.NodeStatusReport;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.operation.AdminOperations;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Serves Consul's status and membership endpoints, presenting the registry's nodes as Consul servers. Needs no quorum. */
record ConsulClusterQueries(AdminOperations administration, ClusterTopology cluster, String datacenter) {
    /** The Consul version that this API reports and was verified against. Clients enable features based on it. */
    private static final String VERSION = "1.7.3";

    private static final int ALIVE = 1;
    private static final int FAILED = 4;

    /**
     * Returns the leader's address, or an empty string if there is no leader. Spring's health indicator calls this without a token, so an
     * unauthorized caller gets the address that it connected to in place of the leader's.
     */
    CompletableFuture<HttpResponse> leader(ConsulRequest call) {
        InetSocketAddress localAddress = call.context().localAddress();
        return withStatus(
                        call,
                        status -> cluster.find(status.leaderId())
                                .map(leader -> leader.raft().toString())
                                .orElse(""))
                .exceptionallyCompose(failure -> ApiErrors.cause(failure) instanceof AuthorizationException
                        ? completedFuture(ConsulResponses.json(
                                HttpStatus.OK,
                                administration.self().leaderId().isEmpty()
                                        ? ""
                                        : new HostPort(localAddress.getHostString(), localAddress.getPort())
                                                .toString()))
                        : failedFuture(failure));
    }

    CompletableFuture<HttpResponse> peers(ConsulRequest call) {
        return withStatus(
                call,
                status -> cluster.members().stream()
                        .map(member -> member.raft().toString())
                        .toList());
    }

    CompletableFuture<HttpResponse> datacenters(ConsulRequest call) {
        return withStatus(call, status -> List.of(datacenter));
    }

    /**
     * Serves {@code /v1/agent/self}. Consul's Go client fails unless every top-level value is an object, and {@code consul info} fails
     * without {@code Stats}.
     */
    CompletableFuture<HttpResponse> self(ConsulRequest call) {
        ConsulInstanceData.Node node = call.node();
        return withStatus(
                call,
                status -> Map.of(
                        "Config",
                        ConsulJsonBuilder.object()
                                .put("Datacenter", datacenter)
                                .put("NodeName", node.name())
                                .put("Revision", "service-registry " + status.version())
                                .put("Server", false)
                                .put("Version", VERSION),
                        "DebugConfig",
                        Map.of(),
                        "Member",
                        member(node.name(), new HostPort(node.address(), 0), "node", ALIVE),
                        "Meta",
                        Map.of(),
                        "Stats",
                        Map.of("build", Map.of("version", VERSION))));
    }

    CompletableFuture<HttpResponse> members(ConsulRequest call) {
        return administration
                .members(call.caller())
                .thenApply(reports -> ConsulResponses.json(
                        HttpStatus.OK,
                        reports.stream()
                                .map(report -> member(
                                        report.member().id(),
                                        report.member().peer(),
                                        "consul",
                                        report.status().isPresent() ? ALIVE : FAILED))
                                .toList()));
    }

    private CompletableFuture<HttpResponse> withStatus(ConsulRequest call, Function<NodeStatusReport, Object> body) {
        return administration
                .status(call.caller())
                .thenApply(status -> ConsulResponses.json(HttpStatus.OK, body.apply(status)));
    }

    private ObjectNode member(String name, HostPort address, String role, int status) {
        ObjectNode json = ConsulJsonBuilder.object()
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
