package io.serviceregistry.cli.compose;

import java.util.ArrayList;
import java.util.List;

/**
 * Drops packets between nodes, with iptables rules in the network namespaces of their containers. The packets of clients pass. Not
 * thread-safe.
 */
final class LinkCutter {
    private static final String PROCESS_AND_ADDRESSES =
            "{{.State.Pid}}{{range .NetworkSettings.Networks}} {{.IPAddress}} {{.GlobalIPv6Address}}{{end}}";

    /** Matches the connections that the sender has opened, by the ephemeral ports with which every network namespace starts. */
    private static final String OPENED_BY_SENDER = " -p tcp --sport 32768:60999";

    private final ExternalProgram docker;
    private final ExternalProgram nsenter;
    private final List<DropRule> inserted = new ArrayList<>();

    private record Container(String process, List<String> addresses) {}

    private record DropRule(String process, String source, String filter) {}

    LinkCutter(ExternalProgram docker, ExternalProgram nsenter) {
        this.docker = docker;
        this.nsenter = nsenter;
    }

    /** Cuts the link in both directions. If this fails, {@link #heal} removes the rules that were already inserted. */
    void cut(DatacenterLink link) {
        List<Container> local = link.local().stream().map(this::inspect).toList();
        List<Container> remote = link.remote().stream().map(this::inspect).toList();
        drop(local, remote, "");
        drop(remote, local, "");
    }

    /** Blocks the connections that the other members open to a node. Those that the node opens keep working. */
    void blockConnections(List<ComposeNode> members, ComposeNode to) {
        List<Container> others = members.stream()
                .filter(member -> !member.equals(to))
                .map(this::inspect)
                .toList();
        drop(others, List.of(inspect(to)), OPENED_BY_SENDER);
    }

    /** Removes every rule, even if the removal of another fails. May be repeated after a failure. */
    void heal() {
        ComposeException failure = null;
        for (DropRule rule : List.copyOf(inserted)) {
            try {
                iptables("-D", rule);
                inserted.remove(rule);
            } catch (ComposeException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Drops packets as they arrive, so that the sender gets no error, as in a real partition. */
    private void drop(List<Container> senders, List<Container> receivers, String filter) {
        for (Container receiver : receivers) {
            senders.stream().flatMap(sender -> sender.addresses().stream()).forEach(source -> {
                DropRule rule = new DropRule(receiver.process(), source, filter);
                iptables("-I", rule);
                inserted.add(rule);
            });
        }
    }

    private Container inspect(ComposeNode node) {
        List<String> fields = List.of(docker.runChecked("inspect", "--format", PROCESS_AND_ADDRESSES, node.container())
                .strip()
                .split("\\s+"));
        if (fields.size() < 2) {
            throw new ComposeException("the container of " + node.id() + " is not running, or has no IP address");
        }
        return new Container(fields.get(0), fields.subList(1, fields.size()));
    }

    private void iptables(String action, DropRule rule) {
        String program = rule.source().contains(":") ? "ip6tables" : "iptables";
        nsenter.runChecked("-t %s -n %s -w %s INPUT -s %s%s -j DROP"
                .formatted(rule.process(), program, action, rule.source(), rule.filter())
                .split(" "));
    }
}
