package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.EndpointAddresses;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * An immutable index from hosts to the instances that accept requests there. It is derived from the catalog, and is part of neither the digest
 * nor a snapshot.
 *
 * <p>A map by host name would add a quarter to the heap of an instance that has a host to itself. So an entry has only the hash of the name,
 * and shares its key with the instance. The entries are sorted by hash and key, and are stored in small arrays, at about 12 bytes each.
 */
public final class HostIndex {
    public static final HostIndex EMPTY = new HostIndex(TreePMap.empty());

    /** A change copies one chunk. Larger chunks would save little memory. */
    private static final int MAX_CHUNK = 64;

    /** A chunk that shrinks below this size is joined with the next one. */
    private static final int MIN_CHUNK = MAX_CHUNK / 4;

    private static final InstanceKey LOWEST_KEY = InstanceKey.of("", "", "");
    private static final int[] NO_HASHES = {};

    /** The chunks by their first entries. None is empty. */
    private final TreePMap<Entry, Chunk> chunks;

    private HostIndex(TreePMap<Entry, Chunk> chunks) {
        this.chunks = chunks;
    }

    /** Indexes services that are sorted by key. */
    static HostIndex of(Collection<Service> services) {
        List<InstanceKey> keys = new ArrayList<>();
        LongStream.Builder hashesAndPositions = LongStream.builder();
        for (Service service : services) {
            for (Instance instance : service.instances().values()) {
                for (int hash : hashesOf(instance.spec())) {
                    hashesAndPositions.add((long) hash << Integer.SIZE | keys.size());
                }
                keys.add(instance.key());
            }
        }
        long[] sorted = hashesAndPositions.build().toArray();
        Arrays.sort(sorted);
        SortedMap<Entry, Chunk> chunks = new TreeMap<>();
        for (int start = 0; start < sorted.length; start += MAX_CHUNK) {
            Chunk chunk = new Chunk(Math.min(MAX_CHUNK, sorted.length - start));
            for (int i = 0; i < chunk.size(); i++) {
                chunk.hashes[i] = (int) (sorted[start + i] >> Integer.SIZE);
                chunk.keys[i] = keys.get((int) sorted[start + i]);
            }
            chunks.put(chunk.entry(0), chunk);
        }
        return new HostIndex(TreePMap.fromSortedMap(chunks));
    }

    /**
     * Returns the instances that may be on a host, in key order. They include those of other hosts with the same hash.
     *
     * @param host in the form of {@link EndpointAddresses#hostOf}
     */
    public List<InstanceKey> candidatesOn(String host) {
        int hash = host.hashCode();
        List<InstanceKey> found = new ArrayList<>();
        for (var next = chunkFor(new Entry(hash, LOWEST_KEY));
                next != null && next.getKey().hash() <= hash;
                next = chunks.higherEntry(next.getKey())) {
            Chunk chunk = next.getValue();
            for (int i = 0; i < chunk.size(); i++) {
                if (chunk.hashes[i] == hash) {
                    found.add(chunk.keys[i]);
                }
            }
        }
        return found;
    }

    /** Returns the instances that may be in a scope, in key order, or empty if the scope names neither an instance nor a host. */
    public Optional<List<InstanceKey>> findCandidates(OverrideScope scope) {
        if (scope instanceof OverrideScope.InstanceScope one) {
            return Optional.of(List.of(one.key()));
        }
        return scope.findHost()
                .map(host -> candidatesOn(host).stream()
                        .filter(key -> scope.coversService(key.service()))
                        .toList());
    }

    /** Returns the index after an instance changed. {@code previous} is null if it was added, and {@code now} is null if it was removed. */
    @SuppressWarnings(
            "ReferenceEquality") // an equal key is replaced too, because the index alone would keep it in memory
    HostIndex withChange(@Nullable InstanceSpec previous, @Nullable InstanceSpec now) {
        if (previous != null
                && now != null
                && previous.key() == now.key()
                && previous.endpoints().equals(now.endpoints())) {
            return this;
        }
        HostIndex index = this;
        if (previous != null) {
            for (int hash : hashesOf(previous)) {
                index = index.minus(new Entry(hash, previous.key()));
            }
        }
        if (now != null) {
            for (int hash : hashesOf(now)) {
                index = index.plus(new Entry(hash, now.key()));
            }
        }
        return index;
    }

