package io.serviceregistry.cli.compose;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A container of a Compose project, at the time when it was inspected.
 *
 * @param state Docker's status, such as {@code running}, {@code paused} or {@code exited}
 * @param addresses its IP addresses, of which it has none if it uses the network of the host or of another container
 * @param hostNames the names under which other containers reach it, some of which its replicas share
 * @param networkMode Docker's network mode, which is {@code container:ID} for a sidecar
 * @param restarts how often its restart policy has started it since the last {@code docker start}
 * @param exitCode the exit code of its process, if it does not run
 */
public record ComposeContainer(
        String id,
        String name,
        String project,
        String service,
        String state,
        Set<String> addresses,
        Set<String> hostNames,
        String networkMode,
        Set<String> networks,
        int restarts,
        int exitCode) {
    public boolean isRunning() {
        return state.equals("running");
    }

    /** Returns the containers with these ids, sorted by name. */
    static List<ComposeContainer> inspect(ExternalProgram docker, List<String> ids) {
        String json = docker.runChecked(
                Stream.concat(Stream.of("inspect"), ids.stream()).toArray(String[]::new));
        List<ComposeContainer> containers = new ArrayList<>();
        try {
            new ObjectMapper().readTree(json).forEach(container -> containers.add(parse(container)));
        } catch (JsonProcessingException e) {
            throw new ComposeException("'docker inspect' printed invalid JSON: " + e.getOriginalMessage());
        }
        containers.sort(Comparator.comparing(ComposeContainer::name));
        return containers;
    }

    private static ComposeContainer parse(JsonNode json) {
        String name = json.path("Name").asText().replaceFirst("^/", "");
        Set<String> addresses = new TreeSet<>();
        Set<String> hostNames =
                new TreeSet<>(List.of(name, json.at("/Config/Hostname").asText()));
        for (JsonNode network : json.at("/NetworkSettings/Networks")) {
            addresses.add(network.path("IPAddress").asText());
            addresses.add(network.path("GlobalIPv6Address").asText());
            network.path("Aliases").forEach(alias -> hostNames.add(alias.asText()));
        }
        addresses.remove("");
        Set<String> networks = new TreeSet<>();
        json.at("/NetworkSettings/Networks").fieldNames().forEachRemaining(networks::add);
        JsonNode labels = json.at("/Config/Labels");
        return new ComposeContainer(
                json.path("Id").asText(),
                name,
                labels.path("com.docker.compose.project").asText(),
                labels.path("com.docker.compose.service").asText(),
                json.at("/State/Status").asText(),
                addresses,
                hostNames,
                json.at("/HostConfig/NetworkMode").asText(),
                networks,
                json.path("RestartCount").asInt(),
                json.at("/State/ExitCode").asInt());
    }
}
