package io.serviceregistry.node.config.cluster;

import io.serviceregistry.node.config.value.HostPort;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The advertised addresses of a node, by type of port. */
public record NodeAddresses(SortedMap<PortType, HostPort> byPort) implements Comparable<NodeAddresses> {
    private static final Comparator<NodeAddresses> ORDER = Stream.of(PortType.values())
            .map(port -> Comparator.comparing((NodeAddresses addresses) -> addresses.text(port)))
            .reduce(Comparator::thenComparing)
            .orElseThrow();

    public NodeAddresses {
        byPort = Collections.unmodifiableSortedMap(new TreeMap<>(byPort));
    }

    /**
     * Parses the addresses of a node.
     *
     * @param texts returns the address for each type of port, or an empty string or null if there is none
     * @throws ConfigException if an address is invalid
     */
    public static NodeAddresses parse(Function<PortType, @Nullable String> texts) {
        SortedMap<PortType, HostPort> found = new TreeMap<>();
        for (PortType port : PortType.values()) {
            String text = texts.apply(port);
            if (text != null && !text.isEmpty()) {
                found.put(port, HostPort.parse(port.key(), text));
            }
        }
        return new NodeAddresses(found);
    }

    public Optional<HostPort> find(PortType port) {
        return Optional.ofNullable(byPort.get(port));
    }

    /** Returns the address of the given port as a string, which is empty if the node has none. */
    public String text(PortType port) {
        return find(port).map(HostPort::toString).orElse("");
    }

    /** Returns true if all required ports have an address. */
    public boolean isComplete() {
        return Stream.of(PortType.values()).filter(PortType::isRequired).allMatch(byPort::containsKey);
    }

    /**
     * Defines an arbitrary order, which must be the same on all nodes and in all releases: it breaks ties between two address announcements
     * of the same generation.
     */
    @Override
    public int compareTo(NodeAddresses other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return byPort.entrySet().stream()
                .map(entry -> entry.getKey().key() + ' ' + entry.getValue())
                .collect(Collectors.joining(", "));
    }
}
