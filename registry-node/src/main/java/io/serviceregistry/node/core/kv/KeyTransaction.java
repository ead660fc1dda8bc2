package io.serviceregistry.node.core.kv;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.lock.SessionCommand;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.ArrayList;
import java.util.List;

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
        List<Long> ids = new ArrayList<>();
        for (KeyOperation operation : operations) {
            if (operation.sessionId() != 0 && !ids.contains(operation.sessionId())) {
                ids.add(operation.sessionId());
            }
        }
        return ids;
    }

    @Override
    public RequiredPermission requiredPermission() {
        return permission(operations.get(0));
    }

    @Override
    public List<RequiredPermission> additionalPermissions() {
        List<RequiredPermission> permissions = new ArrayList<>();
        for (int i = 1; i < operations.size(); i++) {
            permissions.add(permission(operations.get(i)));
        }
        return permissions;
    }

    @Override
    public boolean isRemoval() {
        for (KeyOperation operation : operations) {
            KeyOperation.Type type = operation.type();
            if (!type.isCondition() && type != KeyOperation.Type.DELETE && type != KeyOperation.Type.DELETE_PREFIX) {
                return false;
            }
        }
        return true;
    }

    private boolean writes(String key) {
        return operations.stream()
                .anyMatch(operation ->
                        !operation.type().isCondition() && operation.key().equals(key));
    }

    /** A condition on a key needs the permission to read it, unless the transaction also writes that key. */
    private RequiredPermission permission(KeyOperation operation) {
        QualifiedName name = new QualifiedName(namespace, operation.key());
        if (operation.type() == KeyOperation.Type.CHECK_LOCK) {
            return RequiredPermission.onName(AccessVerb.LOCK, name);
        }
        boolean written = !operation.type().isCondition() || writes(operation.key());
        return RequiredPermission.of(
                written ? AccessVerb.KV_WRITE : AccessVerb.KV_READ,
                operation.type().isOnPrefix() ? AccessScope.ofPrefix(name) : AccessScope.ofName(name));
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(34).add(namespace).addAll(operations, operations.size());
    }
}
