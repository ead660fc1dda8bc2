package io.serviceregistry.node.core.kv;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The last change of each key, sorted by revision. Confined to the apply thread, but any thread may read its {@linkplain #image images}.
 *
 * <p>Changes arrive in order, so they are appended to an array, which the images share. A removal only marks its element with the next
 * version, which earlier images ignore whether or not their threads see the mark. The remaining elements move to a new array if the old
 * one is full or mostly removed.
 */
public final class KeyChangeIndex {
    /** The least room of a new array, so that a small store does not move its elements at every write. */
    private static final int SPARE = 256;

    private KeyRevision[] changes;

    /** The version at which each element was removed, or 0. */
    private int[] removedIn;

    private int size;

    /** The number of removals from the current array. */
    private int version;

    public KeyChangeIndex(Collection<KeyRevision> initial) {
        changes = initial.toArray(new KeyRevision[0]);
        Arrays.sort(changes);
        size = changes.length;
        removedIn = new int[size];
    }

    /** Adds a change, which must sort after all others. */
    public void add(KeyRevision change) {
        if (size == changes.length) {
            compact();
        }
        changes[size++] = change;
    }

    /** Removes a change, which must be present. */
    public void remove(KeyRevision change) {
        removedIn[Arrays.binarySearch(changes, 0, size, change)] = ++version;
        if (version > size / 2 + SPARE) {
            compact();
        }
    }

    /** Returns an immutable copy in constant time. */
    public Image image() {
        return new Image(changes, removedIn, 0, size, version);
    }

    private void compact() {
        int remaining = size - version;
        KeyRevision[] moved = new KeyRevision[remaining + remaining / 2 + SPARE];
        for (int from = 0, to = 0; from < size; from++) {
            if (removedIn[from] == 0) {
                moved[to++] = changes[from];
            }
        }
        changes = moved;
        removedIn = new int[moved.length];
        size = remaining;
        version = 0;
    }

    /** An immutable range of the index. Two images are equal if they have the same changes. */
    public static final class Image {
        static final Image EMPTY = new KeyChangeIndex(List.of()).image();

        private final KeyRevision[] changes;
        private final int[] removedIn;
        private final int start;
        private final int end;
        private final int version;

        private Image(KeyRevision[] changes, int[] removedIn, int start, int end, int version) {
            this.changes = changes;
            this.removedIn = removedIn;
            this.start = start;
            this.end = end;
            this.version = version;
        }

        /** Returns the changes that do not sort before the given one. */
        Image from(KeyRevision first) {
            int found = Arrays.binarySearch(changes, start, end, first);
            return new Image(changes, removedIn, found < 0 ? -found - 1 : found, end, version);
        }

        /** Returns the number of elements that {@link #stream} visits, including removed ones. */
        int length() {
            return end - start;
        }

        public Stream<KeyRevision> stream() {
            return IntStream.range(start, end)
                    .filter(i -> removedIn[i] == 0 || removedIn[i] > version)
                    .mapToObj(i -> changes[i]);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Image that
                    && stream().toList().equals(that.stream().toList());
        }

        @Override
        public int hashCode() {
            return stream().toList().hashCode();
        }

        @Override
        public String toString() {
            return stream().toList().toString();
        }
    }
}
