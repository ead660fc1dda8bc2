package io.serviceregistry.cli.apply.backup;

import io.serviceregistry.cli.apply.ProtocolInstanceResource;
import io.serviceregistry.cli.apply.ResourceId;
import io.serviceregistry.cli.apply.ResourceKind;
import io.serviceregistry.cli.apply.ResourceSelector;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Collects the entries of a backup that selectors match, and the Consul nodes that the selected services may need. Not thread-safe. */
public final class BackupSelection {

    private final List<ResourceSelector> selectors;
    private final Map<ResourceId, BackupEntry> matched = new TreeMap<>();
    private final Map<ResourceId, BackupEntry> otherNodes = new TreeMap<>();

    public BackupSelection(List<ResourceSelector> selectors) {
        this.selectors = List.copyOf(selectors);
    }

    public void offer(BackupEntry entry) {
        ResourceId id = entry.resource().id();
        if (selectors.stream().anyMatch(selector -> selector.matches(id))) {
            matched.put(id, entry);
        } else if (entry.resource() instanceof ProtocolInstanceResource node && node.isConsulNode()) {
            otherNodes.put(id, entry);
        }
    }

    public List<BackupEntry> entries() {
        return matched.values().stream()
                .filter(entry -> selectors.stream()
                        .anyMatch(selector -> selects(selector, entry.resource().id())))
                .toList();
    }

    /** Returns true if a service is on a Consul node with a TTL, such as that of an agent. */
    boolean isOnNodeWithTtl(ProtocolInstanceResource service) {
        return service.findConsulNode()
                .flatMap(this::findUnselectedNode)
                .filter(entry -> ((ProtocolInstanceResource) entry.resource()).hasTtl())
                .isPresent();
    }

    Optional<BackupEntry> findUnselectedNode(ResourceId id) {
        return Optional.ofNullable(otherNodes.get(id));
    }

    /** The name of a grant may itself end in {@code *}. Naming such a grant must not bring back the others that it matches. */
    private boolean selects(ResourceSelector selector, ResourceId id) {
        ResourceId named = new ResourceId(ResourceKind.GRANT, "", selector.pattern());
        return selector.kind() == ResourceKind.GRANT && matched.containsKey(named)
                ? id.equals(named)
                : selector.matches(id);
    }
}
