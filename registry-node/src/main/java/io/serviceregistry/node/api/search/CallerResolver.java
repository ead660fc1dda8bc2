package io.serviceregistry.node.api.search;

import io.serviceregistry.node.api.incident.HistoryIndex;
import io.serviceregistry.node.api.search.CallGraph.Guess;
import io.serviceregistry.node.consumer.ServiceCall;
import io.serviceregistry.node.core.catalog.EndpointAddresses;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines the service to which a recorded client belongs. A client reports only a name without a namespace, or nothing at all, so its
 * address is compared with the endpoints in the catalog. Reads only the instances at that address, and the names of the services. Not thread-safe.
 */
public final class CallerResolver {
    /** Limits the size of a query to the other nodes. The instances of a service call the same services, so a sample is enough. */
    private static final int MAX_ADDRESSES = 200;

    private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|\\[.*]");

    record Caller(ServiceKey key, Guess guess) {}

    private final CatalogView view;
    private final Map<String, List<ServiceKey>> servicesByAddress = new HashMap<>();
    private @Nullable Map<String, List<ServiceKey>> servicesByName;

    public CallerResolver(CatalogView view) {
        this.view = view;
    }

    /** Returns the IP addresses at which this service, and no other, has instances. */
    public Set<String> ownAddresses(ServiceKey service) {
        return view.findService(service).stream()
                .flatMap(found -> found.instances().values().stream())
                .limit(MAX_ADDRESSES)
                .flatMap(instance -> EndpointAddresses.hostsOf(instance.spec()).stream())
                .filter(IP_ADDRESS.asMatchPredicate())
                .map(host -> host.replace("[", "").replace("]", ""))
                .distinct()
                .filter(address -> servicesAt(address).equals(List.of(service)))
                .limit(MAX_ADDRESSES)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the service that makes a call. A reported name means the service of that name at the client's address, or else the one in the
     * namespace that the client reads. If that has none, it means the only service of that name in any namespace, which is a guess. Without
     * a name, the result is empty unless exactly one service is at the address.
     */
    Optional<Caller> findCaller(ServiceCall call) {
        List<ServiceKey> local = servicesAt(call.address());
        String name = call.reportedService();
        if (name.isEmpty()) {
            return local.size() == 1 ? Optional.of(new Caller(local.get(0), Guess.ADDRESS)) : Optional.empty();
        }
        ServiceKey beside = new ServiceKey(call.target().namespace(), name);
        return local.stream()
                .filter(key -> key.service().equals(name))
                .max(Comparator.comparing(beside::equals))
                .map(key -> new Caller(key, Guess.NONE))
                .or(() -> Optional.of(byName(beside)));
    }

    /** Also considers the services in the history, so that one keeps its calls when it loses its last instance. */
    private Caller byName(ServiceKey beside) {
        if (view.sizeOf(beside) == 0) {
            if (servicesByName == null) {
                servicesByName = Stream.concat(
                                view.image().services().keySet().stream(),
                                HistoryIndex.of(view).services().keySet().stream())
                        .distinct()
                        .collect(Collectors.groupingBy(ServiceKey::service));
            }
            List<ServiceKey> named = servicesByName.getOrDefault(beside.service(), List.of());
            if (named.size() == 1 && !named.contains(beside)) {
                return new Caller(named.get(0), Guess.NAMESPACE);
            }
        }
        return new Caller(beside, Guess.NONE);
    }

    private List<ServiceKey> servicesAt(String address) {
        return servicesByAddress.computeIfAbsent(
                address,
                unused -> instancesAt(view, address)
                        .map(instance -> instance.key().service())
                        .distinct()
                        .toList());
    }

    /** Returns the instances that accept requests at an IP address or host name, in key order. */
    static Stream<Instance> instancesAt(CatalogView view, String address) {
        String host = EndpointAddresses.hostOf(address.contains(":") ? '[' + address + ']' : address);
        List<InstanceKey> candidates = view.image().hosts().candidatesOn(host);
        return candidates.stream()
                .flatMap(key ->
                        view
                                .findService(key.service())
                                .map(service -> service.instances().get(key.instanceId()))
                                .stream())
                .filter(instance -> EndpointAddresses.hostsOf(instance.spec()).contains(host));
    }
}