    /** Compares the entries, however they are divided into chunks. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HostIndex index && entries().equals(index.entries());
    }

    @Override
    public int hashCode() {
        return entries().hashCode();
    }

    private List<Entry> entries() {
        return chunks.values().stream()
                .flatMap(chunk -> IntStream.range(0, chunk.size()).mapToObj(chunk::entry))
                .toList();
    }

    /** The entry must be absent. */
    private HostIndex plus(Entry entry) {
        var found = chunkFor(entry);
        Chunk chunk = found == null ? new Chunk(0) : found.getValue();
        int position = chunk.positionOf(entry);
        Chunk larger = new Chunk(chunk.size() + 1);
        chunk.copy(0, position, larger, 0);
        larger.hashes[position] = entry.hash();
        larger.keys[position] = entry.key();
        chunk.copy(position, chunk.size(), larger, position + 1);
        return stored(found != null && position == 0 ? chunks.minus(found.getKey()) : chunks, larger);
    }

    /** The entry must be present. */
    private HostIndex minus(Entry entry) {
        var found = chunks.floorEntry(entry);
        Chunk chunk = found.getValue();
        int position = chunk.positionOf(entry);
        var next = chunk.size() <= MIN_CHUNK ? chunks.higherEntry(found.getKey()) : null;
        Chunk smaller =
                new Chunk(chunk.size() - 1 + (next == null ? 0 : next.getValue().size()));
        chunk.copy(0, position, smaller, 0);
        chunk.copy(position + 1, chunk.size(), smaller, position);
        TreePMap<Entry, Chunk> others = position == 0 ? chunks.minus(found.getKey()) : chunks;
        if (next != null) {
            next.getValue().copy(0, next.getValue().size(), smaller, chunk.size() - 1);
            others = others.minus(next.getKey());
        }
        return stored(others, smaller);
    }

    /** Returns the chunk in which an entry belongs, or null if the index is empty. */
    private Map.@Nullable Entry<Entry, Chunk> chunkFor(Entry entry) {
        var floor = chunks.floorEntry(entry);
        return floor != null || chunks.isEmpty() ? floor : chunks.firstEntry();
    }

    /** Adds a chunk, or replaces the one with the same first entry. Splits it if it is too large, and omits it if it is empty. */
    private static HostIndex stored(TreePMap<Entry, Chunk> chunks, Chunk chunk) {
        if (chunk.size() <= MAX_CHUNK) {
            return new HostIndex(chunk.size() == 0 ? chunks : chunks.plus(chunk.entry(0), chunk));
        }
        Chunk lower = new Chunk(chunk.size() / 2);
        Chunk upper = new Chunk(chunk.size() - lower.size());
        chunk.copy(0, lower.size(), lower, 0);
        chunk.copy(lower.size(), chunk.size(), upper, 0);
        return new HostIndex(chunks.plus(lower.entry(0), lower).plus(upper.entry(0), upper));
    }

    /** Returns the distinct hashes of an instance's hosts. */
    private static int[] hashesOf(InstanceSpec spec) {
        List<String> hosts = EndpointAddresses.hostsOf(spec);
        return switch (hosts.size()) {
            case 0 -> NO_HASHES;
            case 1 -> new int[] {hosts.get(0).hashCode()};
            default -> hosts.stream().mapToInt(String::hashCode).distinct().toArray();
        };
    }

    private record Entry(int hash, InstanceKey key) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            return hash != other.hash ? Integer.compare(hash, other.hash) : key.compareTo(other.key);
        }
    }

    /** Consecutive entries. A chunk is not modified once it is in an index. */
    private static final class Chunk {
        final int[] hashes;
        final InstanceKey[] keys;

        Chunk(int size) {
            hashes = new int[size];
            keys = new InstanceKey[size];
        }

        int size() {
            return hashes.length;
        }

        Entry entry(int position) {
            return new Entry(hashes[position], keys[position]);
        }

        /** Returns the number of lower entries. */
        int positionOf(Entry entry) {
            int position = 0;
            while (position < size() && hashes[position] < entry.hash()) {
                position++;
            }
            while (position < size() && hashes[position] == entry.hash() && keys[position].compareTo(entry.key()) < 0) {
                position++;
            }
            return position;
        }

        void copy(int from, int to, Chunk target, int position) {
            System.arraycopy(hashes, from, target.hashes, position, to - from);
            System.arraycopy(keys, from, target.keys, position, to - from);
        }
    }
}
