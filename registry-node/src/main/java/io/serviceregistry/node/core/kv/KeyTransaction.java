package io.serviceregistry.node.core.kv;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.lock.SessionCommand;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Applies conditions and writes to the key-value store in order, either all or none. All writes share one revision of the store,
 * which the outcome reports.
 */
public record KeyTransaction(String namespace, List<KeyOperation> operations) implements SessionCommand {
    /** Maximum number of operations in the log. A Consul transaction has up to 128, of which each may need a condition and a write. */
    public static final int MAX_OPERATIONS = 256;

    /** Maximum number of operations that every version with a key-value store can decode. */
    public static final int MAX_PORTABLE_OPERATIONS = 128;

    public KeyTransaction {
        operations = List.copyOf(operations);
        if (operations.isEmpty() || operations.size() > MAX_OPERATIONS) {
            throw new IllegalArgumentException(
                    "operations.size(): " + operations.size() + " (expected: 1.." + MAX_OPERATIONS + ')');
        }
    }

    @Override
    public int requiredLevel() {
        return operations.size() > MAX_PORTABLE_OPERATIONS ? FeatureLevel.LARGER_KEY_LIMITS : FeatureLevel.KEY_VALUE;
    }

    @Override
    public List<Long> sessionIds() {
        return operations.stream()
                .map(KeyOperation::sessionId)
                .filter(id -> id != 0)
                .distinct()
                .toList();
    }

    @Override
    public RequiredPermission requiredPermission() {
        return permission(operations.get(0), writtenKeys());
    }

    @Override
    public List<RequiredPermission> additionalPermissions() {
        Set<String> writtenKeys = writtenKeys();
        return operations.stream()
                .skip(1)
                .map(operation -> permission(operation, writtenKeys))
                .toList();
    }

    @Override
    public boolean isRemoval() {
        return operations.stream()
                .map(KeyOperation::type)
                .allMatch(type -> type.isCondition()
                        || type == KeyOperation.Type.DELETE
                        || type == KeyOperation.Type.DELETE_PREFIX);
    }

    private Set<String> writtenKeys() {
        return operations.stream()
                .filter(operation -> !operation.type().isCondition())
                .map(KeyOperation::key)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** A condition on a key needs the permission to read it, unless the transaction also writes that key. */
    private RequiredPermission permission(KeyOperation operation, Set<String> writtenKeys) {
        QualifiedName name = new QualifiedName(namespace, operation.key());
        if (operation.type() == KeyOperation.Type.CHECK_LOCK) {
            return RequiredPermission.onName(AccessVerb.LOCK, name);
        }
        boolean written = writtenKeys.contains(operation.key());
        return RequiredPermission.of(
                written ? AccessVerb.KV_WRITE : AccessVerb.KV_READ,
                operation.type().isOnPrefix() ? AccessScope.ofPrefix(name) : AccessScope.ofName(name));
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(34).add(namespace).addAll(operations, operations.size());
    }
}
