package io.serviceregistry.node.eureka;

import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.service.InvalidFieldException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Caches the Eureka VIP addresses of each service, secure or not, so that a query by VIP reads few services. Thread-safe. */
final class Vips {
    private static final int BYTES_OF_A_NAME = 128;

    /** Maximum number of VIPs per instance. Each costs a permission check, and possibly an entry in the report of missing permissions. */
    private static final int MAX_ALIASES = 128;

    private static final Pattern PORT = Pattern.compile("(?<=.):\\d+$");

    private record OfService(long revision, Set<String> vips) {}

    private final Kept<ServiceKey, OfService> kept;

    Vips(long maxBytes) {
        this.kept = new Kept<>(maxBytes);
    }

    /** Returns the VIPs in a comma-separated field of an instance. */
    static Stream<String> in(EurekaInstance instance, String field) {
        return Stream.of(instance.json().path(field).asText().split(",")).map(String::strip);
    }

    /**
     * Returns the names under which an instance can be found through its VIPs, secure or not, without ports: {@code payments:7001} gives
     * {@code payments}.
     */
    static List<String> aliasesOf(EurekaInstance instance) {
        List<String> aliases = Stream.concat(in(instance, "vipAddress"), in(instance, "secureVipAddress"))
                .filter(vip -> !vip.isEmpty())
                .map(vip -> PORT.matcher(vip).replaceFirst(""))
                .distinct()
                .toList();
        if (aliases.size() > MAX_ALIASES) {
            throw InvalidFieldException.noting("vipAddress", aliases.size() + " VIPs", "at most " + MAX_ALIASES);
        }
        return aliases;
    }

    /** Returns the VIPs of a service, including its own name. {@code revision} is the revision of the service's last change in the view. */
    Set<String> of(ServiceKey service, long revision, CatalogView view) {
        return kept.find(service)
                .filter(known -> known.revision() == revision)
                .map(OfService::vips)
                .orElseGet(() -> {
                    Set<String> vips = new HashSet<>(Set.of(service.service()));
                    view.instancesOf(service).stream()
                            .map(InstanceView::instance)
                            .filter(EurekaMapper::isOfEureka)
                            .map(EurekaMapper::instance)
                            .flatMap(instance ->
                                    Stream.concat(in(instance, "vipAddress"), in(instance, "secureVipAddress")))
                            .forEach(vips::add);
                    kept.put(
                            service,
                            new OfService(revision, vips),
                            vips.stream()
                                    .mapToLong(vip -> BYTES_OF_A_NAME + 2L * vip.length())
                                    .sum());
                    return vips;
                });
    }
}
