package io.serviceregistry.cli.command.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CliCredentials;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.json.NodeStatusJson;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.FederationFormatter;
import io.serviceregistry.cli.output.text.NodeStatusFormatter;
import io.serviceregistry.cli.text.EnumNames;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.federation.RemoteLinkStatus;
import io.serviceregistry.client.federation.RemoteLinks;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.internal.ReplicaFeatureLevels;
import io.serviceregistry.internal.SizeSyntax;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.ReplicaStatus;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code status} command, which prints the status that each node reports about itself. */
@Command(
        name = "status",
        description = {
            "Show the status of each node.",
            "Works without a quorum. Exits with 0 if all nodes respond and are ready, with 7 if any"
                    + " node denies access, and with 4 otherwise."
        })
public final class NodeStatusCommand extends CliCommand {
    /** The share of the limit on data above which the output warns, as the alert does. */
    private static final double NEARLY_FULL = 0.8;

    @Parameters(
            arity = "0..*",
            paramLabel = "HOST:PORT",
            description = "gRPC addresses of the nodes to query. Default: all known nodes.")
    private List<String> nodes = new ArrayList<>();

    @Override
    protected void execute() {
        List<String> addresses = nodes.isEmpty() ? session.allAddresses() : nodes;
        Map<String, StatusResponse> statuses = new LinkedHashMap<>();
        Map<String, String> errors = new LinkedHashMap<>();
        Set<String> denied = new HashSet<>();
        List<String> suspensions = new ArrayList<>();
        List<StatusResponse> suspendingExpiry = new ArrayList<>();
        Set<String> stalled = new TreeSet<>();
        List<StatusResponse> limited = new ArrayList<>();
        List<String> holders = new ArrayList<>();
        Set<String> olderReplicas = new TreeSet<>();
        Map<String, List<RemoteLinkStatus>> links = new LinkedHashMap<>();
        CliCredentials credentials = nodes.isEmpty()
                ? session.credentialsResolver().forDefaultNodes()
                : session.credentialsResolver().of(nodes);
        try (RegistryClient client = session.connectToEach(addresses, credentials)) {
            Map<String, CompletableFuture<StatusResponse>> requests = new LinkedHashMap<>();
            addresses.forEach(address -> requests.put(
                    address, AdminCalls.of(client).at(address).callAsync(AdminServiceGrpc.getStatusMethod())));
            requests.forEach((address, response) -> {
                try {
                    StatusResponse status = response.join();
                    statuses.put(address, status);
                    if (!status.getLocksSuspendedReason().isEmpty()) {
                        suspensions.add(status.getLocksSuspendedReason());
                    }
                    if (!status.getExpirySuspendedReason().isEmpty()) {
                        suspendingExpiry.add(status);
                    }
                    stalled.addAll(status.getStalledMembersList());
                    if (!status.getReplica()
                            && status.getHoldsFeatureLevel()
                            && status.getFeatureLevel() < status.getSupportedFeatureLevel()) {
                        holders.add(status.getHeader().getNodeId());
                    }
                    olderReplicas.addAll(replicasThatHoldTheLevel(status));
                    if (status.getMaxDataSizeBytes() > 0) {
                        limited.add(status);
                    }
                } catch (CompletionException e) {
                    if (!(e.getCause() instanceof RegistryException failure)) {
                        throw e;
                    }
                    if (failure instanceof AccessRefusedException) {
                        denied.add(address);
                    }
                    errors.put(address, String.valueOf(failure.getMessage()));
                }
            });
            links.putAll(links(client, statuses.keySet()));
        }
        ObjectNode json = json(addresses, statuses, errors, links);
        // Only the leader adds why a remote cannot be queried.
        Optional<String> suspension = suspensions.stream().max(Comparator.comparingInt(String::length));
        suspension.ifPresent(reason -> json.put("locks_suspended_reason", reason));
        for (StatusResponse leader : suspendingExpiry) {
            json.put("expiry_suspended_reason", leader.getExpirySuspendedReason());
            String cause = EnumNames.upperCase(leader.getExpirySuspendedCause());
            json.put("expiry_suspended_cause", cause.equals(EnumNames.UNRECOGNIZED) ? "UNKNOWN" : cause);
        }
        stalled.forEach(node -> json.withArrayProperty("stalled_members").add(node));
        holders.forEach(node -> json.withArrayProperty("feature_level_held_by").add(node));
        olderReplicas.forEach(
                node -> json.withArrayProperty("feature_level_held_by").add(node));
        // Only the voters determine the limit.
        Optional<StatusResponse> smallest = limited.stream()
                .min(Comparator.comparing(StatusResponse::getReplica)
                        .thenComparingLong(StatusResponse::getSupportedDataSizeBytes));
        smallest.ifPresent(node -> json.put("data_size_bytes", node.getDataSizeBytes())
                .put("max_data_size_bytes", node.getMaxDataSizeBytes()));
        session.print(json, () -> {
            session.terminal().print(NodeStatusFormatter.table(addresses, statuses, denied));
            FederationFormatter.summary(links.values()).ifPresent(session.terminal()::print);
            suspension.ifPresent(reason -> session.terminal().print("Locks are suspended: " + reason));
            suspendingExpiry.forEach(leader ->
                    session.terminal().print("Lease expiry is suspended: " + leader.getExpirySuspendedReason()));
            NodeStatusFormatter.describeStalled(stalled).ifPresent(session.terminal()::print);
            smallest.filter(node -> node.getDataSizeBytes() > NEARLY_FULL * node.getMaxDataSizeBytes())
                    .ifPresent(node -> session.terminal().print(describeNearlyFull(node)));
            if (!holders.isEmpty()) {
                session.terminal()
                        .print("The feature level is held by " + String.join(", ", holders)
                                + ". You can roll back until all members have run for a day, or until you run: "
                                + session.suggest("upgrade finalize"));
            }
            if (!olderReplicas.isEmpty()) {
                session.terminal()
                        .print("The feature level is held by replicas of an older version: "
                                + String.join(", ", olderReplicas) + ". Upgrade or stop them.");
            }
            errors.forEach((address, error) -> session.terminal().notice(address + ": " + error));
        });

        boolean allReady = errors.isEmpty() && statuses.values().stream().allMatch(StatusResponse::getReady);
        CliExitCode readiness = allReady ? CliExitCode.OK : CliExitCode.UNAVAILABLE;
        exitWith((denied.isEmpty() ? readiness : CliExitCode.REFUSED).number());
    }

