package io.serviceregistry.node.core.common;

import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map in key order, whose versions share their unchanged parts: a weight-balanced tree. Unlike the maps of PCollections, it
 * finds the differences between two versions without visiting the shared parts, and finds a value by its position. Values are not null.
 */
@SuppressWarnings("ReferenceEquality")
public final class PersistentSortedMap<K extends Comparable<? super K>, V> extends AbstractMap<K, V> {
    /** A subtree may weigh this many times as much as its sibling. The weight of a subtree is its size plus one. */
    private static final int MAX_IMBALANCE = 3;
    /** A single rotation restores the balance if the inner grandchild weighs less than this many times as much as the outer one. */
    private static final int SINGLE_ROTATION_RATIO = 2;

    private final @Nullable Node<K, V> root;

    private PersistentSortedMap(@Nullable Node<K, V> root) {
        this.root = root;
    }

    public static <K extends Comparable<? super K>, V> PersistentSortedMap<K, V> empty() {
        return new PersistentSortedMap<K, V>(null);
    }

    /** Copies a map whose keys are in natural order, in linear time. */
    public static <K extends Comparable<? super K>, V> PersistentSortedMap<K, V> from(SortedMap<K, V> sorted) {
        return fromSorted(sorted.entrySet());
    }

    /** Copies entries whose keys are distinct and ascending, in linear time. */
    public static <K extends Comparable<? super K>, V> PersistentSortedMap<K, V> fromSorted(
            Collection<Entry<K, V>> entries) {
        return new PersistentSortedMap<>(build(entries.iterator(), entries.size()));
    }

    @Override
    @SuppressWarnings("unchecked") // as in TreeMap, a key of another type fails in the comparison
    public @Nullable V get(Object key) {
        Node<K, V> node = root;
        while (node != null) {
            int order = ((K) key).compareTo(node.key);
            if (order == 0) {
                return node.value;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        return sizeOf(root);
    }

    /** Returns a copy in which the key has the given value. */
    public PersistentSortedMap<K, V> plus(K key, V value) {
        return with(key, value);
    }

    /** Returns a copy without the key. */
    public PersistentSortedMap<K, V> minus(K key) {
        return with(key, null);
    }

    /** Returns a copy in which the key has the given value, or is absent if that is null. Returns this map if nothing changes. */
    public PersistentSortedMap<K, V> with(K key, @Nullable V value) {
        Node<K, V> changed = update(root, key, value);
        return changed == root ? this : new PersistentSortedMap<>(changed);
    }

    /** Returns a copy with each value replaced, in key order. Subtrees in which the function returns the same objects stay shared. */
    public PersistentSortedMap<K, V> mapValues(UnaryOperator<V> replace) {
        Node<K, V> changed = mapped(root, replace);
        return changed == root ? this : new PersistentSortedMap<>(changed);
    }

    /**
     * Reports, in key order, each key whose value is not the same object in both maps, with its value in this map or null. The maps need not
     * be related, but the time is proportional to the parts that they do not share.
     */
    public void forEachDifference(PersistentSortedMap<K, V> other, BiConsumer<K, @Nullable V> action) {
        Cursor<K, V> mine = new Cursor<>(root);
        Cursor<K, V> theirs = new Cursor<>(other.root);
        while (true) {
            while (mine.subtree != theirs.subtree) {
                (sizeOf(mine.subtree) > sizeOf(theirs.subtree) ? mine : theirs).descend();
            }
            mine.subtree = null;
            theirs.subtree = null;
            Node<K, V> now = mine.ancestors.peek();
            Node<K, V> before = theirs.ancestors.peek();
            if (now == null && before == null) {
                return;
            }
            int order = now == null ? 1 : before == null ? -1 : now.key.compareTo(before.key);
            if (order > 0) {
                action.accept(theirs.next().key, null);
            } else {
                Node<K, V> node = mine.next();
                if (order < 0 || theirs.next().value != node.value) {
                    action.accept(node.key, node.value);
                }
            }
        }
    }

    /** Returns the values in key order, without copying them. Access by index takes logarithmic time. */
    @Override
    public List<V> values() {
        return values(value -> value);
    }

    /** Returns a list like {@link #values()} that applies a function to each value when it is read. */
    public <T> List<T> values(Function<? super V, T> convert) {
        return new AbstractList<>() {
            @Override
            public T get(int index) {
                return convert.apply(nodeAt(root, Objects.checkIndex(index, sizeOf(root))).value);
            }

            @Override
            public int size() {
                return sizeOf(root);
            }

            /** Copies the range in one traversal, which is faster than a lookup of each index. */
            @Override
            public List<T> subList(int from, int to) {
                Objects.checkFromToIndex(from, to, size());
                List<T> range = new ArrayList<>(to - from);
                copyRange(root, from, to, convert, range);
                return Collections.unmodifiableList(range);
            }

            @Override
            public Iterator<T> iterator() {
                return iterate(node -> convert.apply(node.value));
            }
        };
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return sizeOf(root);
            }

            @Override
            public Iterator<Entry<K, V>> iterator() {
                return iterate(node -> Map.entry(node.key, node.value));
            }
        };
    }

