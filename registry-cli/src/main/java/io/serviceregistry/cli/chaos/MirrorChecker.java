package io.serviceregistry.cli.chaos;

import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ClusterResult;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServicePage;
import io.serviceregistry.client.ServicesQuery;
import io.serviceregistry.client.federation.MirrorStatus;
import io.serviceregistry.client.federation.RemoteLinkStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Checks that every node serves its mirrors while a link is cut, and that they catch up afterwards. */
final class MirrorChecker {
    private final Map<String, RegistryClient> clientsByNode;
    private final ChaosRecorder recorder;

    MirrorChecker(Map<String, RegistryClient> clientsByNode, ChaosRecorder recorder) {
        this.clientsByNode = clientsByNode;
        this.recorder = recorder;
    }

    /** Reads every mirror on every node, records a violation for each node that fails, and returns a summary for the log. */
    String readAll() {
        List<ClusterResult<ServicePage>> served = new ArrayList<>();
        clientsByNode.forEach((node, client) -> {
            try {
                for (RemoteLinkStatus remote : client.listRemotes().remotes()) {
                    for (String namespace : remote.link().namespaces()) {
                        served.add(client.discovery(
                                        ClusterChoice.named(remote.link().name()))
                                .listServices(ServicesQuery.of(namespace)));
                    }
                }
            } catch (RegistryException e) {
                recorder.addViolation("Availability: " + node + " does not serve its mirrors while the link is cut: "
                        + e.getMessage());
            }
        });
        return served.size() + " mirrors were served, "
                + served.stream().filter(ClusterResult::stale).count() + " of them stale"
                + served.stream()
                        .map(page -> page.value().header())
                        .filter(header -> !header.isAgeUnknown())
                        .map(AnswerHeader::age)
                        .filter(Objects::nonNull)
                        .max(Comparator.naturalOrder())
                        .map(age -> ", at most " + HumanDuration.format(age) + " old")
                        .orElse("");
    }

    /** Describes a mirror that is older than the given age, or a node that does not respond. Returns empty if there is none. */
    Optional<String> findOlderThan(Duration maxAge) {
        for (Map.Entry<String, RegistryClient> node : clientsByNode.entrySet()) {
            try {
                for (RemoteLinkStatus remote : node.getValue().listRemotes().remotes()) {
                    for (MirrorStatus mirror : remote.mirrors()) {
                        Duration age = mirror.age();
                        if (age == null || age.compareTo(maxAge) > 0) {
                            return Optional.of((remote.link().name() + '/' + mirror.namespace() + " is "
                                            + mirror.state() + " on " + node.getKey() + ". " + mirror.errorMessage())
                                    .strip());
                        }
                    }
                }
            } catch (RegistryException e) {
                return Optional.of(node.getKey() + " does not respond: " + e.getMessage());
            }
        }
        return Optional.empty();
    }
}