    private static List<String> replicasThatHoldTheLevel(StatusResponse voter) {
        int supported = voter.getSupportedFeatureLevel();
        if (voter.getFeatureLevel() >= supported) {
            return List.of();
        }
        return voter.getReplicasList().stream()
                .filter(replica ->
                        ReplicaFeatureLevels.of(replica.getVersion()).orElse(supported) <= voter.getFeatureLevel())
                .map(ReplicaStatus::getNodeId)
                .toList();
    }

    private String describeNearlyFull(StatusResponse smallest) {
        return "The data takes " + SizeSyntax.describe(smallest.getDataSizeBytes()) + " of its limit of "
                + SizeSyntax.describe(smallest.getMaxDataSizeBytes())
                + (smallest.getReplica()
                        ? ""
                        : ". " + smallest.getHeader().getNodeId() + " allows "
                                + SizeSyntax.describe(smallest.getSupportedDataSizeBytes()))
                + ". To see the largest users, run: "
                + session.suggest("quota list");
    }

    /** Returns the federation links of each node that has any. Omits a node that fails or denies the request. */
    private static Map<String, List<RemoteLinkStatus>> links(RegistryClient client, Set<String> addresses) {
        Map<String, CompletableFuture<List<RemoteLinkStatus>>> requests = new LinkedHashMap<>();
        addresses.forEach(address -> requests.put(
                address,
                client.async()
                        .listRemotes(address)
                        .thenApply(RemoteLinks::remotes)
                        .exceptionally(failure -> List.of())));
        Map<String, List<RemoteLinkStatus>> links = new LinkedHashMap<>();
        requests.forEach((address, response) -> links.put(address, response.join()));
        links.values().removeIf(List::isEmpty);
        return links;
    }

    private static ObjectNode json(
            List<String> addresses,
            Map<String, StatusResponse> statuses,
            Map<String, String> errors,
            Map<String, List<RemoteLinkStatus>> links) {
        ObjectNode json = WriteResultJson.empty();
        ArrayNode list = json.putArray("nodes");
        for (String address : addresses) {
            StatusResponse response = statuses.get(address);
            ObjectNode node = response == null
                    ? NodeStatusJson.unreachable(address, errors.getOrDefault(address, ""))
                    : NodeStatusJson.of(address, response);
            links.getOrDefault(address, List.of())
                    .forEach(remote ->
                            node.withArrayProperty("remotes").add(remote.link().name()));
            list.add(node);
        }
        return json;
    }
}
