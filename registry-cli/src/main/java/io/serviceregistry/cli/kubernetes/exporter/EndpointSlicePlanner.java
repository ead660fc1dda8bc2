package io.serviceregistry.cli.kubernetes.exporter;

import io.serviceregistry.cli.kubernetes.model.KubePort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Distributes the endpoints of one Service over slices. Every node of the cluster receives each written slice, so the plan rewrites few of
 * them. An endpoint stays in its slice unless its ports come to differ from those of the others, because a reader could
 * miss it during a move.
 */
final class EndpointSlicePlanner {
    /** The size that Kubernetes' own controller uses. */
    static final int MAX_ENDPOINTS_PER_SLICE = 100;

    private record Shape(String addressType, List<KubePort> ports) {
        static Shape of(ExportKey key) {
            return new Shape(key.addressType(), key.ports());
        }
    }

    private EndpointSlicePlanner() {}

    /**
     * Returns the slices to write before {@link #plan} if the ports of endpoints have changed. A slice whose endpoints have all changed gets
     * the new ports in place. Any other changed endpoint leaves its slice here, and {@code plan} adds it to another one. In the opposite
     * order Linkerd would lose the endpoint: it drops an address that leaves one slice even if another slice has it.
     *
     * @param successors the new key of each changed endpoint, by its old key
     */
    static List<ExportedSlice> planPortChanges(
            List<ExportedSlice> existing,
            Map<ExportKey, ExportKey> successors,
            Map<ExportKey, ExportedEndpoint> wanted) {
        Map<ExportKey, ExportedEndpoint> unplaced = new HashMap<>(wanted);
        existing.forEach(slice -> slice.endpoints().keySet().forEach(unplaced::remove));
        List<ExportedSlice> planned = new ArrayList<>();
        for (ExportedSlice slice : existing) {
            Set<ExportKey> keys = slice.endpoints().keySet();
            if (keys.stream().noneMatch(successors::containsKey)) {
                continue;
            }
            Map<ExportKey, ExportedEndpoint> content = new HashMap<>();
            keys.forEach(key -> content.compute(key, (any, none) -> wanted.get(key)));
            if (content.isEmpty()) {
                Map<Shape, List<ExportKey>> byShape = keys.stream()
                        .map(key -> successors.getOrDefault(key, key))
                        .filter(unplaced::containsKey)
                        .distinct()
                        .collect(Collectors.groupingBy(Shape::of));
                byShape.values().stream()
                        .max(Comparator.comparingInt(List::size))
                        .orElse(List.of())
                        .forEach(key -> content.compute(key, (any, none) -> unplaced.remove(key)));
            }
            planned.add(new ExportedSlice(slice.name(), content));
        }
        return planned;
    }

    /**
     * Returns the slices to write so that they contain exactly the wanted endpoints. An empty slice is to be deleted.
     *
     * @param existing the bridge's slices of the Service
     * @param foreignNames the names of the Service's other slices
     */
    static List<ExportedSlice> plan(
            String service,
            List<ExportedSlice> existing,
            Set<String> foreignNames,
            Map<ExportKey, ExportedEndpoint> wanted) {
        Map<ExportKey, ExportedEndpoint> unplaced = new LinkedHashMap<>(wanted);
        Map<String, ExportedSlice> before = new HashMap<>();
        Map<Shape, List<ExportedSlice>> candidates = new HashMap<>();
        List<ExportedSlice> planned = new ArrayList<>();
        for (ExportedSlice slice : existing) {
            ExportedSlice kept = new ExportedSlice(slice.name(), new HashMap<>());
            slice.endpoints()
                    .keySet()
                    .forEach(key -> kept.endpoints().compute(key, (any, none) -> unplaced.remove(key)));
            before.put(slice.name(), slice);
            planned.add(kept);
            slice.endpoints().keySet().stream().findAny().ifPresent(key -> {
                List<ExportedSlice> ofShape = candidates.computeIfAbsent(Shape.of(key), any -> new ArrayList<>());
                ofShape.add(
                        kept.equals(slice) ? ofShape.size() : 0,
                        kept); // first fill the slices that are rewritten anyway
            });
        }
        Iterator<String> freeNames = IntStream.iterate(0, index -> index + 1)
                .mapToObj(index -> service + "-registry-" + index)
                .filter(name -> !before.containsKey(name) && !foreignNames.contains(name))
                .iterator();
        unplaced.forEach((key, endpoint) -> {
            List<ExportedSlice> ofShape = candidates.computeIfAbsent(Shape.of(key), any -> new ArrayList<>());
            ofShape.removeIf(slice -> slice.endpoints().size() >= MAX_ENDPOINTS_PER_SLICE);
            if (ofShape.isEmpty()) {
                ofShape.add(new ExportedSlice(freeNames.next(), new HashMap<>()));
                planned.add(ofShape.get(0));
            }
            ofShape.get(0).endpoints().put(key, endpoint);
        });
        planned.removeIf(slice -> !slice.endpoints().isEmpty() && slice.equals(before.get(slice.name())));
        return planned;
    }
}
