package io.serviceregistry.node.protocol.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.operation.StatusOperations;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.section.ConsulConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.catalog.ConsulDatacenters;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;
import io.serviceregistry.proto.v1.StatusResponse;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Serves Consul's status and membership endpoints, presenting the registry's nodes as Consul servers. Needs no quorum. */
record ConsulClusterQueries(
        StatusOperations statuses,
        ClusterTopology cluster,
        ConsulCatalogCache catalogs,
        ConsulDatacenters datacenters,
        ConsulResponses responses,
        ConsulConfig config) {
    private static final int ALIVE = 1;
    private static final int FAILED = 4;

    /** The size of a network coordinate. Round-trip times are not measured, so every node is at the origin. */
    private static final int COORDINATE_DIMENSIONS = 8;

    /**
     * Returns the leader's address, or an empty string if there is no leader. Spring's health indicator calls this without a token, so an
     * unauthorized caller gets the address that it connected to in place of the leader's.
     */
    CompletableFuture<HttpResponse> leader(ConsulRequest call) {
        InetSocketAddress localAddress = call.context().localAddress();
        return withStatus(call, this::leaderAddress)
                .exceptionallyCompose(failure -> ApiErrors.cause(failure) instanceof AuthorizationException
                        ? completedFuture(ConsulResponses.json(
                                HttpStatus.OK,
                                statuses.self().getHeader().getLeaderId().isEmpty()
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
        return withStatus(call, status -> datacenters.names());
    }

    /**
     * Serves {@code /v1/agent/self}. Consul's Go client fails unless every top-level value is an object, and {@code consul info} fails
     * without {@code Stats}.
     */
    CompletableFuture<HttpResponse> self(ConsulRequest call) {
        return findCatalog(call).thenCompose(catalog -> {
            Optional<StoredConsulNode> stored = findOwnNode(call, catalog);
            ConsulInstanceData.Node node = stored.map(StoredConsulNode::data).orElse(call.node());
            return withStatus(
                    call,
                    status -> Map.of(
                            "Config",
                            ConsulJsonBuilder.object()
                                    .put("Datacenter", config.datacenter())
                                    .put("NodeName", node.name())
                                    .put("NodeID", ConsulJsonBuilder.nodeId(node))
                                    .put("Revision", "service-registry " + status.getVersion())
                                    .put("Server", false)
                                    .put("Version", config.version()),
                            "Coord",
                            Map.of(
                                    "Vec",
                                    new double[COORDINATE_DIMENSIONS],
                                    "Error",
                                    1.5,
                                    "Adjustment",
                                    0,
                                    "Height",
                                    1e-5),
                            "DebugConfig",
                            Map.of(),
                            "Member",
                            cluster.find(node.name())
                                    .map(server -> member(server.id(), server.peer(), "consul", ALIVE))
                                    .orElseGet(() -> client(node, stored)),
                            "Meta",
                            node.meta(),
                            "Stats",
                            Map.of(
                                    "build",
                                    Map.of("version", config.version()),
                                    "consul",
                                    Map.of("leader_addr", leaderAddress(status), "server", "false"))));
        });
    }

    /** Lists the servers, the nodes that have an agent, and the caller's node. With {@code wan}, lists only the servers. */
    CompletableFuture<HttpResponse> members(ConsulRequest call) {
        boolean wan = call.flag("wan");
        return statuses.members(call.caller())
                .thenCompose(reports -> findCatalog(call).thenCompose(catalog -> {
                    Stream<ObjectNode> servers = reports.stream()
                            .map(report -> member(
                                    report.member().id() + (wan ? '.' + config.datacenter() : ""),
                                    report.member().peer(),
                                    "consul",
                                    report.status().isPresent() ? ALIVE : FAILED));
                    return responses.single(
                            call,
                            catalog.map(authorized ->
                                            authorized.catalog().storedNodes().size())
                                    .orElse(0),
                            () -> ConsulResponses.json(
                                    call,
                                    HttpStatus.OK,
                                    ConsulResponses.Rows.of(
                                            wan ? servers : Stream.concat(servers, clients(call, catalog)))));
                }));
    }

    private Stream<ObjectNode> clients(ConsulRequest call, Optional<AuthorizedConsulCatalog> catalog) {
        Optional<StoredConsulNode> own = findOwnNode(call, catalog);
        Stream<ObjectNode> others = catalog.stream()
                .flatMap(authorized -> authorized.catalog().storedNodes().values().stream()
                        .filter(node -> node.hasAgent()
                                && !node.data().name().equals(call.node().name()))
                        .filter(node -> authorized.may(AccessVerb.DISCOVER, node.listing()))
                        .map(node -> client(node.data(), Optional.of(node))));
        return Stream.concat(Stream.of(client(own.map(StoredConsulNode::data).orElse(call.node()), own)), others)
                .filter(member -> cluster.find(member.path("Name").asText()).isEmpty());
    }

    /** Returns the local catalog, or empty if it is unavailable or the caller has no grant. The cluster's status does not depend on it. */
    private CompletableFuture<Optional<AuthorizedConsulCatalog>> findCatalog(ConsulRequest call) {
        return catalogs.read(call.caller(), ReadConsistencyParameters.LOCAL)
                .handle((catalog, failure) -> Optional.ofNullable(catalog));
    }

    private static Optional<StoredConsulNode> findOwnNode(
            ConsulRequest call, Optional<AuthorizedConsulCatalog> catalog) {
        return catalog.flatMap(authorized -> authorized
                .catalog()
                .findStoredNode(call.node().name())
                .filter(node -> authorized
                        .visibleToAgent(Stream.of(node.listing()))
                        .findAny()
                        .isPresent()));
    }

    private ObjectNode client(ConsulInstanceData.Node node, Optional<StoredConsulNode> stored) {
        boolean failed = stored.filter(found -> found.state().agentFailed()).isPresent();
        return member(node.name(), new HostPort(node.address(), 0), "node", failed ? FAILED : ALIVE);
    }

    private String leaderAddress(StatusResponse status) {
        return cluster.find(status.getHeader().getLeaderId())
                .map(leader -> leader.raft().toString())
                .orElse("");
    }

    private CompletableFuture<HttpResponse> withStatus(ConsulRequest call, Function<StatusResponse, Object> body) {
        return statuses.status(call.caller())
                .thenApply(status -> ConsulResponses.json(HttpStatus.OK, body.apply(status)));
    }

    private ObjectNode member(String name, HostPort address, String role, int status) {
        ObjectNode json = ConsulJsonBuilder.object()
                .put("Name", name)
                .put("Addr", address.host())
                .put("Port", address.port())
                .put("Status", status);
        // The build is VERSION:COMMIT. Without the colon, Nomad assumes a Consul that lacks TLSSkipVerify.
        json.putObject("Tags").put("dc", config.datacenter()).put("role", role).put("build", config.version() + ':');
        return json.put("ProtocolMin", 1)
                .put("ProtocolMax", 5)
                .put("ProtocolCur", 2)
                .put("DelegateMin", 2)
                .put("DelegateMax", 5)
                .put("DelegateCur", 4);
    }
}
