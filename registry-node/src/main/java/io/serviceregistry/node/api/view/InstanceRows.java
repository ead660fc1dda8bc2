package io.serviceregistry.node.api.view;

import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.core.view.ServiceView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * At most one value for each instance of a service, indexed by groups such as a status or a tag. This is the usual content of a {@link
 * PatchedViewCache}. Immutable. All lists are sorted by instance id, and are returned without copying.
 */
public final class InstanceRows<R> {
    // Approximate heap sizes of a row without its value, of its membership in one group, and of an empty group.
    private static final int ROW_BYTES = 80;
    private static final int MEMBER_BYTES = 40;
    private static final int GROUP_BYTES = 128;

    /**
     * The data of one instance.
     *
     * @param groups the distinct groups of the instance, which are compared with {@code equals}
     * @param bytes the approximate heap size of everything that the value and the groups retain
     */
    public record Row<R>(R value, List<?> groups, int bytes) {
        private long totalBytes() {
            return ROW_BYTES + bytes + (long) MEMBER_BYTES * groups.size();
        }
    }

    private final PersistentSortedMap<String, Row<R>> rows;
    private final PMap<Object, PersistentSortedMap<String, R>> groups;
    private final long rowBytes;

    private InstanceRows(
            PersistentSortedMap<String, Row<R>> rows,
            PMap<Object, PersistentSortedMap<String, R>> groups,
            long rowBytes) {
        this.rows = rows;
        this.groups = groups;
        this.rowBytes = rowBytes;
    }

    public static <R> InstanceRows<R> empty() {
        return new InstanceRows<R>(PersistentSortedMap.empty(), HashTreePMap.empty(), 0);
    }

    /** Returns the rows after changes that are sorted by id. {@code derive} returns the row of an instance, or empty if it has none. */
    public InstanceRows<R> patch(
            List<ServiceView.ChangedInstance> changes, Function<InstanceView, Optional<Row<R>>> derive) {
        if (rows.isEmpty()) {
            return build(changes, derive);
        }
        InstanceRows<R> patched = this;
        for (ServiceView.ChangedInstance change : changes) {
            patched = patched.with(
                    change.id(),
                    Optional.ofNullable(change.current()).flatMap(derive).orElse(null));
        }
        return patched;
    }

    public Optional<R> find(String instanceId) {
        return Optional.ofNullable(rows.get(instanceId)).map(Row::value);
    }

    public List<R> all() {
        return rows.values(Row::value);
    }

    public List<R> in(Object group) {
        return members(group).values();
    }

    /** Returns the values of a group, each converted when it is read. */
    public <T> List<T> in(Object group, Function<R, T> convert) {
        return members(group).values(convert);
    }

    public int size() {
        return rows.size();
    }

    public int count(Object group) {
        return members(group).size();
    }

    /** Returns the groups that have a row, in no particular order. */
    public Set<Object> groups() {
        return groups.keySet();
    }

    /** Returns the approximate heap size. */
    public long bytes() {
        return rowBytes + (long) GROUP_BYTES * groups.size();
    }

    private PersistentSortedMap<String, R> members(Object group) {
        return groups.getOrDefault(group, PersistentSortedMap.empty());
    }

    private InstanceRows<R> with(String id, @Nullable Row<R> row) {
        PMap<Object, PersistentSortedMap<String, R>> changed = groups;
        long bytes = rowBytes;
        Row<R> previous = rows.get(id);
        if (previous != null) {
            bytes -= previous.totalBytes();
            for (Object group : previous.groups()) {
                if (row == null || !row.groups().contains(group)) {
                    changed = count(group) == 1
                            ? changed.minus(group)
                            : changed.plus(group, members(group).minus(id));
                }
            }
        }
        if (row != null) {
            bytes += row.totalBytes();
            for (Object group : row.groups()) {
                changed = changed.plus(group, members(group).plus(id, row.value()));
            }
        }
        return new InstanceRows<>(rows.with(id, row), changed, bytes);
    }

    /** Builds the rows in linear time, because a query that is new, or too large to be cached, starts without any. */
    private static <R> InstanceRows<R> build(
            List<ServiceView.ChangedInstance> changes, Function<InstanceView, Optional<Row<R>>> derive) {
        List<Map.Entry<String, Row<R>>> all = new ArrayList<>();
        Map<Object, List<Map.Entry<String, R>>> members = new HashMap<>();
        long bytes = 0;
        for (ServiceView.ChangedInstance change : changes) {
            Row<R> row = Optional.ofNullable(change.current()).flatMap(derive).orElse(null);
            if (row != null) {
                all.add(Map.entry(change.id(), row));
                bytes += row.totalBytes();
                for (Object group : row.groups()) {
                    members.computeIfAbsent(group, first -> new ArrayList<>()).add(Map.entry(change.id(), row.value()));
                }
            }
        }
        PMap<Object, PersistentSortedMap<String, R>> indexed = HashTreePMap.empty();
        for (var group : members.entrySet()) {
            indexed = indexed.plus(group.getKey(), PersistentSortedMap.fromSorted(group.getValue()));
        }
        return new InstanceRows<>(PersistentSortedMap.fromSorted(all), indexed, bytes);
    }
}
