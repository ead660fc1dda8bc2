package io.serviceregistry.cli.compose;

import java.util.List;
import java.util.stream.Stream;

/** Drops packets between containers, with iptables rules in their network namespaces. Other packets pass. Not thread-safe. */
final class LinkCutter {
    private static final String ADDRESSES =
            "{{range .NetworkSettings.Networks}} {{.IPAddress}} {{.GlobalIPv6Address}}{{end}}";

    /** Matches the connections that the sender has opened, by the ephemeral ports with which every network namespace starts. */
    private static final String OPENED_BY_SENDER = " -p tcp --sport 32768:60999";

    private final ExternalProgram docker;
    private final FaultJournal journal;

    private record Container(String id, List<String> addresses) {}

    LinkCutter(ExternalProgram docker, FaultJournal journal) {
        this.docker = docker;
        this.journal = journal;
    }

    /** Cuts the link between two groups of containers in both directions. */
    void cut(List<String> oneSide, List<String> otherSide) {
        List<Container> one = oneSide.stream().map(this::inspect).toList();
        List<Container> other = otherSide.stream().map(this::inspect).toList();
        drop(one, other, "");
        drop(other, one, "");
    }

    /** Blocks the connections that the other members open to a node. Those that the node opens keep working. */
    void blockConnections(List<String> members, String to) {
        List<Container> others = members.stream()
                .filter(member -> !member.equals(to))
                .map(this::inspect)
                .toList();
        drop(others, List.of(inspect(to)), OPENED_BY_SENDER);
    }

    /** Drops packets as they arrive, so that the sender gets no error, as in a real partition. */
    private void drop(List<Container> senders, List<Container> receivers, String filter) {
        for (Container receiver : receivers) {
            senders.stream()
                    .flatMap(sender -> sender.addresses().stream())
                    .forEach(source -> journal.insertRule(
                            source.contains(":")
                                    ? FaultJournal.Undo.DELETE_IPV6_RULE
                                    : FaultJournal.Undo.DELETE_IPV4_RULE,
                            receiver.id(),
                            "INPUT -s " + source + filter + " -j DROP"));
        }
    }

    private Container inspect(String container) {
        List<String> addresses = Stream.of(docker.runChecked("inspect", "--format", ADDRESSES, container)
                        .split("\\s+"))
                .filter(field -> field.contains(".") || field.contains(":"))
                .toList();
        if (addresses.isEmpty()) {
            throw new ComposeException("the container " + container + " is not running, or has no IP address");
        }
        return new Container(container, addresses);
    }
}
