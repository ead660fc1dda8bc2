package io.serviceregistry.node.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.internal.port.DefaultPorts;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ConfigKeys;
import io.serviceregistry.node.config.value.HostPort;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses the list of cluster members from the configuration file or from an environment variable. */
final class MemberListParser {
    static final String VARIABLE_SYNTAX = "id=host or id=grpc,peer,raft[,http] for each, separated by semicolons";

    /** A semicolon, or a comma before the next id. */
    private static final Pattern MEMBER_SEPARATOR = Pattern.compile("\\s*+;\\s*+|,\\s*+(?=[^,;=\\s]++=)");

    private static final Set<String> KEYS = Stream.concat(
                    Stream.of("id", "host"), Stream.of(PortType.values()).map(PortType::key))
            .collect(Collectors.toSet());

    private MemberListParser() {}

    static List<ClusterMember> fromFile(JsonNode list) {
        if (!list.isArray()) {
            throw new ConfigException(ConfigKeys.MEMBERS, list, "a list of members, each with id and host");
        }
        List<ClusterMember> members = new ArrayList<>();
        for (int i = 0; i < list.size(); i++) {
            members.add(member(ConfigKeys.MEMBERS + "[" + i + "]", list.get(i)));
        }
        return members;
    }

    private static ClusterMember member(String key, JsonNode node) {
        if (!node.isObject()) {
            throw new ConfigException(key, node, "a member with id and host");
        }
        for (Iterator<String> names = node.fieldNames(); names.hasNext(); ) {
            String name = names.next();
            if (!KEYS.contains(name)) {
                throw ConfigKeys.unknownKey(
                        key + "." + name,
                        KEYS.stream().map(known -> key + "." + known).sorted().toList());
            }
        }
        String id = scalar(key + ".id", node.path("id"));
        boolean hasHost = !isAbsent(node.path("host"))
                || Stream.of(PortType.values()).allMatch(port -> isAbsent(node.path(port.key())));
        SortedMap<PortType, HostPort> addresses =
                hasHost ? defaultAddresses(key + ".host", scalar(key + ".host", node.path("host"))) : new TreeMap<>();
        for (PortType port : PortType.values()) {
            JsonNode address = node.path(port.key());
            if ((port.isRequired() && !hasHost) || !isAbsent(address)) {
                String portKey = key + '.' + port.key();
                addresses.put(port, HostPort.parse(portKey, scalar(portKey, address)));
            }
        }
        return new ClusterMember(id, new NodeAddresses(addresses));
    }

    private static SortedMap<PortType, HostPort> defaultAddresses(String key, String host) {
        SortedMap<PortType, HostPort> addresses = new TreeMap<>();
        try {
            for (PortType port : PortType.values()) {
                addresses.put(port, HostPort.parse(key, DefaultPorts.address(host, port.defaultPort())));
            }
        } catch (IllegalArgumentException e) {
            throw new ConfigException(key, host, "a host name or an IP address, without a port");
        }
        return addresses;
    }

    private static String scalar(String key, JsonNode node) {
        if (isAbsent(node)) {
            throw new ConfigException(key, key + " is missing");
        }
        if (!node.isValueNode()) {
            throw new ConfigException(key, node, "a single value");
        }
        return node.asText().strip();
    }

    /** Returns true if the YAML key is missing or has an empty value. */
    private static boolean isAbsent(JsonNode node) {
        return node.isMissingNode()
                || node.isNull()
                || (node.isTextual() && node.asText().isBlank());
    }

    static List<ClusterMember> fromVariable(String text) {
        List<ClusterMember> members = new ArrayList<>();
        for (String item : MEMBER_SEPARATOR.split(text.strip().replaceFirst(";$", ""), -1)) {
            int equals = item.indexOf('=');
            String[] addresses = item.substring(equals + 1).split(",", -1);
            if (equals < 0 || addresses.length == 2 || addresses.length > PortType.values().length) {
                throw new ConfigException(ConfigKeys.MEMBERS, text, VARIABLE_SYNTAX);
            }
            String key = ConfigKeys.MEMBERS + "[" + members.size() + "]";
            SortedMap<PortType, HostPort> found = addresses.length == 1
                    ? defaultAddresses(key + ".host", addresses[0].strip())
                    : listedAddresses(key, addresses);
            members.add(new ClusterMember(item.substring(0, equals).strip(), new NodeAddresses(found)));
        }
        return members;
    }

    private static SortedMap<PortType, HostPort> listedAddresses(String key, String[] addresses) {
        SortedMap<PortType, HostPort> found = new TreeMap<>();
        for (int i = 0; i < addresses.length; i++) {
            PortType port = PortType.values()[i];
            found.put(port, HostPort.parse(key + '.' + port.key(), addresses[i].strip()));
        }
        return found;
    }
}
