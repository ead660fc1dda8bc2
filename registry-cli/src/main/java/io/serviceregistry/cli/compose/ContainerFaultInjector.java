package io.serviceregistry.cli.compose;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Injects faults into the containers of nodes, and reverts them. Not thread-safe. */
public final class ContainerFaultInjector {
    private static final String NETWORKS = "{{range $name, $network := .NetworkSettings.Networks}}{{$name}}\n{{end}}";
    private static final String PACKET_LOSS_RULE =
            " INPUT ! -i lo -m statistic --mode random --probability 0.33 -j DROP";
    private static final String ENVIRONMENT = "{{range .Config.Env}}{{.}}\n{{end}}";
    private static final String AUTO_REPLACE = "REGISTRY_MEMBERSHIP_AUTO_REPLACE=true";
    private static final int MIN_NODES_TO_RECOVER = 3;
    private static final String CPU_LIMITS =
            "{{.HostConfig.NanoCpus}} {{.HostConfig.CpuQuota}} {{.HostConfig.CpuPeriod}}";
    private static final long DEFAULT_CPU_PERIOD_MICROS = 100_000;

    private final Map<ComposeNode, NodeVolume> volumes = new HashMap<>();
    private final ExternalProgram docker;
    private final ExternalProgram nsenter;
    private final DatacenterLink link;

    ContainerFaultInjector(ExternalProgram docker, ExternalProgram nsenter, DatacenterLink link) {
        this.docker = docker;
        this.nsenter = nsenter;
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
                dropPackets(nodes.get(0)).run();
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
        return switch (fault) {
            case KILL -> kill(node, () -> {});
            case PAUSE ->
                injectOrRevert(
                        () -> docker.runChecked("pause", node.container()),
                        () -> docker.runChecked("unpause", node.container()));
            case DISCONNECT -> disconnect(node);
            case LOSS -> dropPackets(node);
            case ONEWAY -> cut(cutter -> cutter.blockConnections(link.local(), node));
            case STARVE -> starve(node);
            case CUT -> cut(cutter -> cutter.cut(link));
            case TEAR -> killAndChange(node, volume -> volume.tearLog(random));
            case DAMAGE -> killAndChange(node, volume -> volume.damageLog(random));
            case WIPE -> killAndChange(node, NodeVolume::wipe);
        };
    }

    /** Runs an injection and returns its revert action. Reverts at once on failure, because a failed command may have taken effect. */
    private static Runnable injectOrRevert(Runnable inject, Runnable revert) {
        try {
            inject.run();
            return revert;
        } catch (RuntimeException e) {
            try {
                revert.run();
            } catch (RuntimeException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    private Runnable disconnect(ComposeNode node) {
        List<String> networks = docker.runChecked("inspect", "--format", NETWORKS, node.container())
                .lines()
                .filter(line -> !line.isBlank())
                .toList();
        List<String> disconnected = new ArrayList<>();
        return injectOrRevert(
                () -> networks.forEach(network -> {
                    disconnected.add(network);
                    docker.runChecked("network", "disconnect", network, node.container());
                }),
                () -> reconnect(node, disconnected));
    }

    /** Reconnects a node to each network even if another fails, and leaves the failed ones in the list. */
    private void reconnect(ComposeNode node, List<String> networks) {
        ComposeException failure = null;
        for (String network : List.copyOf(networks)) {
            try {
                // Restore the service name as an alias, because Docker drops network aliases on disconnect.
                docker.runChecked("network", "connect", "--alias", node.service(), network, node.container());
                networks.remove(network);
            } catch (ComposeException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private Runnable kill(ComposeNode node, Runnable afterKill) {
        return injectOrRevert(
                () -> {
                    docker.runChecked("kill", node.container());
                    afterKill.run();
                },
                () -> docker.runChecked("start", node.container()));
    }

    private Runnable killAndChange(ComposeNode node, Consumer<NodeVolume> change) {
        NodeVolume volume = volume(node);
        return kill(node, () -> {
            docker.runChecked("wait", node.container());
            change.accept(volume);
        });
    }

    private Runnable cut(Consumer<LinkCutter> insertRules) {
        LinkCutter cutter = new LinkCutter(docker, nsenter);
        return injectOrRevert(() -> insertRules.accept(cutter), cutter::heal);
    }

    /** Uses the kind of limit that the container already has, because Docker rejects a mix, and cannot remove {@code --cpus}. */
    private Runnable starve(ComposeNode node) {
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
        return injectOrRevert(
                () -> docker.runChecked("update", starved, node.container()),
                () -> docker.runChecked("update", original, node.container()));
    }

    private Runnable dropPackets(ComposeNode node) {
        String process = docker.runChecked("inspect", "--format", "{{.State.Pid}}", node.container())
                .strip();
        return injectOrRevert(() -> iptables(process, "-I"), () -> iptables(process, "-D"));
    }

    private void iptables(String process, String action) {
        nsenter.runChecked(("-t " + process + " -n iptables -w " + action + PACKET_LOSS_RULE).split(" "));
    }
}
