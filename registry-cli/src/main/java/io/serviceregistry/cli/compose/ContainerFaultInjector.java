package io.serviceregistry.cli.compose;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Injects faults into containers. The {@link FaultJournal} reverts them. Not thread-safe. */
public final class ContainerFaultInjector {
    private static final String NETWORKS = "{{json .NetworkSettings.Networks}}";
    private static final String PACKET_LOSS_RULE =
            "INPUT ! -i lo -m statistic --mode random --probability 0.33 -j DROP";
    private static final String ENVIRONMENT = "{{range .Config.Env}}{{.}}\n{{end}}";
    private static final String AUTO_REPLACE = "REGISTRY_MEMBERSHIP_AUTO_REPLACE=true";
    private static final int MIN_NODES_TO_RECOVER = 3;
    private static final String CPU_LIMITS =
            "{{.HostConfig.NanoCpus}} {{.HostConfig.CpuQuota}} {{.HostConfig.CpuPeriod}}";
    private static final long DEFAULT_CPU_PERIOD_MICROS = 100_000;

    private final Map<ComposeNode, NodeVolume> volumes = new HashMap<>();
    private final ExternalProgram docker;
    private final FaultJournal journal;
    private final LinkCutter cutter;
    private final DatacenterLink link;

    ContainerFaultInjector(ExternalProgram docker, FaultJournal journal, DatacenterLink link) {
        this.docker = docker;
        this.journal = journal;
        this.cutter = new LinkCutter(docker, journal);
        this.link = link;
    }

