package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.cli.compose.ComposeContainer;
import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The containers of the application, those that the user has allowed faults to hit, and the instances that they had before the first
 * fault. Only {@link #containerOf} is thread-safe.
 */
public final class ApplicationContainers {
    /** Matches the host of an endpoint. {@link java.net.URI} rejects the underscores in the names of containers. */
    private static final Pattern HOST = Pattern.compile("^(?:[^/]*//)?(?:\\[([^]]+)]|([^:/]+))");

    private final Supplier<List<ComposeContainer>> inspect;
    private final List<ComposeContainer> named;
    private final List<String> nodeServices;
    private volatile List<ComposeContainer> project;
    private List<InstanceSpec> instances = List.of();

    /** The containers that one fault hits. */
    public record Group(String name, List<ComposeContainer> containers) {}

    private ApplicationContainers(
            Supplier<List<ComposeContainer>> inspect,
            List<ComposeContainer> project,
            List<String> nodeServices,
            List<ComposeContainer> named) {
        this.project = project;
        this.nodeServices = nodeServices;
        this.inspect = inspect;
        this.named = named;
    }

    /** Selects the containers of the given services. Throws if a service is unknown or a node, or if a container does not run or has a sidecar. */
    public static ApplicationContainers select(
            Supplier<List<ComposeContainer>> inspect, List<ComposeNode> nodes, List<String> services) {
        List<ComposeContainer> project = inspect.get();
        List<String> ofNodes = nodes.stream().map(ComposeNode::service).toList();
        List<String> known = project.stream()
                .map(ComposeContainer::service)
                .filter(service -> !ofNodes.contains(service))
                .distinct()
                .toList();
        for (String service : services) {
            if (!known.contains(service)) {
                throw new IllegalArgumentException("--services: '" + service
                        + (ofNodes.contains(service)
                                ? "' is a registry node"
                                : "' has no container in this Compose project")
                        + (known.isEmpty()
                                ? " (start your application first)"
                                : " (expected: " + String.join(", ", known) + ')'));
            }
        }
        List<ComposeContainer> named = project.stream()
                .filter(container -> services.contains(container.service()))
                .toList();
        for (ComposeContainer container : named) {
            if (!container.isRunning()) {
                throw new IllegalArgumentException("--services: the container " + container.name() + " is "
                        + container.state() + " (expected: running)");
            }
            for (ComposeContainer other : project) {
                if (other.networkMode().equals("container:" + container.id())) {
                    throw new IllegalArgumentException("--services: " + other.name() + " uses the network of "
                            + container.name() + ", and would lose it in a restart: give it its own");
                }
            }
        }
        return new ApplicationContainers(inspect, project, ofNodes, named);
    }

    public List<ComposeContainer> named() {
        return named;
    }

    /** Returns the possible targets of a fault. Throws if zones are requested, but no container has one. */
    public List<Group> groups(FaultScope scope) {
        if (scope == FaultScope.REPLICA) {
            return named.stream()
                    .map(container -> new Group(container.name(), List.of(container)))
                    .toList();
        }
        List<Group> zones = instancesOf(named).stream()
                .map(InstanceSpec::zone)
                .filter(zone -> !zone.isEmpty())
                .distinct()
                .sorted()
                .map(this::groupOf)
                .toList();
        if (zones.isEmpty()) {
            throw new IllegalArgumentException(
                    "--scope zone: no container of --services has registered its address with a zone");
        }
        return zones;
    }

    /** Returns the leases of the containers' instances or, if they have none, of all instances. */
    public List<LeasePolicy> leasesOf(List<ComposeContainer> containers) {
        List<InstanceSpec> own = instancesOf(containers);
        return (own.isEmpty() ? instances : own)
                .stream().map(InstanceSpec::lease).toList();
    }

    /** Returns the named containers of each service in the registry. Several Compose services may run one of those. */
    public Map<String, List<ComposeContainer>> byRegisteredService() {
        Map<String, List<ComposeContainer>> services = new TreeMap<>();
        for (ComposeContainer container : named) {
            instancesOf(List.of(container)).stream()
                    .map(instance -> instance.key().service())
                    .distinct()
                    .forEach(service -> services.computeIfAbsent(service, key -> new ArrayList<>())
                            .add(container));
        }
        return services;
    }

    public CrashDetector newNodeCrashDetector() {
        return new CrashDetector(
                () -> inspect.get().stream().filter(this::isNode).toList(), node -> true);
    }

    /** Returns a detector for all containers of the application, named or not. */
    CrashDetector newCrashDetector() {
        return new CrashDetector(
                this::inspectAgain,
                container -> named.stream().anyMatch(one -> one.id().equals(container.id())));
    }

    /** Returns the current state of all containers other than the nodes. */
    List<ComposeContainer> inspectAgain() {
        project = inspect.get();
        return project.stream().filter(container -> !isNode(container)).toList();
    }

    /** Returns the name of the container that runs an instance, or the empty string unless exactly one matches. */
    String containerOf(InstanceSpec instance) {
        List<ComposeContainer> matches = project.stream()
                .filter(container -> !isNode(container) && runs(container, instance))
                .toList();
        return matches.size() == 1 ? matches.get(0).name() : "";
    }

    /** Names the services that share no network with a node, and the network that they lack. */
    Optional<String> findMissingNetwork() {
        List<String> services = running()
                .filter(this::isDetached)
                .map(ComposeContainer::service)
                .distinct()
                .toList();
        return services.isEmpty()
                ? Optional.empty()
                : Optional.of("the nodes' network " + String.join(" or ", nodeNetworks()) + " is missing in "
                        + String.join(", ", services)
                        + ": add it to 'networks' of each service that uses the registry"
                        + (nodeNetworks().contains(project.get(0).project() + "_default") ? ", as 'default'" : ""));
    }

    /** Returns true if there are named containers, and no container of the application shares a network with a node. */
    boolean areAllDetached() {
        return !named.isEmpty() && running().allMatch(this::isDetached);
    }

    void setInstances(List<InstanceSpec> instances) {
        this.instances = List.copyOf(instances);
    }

    /** Returns true if some service has no replica or instance outside these containers. */
    boolean runWholeService(List<ComposeContainer> containers) {
        List<InstanceSpec> hit = instancesOf(containers);
        if (hit.isEmpty()) {
            return containers.stream()
                    .anyMatch(one -> named.stream()
                            .filter(other -> other.service().equals(one.service()))
                            .allMatch(containers::contains));
        }
        return hit.stream()
                .anyMatch(one -> instances.stream()
                        .filter(other -> other.key().service().equals(one.key().service()))
                        .allMatch(hit::contains));
    }

    List<InstanceSpec> instancesOf(List<ComposeContainer> containers) {
        return instances.stream()
                .filter(instance -> containers.stream().anyMatch(container -> runs(container, instance)))
                .toList();
    }

    private boolean isNode(ComposeContainer container) {
        return nodeServices.contains(container.service());
    }

    private Stream<ComposeContainer> running() {
        return project.stream().filter(container -> container.isRunning() && !isNode(container));
    }

    private boolean isDetached(ComposeContainer container) {
        return !container.addresses().isEmpty() && Collections.disjoint(container.networks(), nodeNetworks());
    }

    private List<String> nodeNetworks() {
        return project.stream()
                .filter(this::isNode)
                .flatMap(node -> node.networks().stream())
                .distinct()
                .toList();
    }

    private Group groupOf(String zone) {
        List<ComposeContainer> members = named.stream()
                .filter(container -> instancesOf(List.of(container)).stream()
                        .anyMatch(instance -> instance.zone().equals(zone)))
                .toList();
        return new Group(
                members.stream()
                        .map(ComposeContainer::name)
                        .collect(Collectors.joining(", ", "zone " + zone + " (", ")")),
                members);
    }

    private static boolean runs(ComposeContainer container, InstanceSpec instance) {
        return container.hostNames().contains(instance.key().instanceId())
                || (instance.endpoints().isEmpty() && instance.key().service().equals(container.service()))
                || instance.endpoints().stream()
                        .map(endpoint -> HOST.matcher(endpoint.uri()))
                        .filter(Matcher::find)
                        .map(host -> host.group(1) != null ? host.group(1) : host.group(2))
                        .anyMatch(host -> container.addresses().contains(host)
                                || container.hostNames().contains(host));
    }
}
