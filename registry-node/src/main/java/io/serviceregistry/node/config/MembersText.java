package io.serviceregistry.node.config;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses the list of cluster members from the configuration file or from an environment variable. */
final class MembersText {
    static final String VARIABLE_RULE = "id=grpc,peer,raft or id=grpc,peer,raft,http for each, separated by semicolons";

    private static final Set<String> KEYS = Stream.concat(
                    Stream.of("id"), Stream.of(Port.values()).map(Port::key))
            .collect(Collectors.toSet());

    private MembersText() {}

    static List<Member> fromFile(JsonNode list) {
        if (!list.isArray()) {
            throw new ConfigException(ConfigKeys.MEMBERS, list, "a list of members, each with id, grpc, peer and raft");
        }
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < list.size(); i++) {
            members.add(member(ConfigKeys.MEMBERS + "[" + i + "]", list.get(i)));
        }
        return members;
    }

    private static Member member(String key, JsonNode node) {
        if (!node.isObject()) {
            throw new ConfigException(key, node, "a member with id, grpc, peer and raft");
        }
        for (Iterator<String> names = node.fieldNames(); names.hasNext(); ) {
            String name = names.next();
            if (!KEYS.contains(name)) {
                throw ConfigSources.unknownKey(
                        key + "." + name,
                        KEYS.stream().map(known -> key + "." + known).sorted().toList());
            }
        }
        String id = scalar(key + ".id", node.path("id"));
        SortedMap<Port, Address> addresses = new TreeMap<>();
        for (Port port : Port.values()) {
            JsonNode address = node.path(port.key());
            if (port.isRequired() || !isAbsent(address)) {
                String portKey = key + '.' + port.key();
                addresses.put(port, Address.parse(portKey, scalar(portKey, address)));
            }
        }
        return new Member(id, new NodeAddresses(addresses));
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

    static List<Member> fromVariable(String text) {
        List<Member> members = new ArrayList<>();
        for (String item : text.strip().replaceFirst(";$", "").split(";", -1)) {
            int equals = item.indexOf('=');
            String[] addresses = item.substring(equals + 1).split(",", -1);
            if (equals < 0 || addresses.length < 3 || addresses.length > Port.values().length) {
                throw new ConfigException(ConfigKeys.MEMBERS, text, VARIABLE_RULE);
            }
            String key = ConfigKeys.MEMBERS + "[" + members.size() + "]";
            SortedMap<Port, Address> found = new TreeMap<>();
            for (int i = 0; i < addresses.length; i++) {
                Port port = Port.values()[i];
                found.put(port, Address.parse(key + '.' + port.key(), addresses[i].strip()));
            }
            members.add(new Member(item.substring(0, equals).strip(), new NodeAddresses(found)));
        }
        return members;
    }
}
