package io.serviceregistry.cli.command;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.outcome.ExitCode;
import io.serviceregistry.cli.output.NodeJson;
import io.serviceregistry.cli.output.NodeText;
import io.serviceregistry.cli.output.WriteJson;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.NodeStatus;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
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
final class NodeStatuses implements Callable<Integer> {
    private final Session session;

    @Parameters(
            arity = "0..*",
            paramLabel = "HOST:PORT",
            description = "gRPC addresses of the nodes to query. Default: all known nodes.")
    private List<String> nodes = new ArrayList<>();

    NodeStatuses(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        List<String> addresses = nodes.isEmpty() ? session.allAddresses() : nodes;
        Map<String, NodeStatus> answers = new LinkedHashMap<>();
        Map<String, String> errors = new LinkedHashMap<>();
        Set<String> refusing = new HashSet<>();
        Credentials credentials =
                nodes.isEmpty() ? session.trust().usual() : session.trust().of(nodes);
        try (RegistryClient client = session.connectToEach(addresses, credentials)) {
            Map<String, CompletableFuture<NodeStatus>> asked = new LinkedHashMap<>();
            addresses.forEach(address -> asked.put(address, client.async().status(address)));
            asked.forEach((address, answer) -> {
                try {
                    answers.put(address, answer.join());
                } catch (CompletionException e) {
                    if (!(e.getCause() instanceof RegistryException refused)) {
                        throw e;
                    }
                    if (refused instanceof AccessRefusedException) {
                        refusing.add(address);
                    }
                    errors.put(address, String.valueOf(refused.getMessage()));
                }
            });
        }
        session.answer(json(addresses, answers, errors), () -> {
            session.terminal().answer(NodeText.table(addresses, answers, refusing));
            errors.forEach((address, error) -> session.terminal().notice(address + ": " + error));
        });
        if (!refusing.isEmpty()) {
            return ExitCode.REFUSED.number();
        }
        boolean allReady = errors.isEmpty() && answers.values().stream().allMatch(NodeStatus::ready);
        return (allReady ? ExitCode.OK : ExitCode.UNAVAILABLE).number();
    }

    private static ObjectNode json(
            List<String> addresses, Map<String, NodeStatus> answers, Map<String, String> errors) {
        ObjectNode json = WriteJson.empty();
        ArrayNode list = json.putArray("nodes");
        for (String address : addresses) {
            NodeStatus answer = answers.get(address);
            list.add(
                    answer == null
                            ? NodeJson.silent(address, errors.getOrDefault(address, ""))
                            : NodeJson.of(address, answer));
        }
        return json;
    }
}
