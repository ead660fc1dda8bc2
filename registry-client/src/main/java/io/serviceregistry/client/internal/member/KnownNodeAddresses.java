package io.serviceregistry.client.internal.member;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Tracks the configured addresses, which are never removed, the advertised addresses of members, and which node responded at which address.
 * An advertised address is used only after its node has responded there, and only if no configured address reaches that node, because
 * members may advertise names that this client cannot resolve.
 */
final class KnownNodeAddresses {

    private final List<String> configured;
    private final Map<String, String> members = new LinkedHashMap<>(); // address by node id
    private final Map<String, String> verified = new HashMap<>(); // node id by address

    KnownNodeAddresses(List<String> configured) {
        this.configured = List.copyOf(configured);
    }

    /** Replaces the member list, given as addresses by node id, and forgets the learned addresses that are no longer in it. */
    void members(Map<String, String> addressById) {
        members.clear();
        members.putAll(addressById);
        verified.keySet()
                .removeIf(address -> !configured.contains(address)
                        && !members.getOrDefault(verified.getOrDefault(address, ""), "")
                                .equals(address));
    }

    void verified(String address, String nodeId) {
        verified.put(address, nodeId);
    }

    /** Returns the configured addresses that are not known to reach a cluster member. */
    List<String> unconfirmedConfigured() {
        return configured.stream().filter(address -> !leadsToMember(address)).toList();
    }

    /** Returns the advertised addresses of the members that no known address reaches. */
    List<String> unverifiedMembers() {
        Set<String> reached = new HashSet<>(verified.values());
        List<String> unverifiedMembers = new ArrayList<>();
        members.forEach((id, address) -> {
            if (!configured.contains(address) && !reached.contains(id)) {
                unverifiedMembers.add(address);
            }
        });
        return unverifiedMembers;
    }

    /** Returns the id of the member that advertises an address, or an empty string if there is none. */
    String memberAt(String address) {
        return members.entrySet().stream()
                .filter(member -> member.getValue().equals(address))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse("");
    }

    /**
     * Returns the addresses to use. Existing ones keep their order, new ones are inserted at random positions, and configured ones that
     * reach no member come last.
     */
    List<String> ring(Collection<String> before, RandomGenerator random) {
        List<String> ring = new ArrayList<>(before);
        ring.removeIf(address -> !configured.contains(address) && !verified.containsKey(address));
        List<String> last = unconfirmedConfigured();
        ring.removeAll(last);
        for (String address : verified.keySet().stream().sorted().toList()) {
            if (!configured.contains(address) && !ring.contains(address)) {
                ring.add(random.nextInt(ring.size() + 1), address);
            }
        }
        configured.stream()
                .filter(address -> !ring.contains(address) && !last.contains(address))
                .forEach(address -> ring.add(random.nextInt(ring.size() + 1), address));
        ring.addAll(last);
        return ring;
    }

    private boolean leadsToMember(String address) {
        String nodeId = verified.get(address);
        return members.containsValue(address) || nodeId != null && members.containsKey(nodeId);
    }
}
