package io.serviceregistry.node.core.kernel;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A persistent map for sequential keys, in ascending order: a trie that branches on hexadecimal digits.
 *
 * <p>It holds the leases, each of which changes with every renewal. Among a million, a change copies five small arrays; a balanced tree
 * copies twenty nodes, and compares a boxed key at each. Digits that all keys below a node share have no level, so large ids cost no
 * more than small ones.
 */
public final class PersistentIdMap<V> extends AbstractMap<Long, V> {
    private static final int BITS = 4;
    private static final int WIDTH = 1 << BITS;

    private final @Nullable Node root;
    private final int size;

    private PersistentIdMap(@Nullable Node root, int size) {
        this.root = root;
        this.size = size;
    }

    public static <V> PersistentIdMap<V> empty() {
        return new PersistentIdMap<>(null, 0);
    }

    public static <V> PersistentIdMap<V> from(Map<Long, V> values) {
        Node root = null;
        for (Entry<Long, V> entry : values.entrySet()) {
            root = insert(root, entry.getKey(), entry.getValue());
        }
        return new PersistentIdMap<>(root, values.size());
    }

    /** Like {@link #with}, but modifies the trie nodes in place. Only for a trie that no map refers to yet. */
    private static @Nullable Node insert(@Nullable Node node, long id, Object value) {
        if (node == null || !node.covers(id)) {
            return with(node, id, value);
        }
        int digit = digit(id, node.shift);
        node.slots[digit] = node.shift == 0 ? value : insert((Node) node.slots[digit], id, value);
        return node;
    }

    @SuppressWarnings("unchecked") // leaves contain only values of type V
    public @Nullable V get(long id) {
        Node node = root;
        while (node != null && node.covers(id)) {
            Object slot = node.slots[digit(id, node.shift)];
            if (node.shift == 0) {
                return (V) slot;
            }
            node = (Node) slot;
        }
        return null;
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        return key instanceof Long id ? get(id.longValue()) : null;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    /** Returns the value of the highest key below the given one, or null if there is none. */
    @SuppressWarnings("unchecked") // leaves contain only values of type V
    public @Nullable V lower(long id) {
        return (V) lower(root, id);
    }

    private static @Nullable Object lower(@Nullable Node node, long id) {
        if (node == null || (!node.covers(id) && node.prefix > id)) {
            return null;
        }
        int highest = node.covers(id) ? digit(id, node.shift) - (node.shift == 0 ? 1 : 0) : WIDTH - 1;
        Object found = null;
        for (int digit = highest; digit >= 0 && found == null; digit--) {
            found = node.shift == 0 ? node.slots[digit] : lower((Node) node.slots[digit], id);
        }
        return found;
    }

    /** Returns a copy of the map in which the key has the given value. */
    public PersistentIdMap<V> plus(long id, V value) {
        return new PersistentIdMap<>(with(root, id, value), get(id) == null ? size + 1 : size);
    }

    /** Returns a copy without the key. */
    public PersistentIdMap<V> minus(long id) {
        return get(id) == null ? this : new PersistentIdMap<>(with(root, id, null), size - 1);
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Set<Entry<Long, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return size;
            }

            @Override
            public Iterator<Entry<Long, V>> iterator() {
                return new Ascending();
            }
        };
    }

    /** Returns a copy of the subtree with the key set, or null if no key remains. A null value removes the key, which must be present. */
    private static @Nullable Node with(@Nullable Node node, long id, @Nullable Object value) {
        if (node == null) {
            return new Node(id, 0, new Object[WIDTH]).withSlot(id, value);
        }
        if (!node.covers(id)) {
            int highestDifferentBit = Long.SIZE - 1 - Long.numberOfLeadingZeros(id ^ node.prefix);
            Node branch = new Node(id, highestDifferentBit / BITS * BITS, new Object[WIDTH]);
            return branch.withSlot(node.prefix, node).withSlot(id, with(null, id, value));
        }
        Object slot = node.shift == 0 ? value : with((Node) node.slots[digit(id, node.shift)], id, value);
        Node copy = node.withSlot(id, slot);
        return slot == null ? copy.compacted() : copy;
    }

    /** Returns the hexadecimal digit of an id at a bit offset. Flips the sign bit, so that negative keys come first. */
    private static int digit(long id, int shift) {
        return (int) ((id ^ Long.MIN_VALUE) >>> shift) & (WIDTH - 1);
    }

    /** A trie node. A leaf has a shift of 0 and at least one value. Any other node has at least two children. */
    private static final class Node {
        /** Any id with the digits above {@link #shift} that all keys in this node share. */
        final long prefix;

        /** Bit offset of the hexadecimal digit that selects a slot. */
        final int shift;

        final @Nullable Object[] slots;

        Node(long prefix, int shift, @Nullable Object[] slots) {
            this.prefix = prefix;
            this.shift = shift;
            this.slots = slots;
        }

        boolean covers(long id) {
            // two shifts, because Java treats a shift by 64 as a shift by 0
            return (id ^ prefix) >>> shift >>> BITS == 0;
        }

        Node withSlot(long id, @Nullable Object slot) {
            @Nullable Object[] copy = slots.clone();
            copy[digit(id, shift)] = slot;
            return new Node(prefix, shift, copy);
        }

        /** Returns null for an empty leaf, the only child of a branch that has just one, and otherwise this node. */
        @Nullable
        Node compacted() {
            Object only = null;
            for (Object slot : slots) {
                if (slot != null) {
                    if (shift == 0 || only != null) {
                        return this;
                    }
                    only = slot;
                }
            }
            return (Node) only;
        }
    }

    private final class Ascending implements Iterator<Entry<Long, V>> {
        private final Deque<Node> unvisited = new ArrayDeque<>();
        private final Deque<Entry<Long, V>> leafEntries = new ArrayDeque<>();

        Ascending() {
            if (root != null) {
                unvisited.push(root);
            }
        }

        @Override
        public boolean hasNext() {
            return !leafEntries.isEmpty() || !unvisited.isEmpty();
        }

        @Override
        @SuppressWarnings("unchecked") // leaves contain only values of type V
        public Entry<Long, V> next() {
            while (leafEntries.isEmpty()) {
                Node node = unvisited.pop();
                for (int digit = WIDTH - 1; digit >= 0; digit--) {
                    Object slot = node.slots[digit];
                    if (slot != null && node.shift == 0) {
                        leafEntries.push(Map.entry((node.prefix & -WIDTH) | digit, (V) slot));
                    } else if (slot != null) {
                        unvisited.push((Node) slot);
                    }
                }
            }
            return leafEntries.pop();
        }
    }
}