    private <T> Iterator<T> iterate(Function<Node<K, V>, T> convert) {
        Cursor<K, V> cursor = new Cursor<>(root);
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return cursor.subtree != null || !cursor.ancestors.isEmpty();
            }

            @Override
            public T next() {
                return convert.apply(cursor.next());
            }
        };
    }

    private static <K, V> @Nullable Node<K, V> build(Iterator<Entry<K, V>> entries, int size) {
        if (size == 0) {
            return null;
        }
        Node<K, V> left = build(entries, size / 2);
        Entry<K, V> middle = entries.next();
        return new Node<>(middle.getKey(), middle.getValue(), left, build(entries, (size - 1) / 2));
    }

    private @Nullable Node<K, V> mapped(@Nullable Node<K, V> node, UnaryOperator<V> replace) {
        if (node == null) {
            return null;
        }
        Node<K, V> left = mapped(node.left, replace);
        V value = replace.apply(node.value);
        Node<K, V> right = mapped(node.right, replace);
        return value == node.value ? node.withChildren(left, right) : new Node<>(node.key, value, left, right);
    }

    private @Nullable Node<K, V> update(@Nullable Node<K, V> node, K key, @Nullable V value) {
        if (node == null) {
            return value == null ? null : new Node<>(key, value, null, null);
        }
        int order = key.compareTo(node.key);
        if (order != 0) {
            return order < 0
                    ? balanced(node, update(node.left, key, value), node.right)
                    : balanced(node, node.left, update(node.right, key, value));
        }
        if (value != null) {
            return value == node.value ? node : new Node<>(key, value, node.left, node.right);
        }
        if (node.right == null) {
            return node.left;
        }
        Node<K, V> successor = nodeAt(node.right, 0);
        return balanced(successor, node.left, update(node.right, successor.key, null));
    }

    /** Joins the entry of a node with two subtrees that were in balance before one of them gained or lost one entry. */
    private Node<K, V> balanced(Node<K, V> entry, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        if (right != null && weight(right) > MAX_IMBALANCE * weight(left)) {
            Node<K, V> inner = right.left;
            return inner == null || weight(inner) < SINGLE_ROTATION_RATIO * weight(right.right)
                    ? right.withChildren(entry.withChildren(left, inner), right.right)
                    : inner.withChildren(
                            entry.withChildren(left, inner.left), right.withChildren(inner.right, right.right));
        }
        if (left != null && weight(left) > MAX_IMBALANCE * weight(right)) {
            Node<K, V> inner = left.right;
            return inner == null || weight(inner) < SINGLE_ROTATION_RATIO * weight(left.left)
                    ? left.withChildren(left.left, entry.withChildren(inner, right))
                    : inner.withChildren(
                            left.withChildren(left.left, inner.left), entry.withChildren(inner.right, right));
        }
        return entry.withChildren(left, right);
    }

    private <T> void copyRange(
            @Nullable Node<K, V> node, int from, int to, Function<? super V, T> convert, List<T> into) {
        if (node == null) {
            return;
        }
        int index = sizeOf(node.left);
        if (from < index) {
            copyRange(node.left, from, to, convert, into);
        }
        if (from <= index && index < to) {
            into.add(convert.apply(node.value));
        }
        if (index + 1 < to) {
            copyRange(node.right, from - index - 1, to - index - 1, convert, into);
        }
    }

    private Node<K, V> nodeAt(@Nullable Node<K, V> subtree, int index) {
        Node<K, V> node = Objects.requireNonNull(subtree);
        int before = sizeOf(node.left);
        if (index == before) {
            return node;
        }
        return index < before ? nodeAt(node.left, index) : nodeAt(node.right, index - before - 1);
    }

    private static int weight(@Nullable Node<?, ?> node) {
        return sizeOf(node) + 1;
    }

    private static int sizeOf(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.size;
    }

    private static final class Node<K, V> {
        final K key;
        final V value;
        final @Nullable Node<K, V> left;
        final @Nullable Node<K, V> right;
        final int size;

        Node(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
            this.key = key;
            this.value = value;
            this.left = left;
            this.right = right;
            this.size = sizeOf(left) + 1 + sizeOf(right);
        }

        Node<K, V> withChildren(@Nullable Node<K, V> newLeft, @Nullable Node<K, V> newRight) {
            return newLeft == left && newRight == right ? this : new Node<>(key, value, newLeft, newRight);
        }
    }

    /** The rest of a traversal in key order: a whole subtree, and then each ancestor followed by its right subtree. */
    private static final class Cursor<K, V> {
        final Deque<Node<K, V>> ancestors = new ArrayDeque<>();

        @Nullable
        Node<K, V> subtree;

        Cursor(@Nullable Node<K, V> root) {
            this.subtree = root;
        }

        void descend() {
            Node<K, V> node = Objects.requireNonNull(subtree);
            ancestors.push(node);
            subtree = node.left;
        }

        Node<K, V> next() {
            while (subtree != null) {
                descend();
            }
            Node<K, V> node = ancestors.pop();
            subtree = node.right;
            return node;
        }
    }
}