    /** Returns the reason why a fault cannot be injected into these nodes, or empty if it can. Changes no file. */
    public Optional<String> unsupportedReason(ContainerFault fault, List<ComposeNode> nodes) {
        if (fault.losesData() && nodes.size() < MIN_NODES_TO_RECOVER) {
            return Optional.of(
                    "a cluster of fewer than " + MIN_NODES_TO_RECOVER + " nodes cannot restore a node's data");
        }
        if (fault == ContainerFault.ONEWAY && nodes.size() == 1) {
            return Optional.of("the cluster has only one node");
        }
        if (fault == ContainerFault.CUT && link.remote().isEmpty()) {
            return Optional.of("the Compose project has only one cluster");
        }
        try {
            if (fault.needsFirewall()) {
                journal.requireFirewall(nodes.get(0).container());
                // Drops nothing, because Ctrl-C does not revert this trial.
                String trial = PACKET_LOSS_RULE.replace("0.33", "0");
                injectOrRevert(() -> journal.insertRule(
                                FaultJournal.Undo.DELETE_IPV4_RULE, nodes.get(0).container(), trial))
                        .run();
            }
            if (fault == ContainerFault.STARVE) {
                requireCpuLimits();
            }
            if (fault == ContainerFault.WIPE) {
                nodes.forEach(this::requireAutoReplace);
            }
            if (fault.changesDisk()) {
                nodes.forEach(this::volume);
            }
            return Optional.empty();
        } catch (ComposeException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Without kernel support, Docker would accept a limit with only a warning. */
    private void requireCpuLimits() {
        if (!docker.runChecked("info", "--format", "{{.CPUCfsQuota}}").strip().equals("true")) {
            throw new ComposeException("this Docker engine cannot limit the CPU time of a container");
        }
    }

    private void requireAutoReplace(ComposeNode node) {
        if (docker.runChecked("inspect", "--format", ENVIRONMENT, node.container())
                .lines()
                .noneMatch(AUTO_REPLACE::equals)) {
            throw new ComposeException("the environment of " + node.id() + " lacks " + AUTO_REPLACE);
        }
    }

    private NodeVolume volume(ComposeNode node) {
        return volumes.computeIfAbsent(node, key -> NodeVolume.of(docker, key));
    }

    /** Injects a fault, and returns an action that reverts it and that may be repeated if it fails. A failed injection is reverted. */
    public Runnable inject(ContainerFault fault, ComposeNode node, RandomGenerator random) {
        List<String> container = List.of(node.container());
        return injectOrRevert(() -> {
            switch (fault) {
                case KILL -> halt("kill", container);
                case PAUSE -> pause(container);
                case DISCONNECT -> disconnect(node);
                case LOSS -> dropPackets(node);
                case ONEWAY -> blockOneWay(node);
                case STARVE -> starve(node);
                case CUT -> cutter.cut(containersOf(link.local()), containersOf(link.remote()));
                case TEAR -> killAndChange(node, volume -> volume.tearLog(random));
                case DAMAGE -> killAndChange(node, volume -> volume.damageLog(random));
                case WIPE -> killAndChange(node, NodeVolume::wipe);
                default -> throw new IllegalArgumentException("fault: " + fault + " (expected: a fault of one node)");
            }
        });
    }

    /** Injects a fault into several containers at once. The returned action also reverts the earlier faults that are still active. */
    public Runnable inject(ContainerFault fault, List<String> containers) {
        return injectOrRevert(() -> {
            switch (fault) {
                case QUORUM, OUTAGE, APP_KILL -> halt("kill", containers);
                case APP_STOP -> halt("stop", containers);
                case APP_PAUSE -> pause(containers);
                case APP_ISOLATE -> {
                    cutter.cut(containers, containersOf(link.local()));
                    cutter.cut(containers, containersOf(link.remote()));
                }
                default ->
                    throw new IllegalArgumentException(
                            "fault: " + fault + " (expected: a fault of several containers)");
            }
        });
    }

    /** Starts stopped containers while other faults stay active, and returns the action that reverts those. */
    public Runnable start(List<String> containers) {
        return injectOrRevert(() -> docker.runChecked(command("start", containers)));
    }

    /** Runs an injection and returns its revert action. Reverts at once on failure, because a failed command may have taken effect. */
    private Runnable injectOrRevert(Runnable inject) {
        try {
            inject.run();
            return journal::revert;
        } catch (RuntimeException e) {
            try {
                journal.revert();
            } catch (RuntimeException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    private void pause(List<String> containers) {
        containers.forEach(container -> journal.add(FaultJournal.Undo.UNPAUSE, container));
        docker.runChecked(command("pause", containers));
    }

    private void disconnect(ComposeNode node) {
        JsonNode networks;
        try {
            networks =
                    new ObjectMapper().readTree(docker.runChecked("inspect", "--format", NETWORKS, node.container()));
        } catch (JsonProcessingException e) {
            throw new ComposeException("'docker inspect' printed invalid JSON: " + e.getOriginalMessage());
        }
        networks.fieldNames().forEachRemaining(network -> {
            journal.add(
                    FaultJournal.Undo.CONNECT, node.container(), connectOptions(node, networks.path(network)), network);
            docker.runChecked("network", "disconnect", network, node.container());
        });
    }

    /** Returns the options that restore the aliases and the static addresses, which Docker discards on a disconnect. */
    private static String connectOptions(ComposeNode node, JsonNode endpoint) {
        Set<String> options = new TreeSet<>(List.of("--alias " + node.service()));
        endpoint.path("Aliases").forEach(alias -> options.add("--alias " + alias.asText()));
        JsonNode fixed = endpoint.path("IPAMConfig");
        options.add("--ip " + fixed.path("IPv4Address").asText(""));
        options.add("--ip6 " + fixed.path("IPv6Address").asText(""));
        fixed.path("LinkLocalIPs").forEach(address -> options.add("--link-local-ip " + address.asText()));
        options.removeIf(option -> option.endsWith(" "));
        return String.join(" ", options);
    }

    private void halt(String verb, List<String> containers) {
        containers.forEach(container -> journal.add(FaultJournal.Undo.START, container));
        try {
            docker.runChecked(command(verb, containers));
        } catch (ComposeException e) {
            // Ctrl-C ends only the client. The engine would go on, and stop the container after the revert.
            docker.run(command(verb, containers));
            throw e;
        }
    }

    private void killAndChange(ComposeNode node, Consumer<NodeVolume> change) {
        NodeVolume volume = volume(node);
        halt("kill", List.of(node.container()));
        docker.runChecked("wait", node.container());
        change.accept(volume);
    }

    /** Uses the kind of limit that the container already has, because Docker rejects a mix, and cannot remove {@code --cpus}. */
    private void starve(ComposeNode node) {
        long[] limits = Stream.of(docker.runChecked("inspect", "--format", CPU_LIMITS, node.container())
                        .strip()
                        .split(" "))
                .mapToLong(Long::parseLong)
                .toArray();
        long nanoCpus = limits[0];
        long quota = limits[1] == 0 ? -1 : limits[1]; // in an update, 0 means no change
        long period = limits[2] == 0 ? DEFAULT_CPU_PERIOD_MICROS : limits[2];
        String starved = nanoCpus > 0 ? "--cpus=0.1" : "--cpu-quota=" + period / 10;
        String original = nanoCpus > 0 ? "--cpus=" + nanoCpus / 1e9 : "--cpu-quota=" + quota;
        journal.add(FaultJournal.Undo.UPDATE, node.container(), original);
        docker.runChecked("update", starved, node.container());
    }

    private void blockOneWay(ComposeNode node) {
        if (node.isReadReplica()) {
            link.local().stream()
                    .filter(other -> !other.isReadReplica())
                    .forEach(voter -> cutter.blockConnections(List.of(node.container()), voter.container()));
        } else {
            cutter.blockConnections(containersOf(link.local()), node.container());
        }
    }

    private void dropPackets(ComposeNode node) {
        journal.insertRule(FaultJournal.Undo.DELETE_IPV4_RULE, node.container(), PACKET_LOSS_RULE);
    }

    private static List<String> containersOf(List<ComposeNode> nodes) {
        return nodes.stream().map(ComposeNode::container).toList();
    }

    private static String[] command(String verb, List<String> containers) {
        return Stream.concat(Stream.of(verb), containers.stream()).toArray(String[]::new);
    }
}
