package io.serviceregistry.node.protocol.eureka.model;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Caches the Eureka VIP addresses of each service, secure or not, so that a query by VIP reads few services. Thread-safe. */
public final class EurekaVipIndex {
    private static final int VIP_OVERHEAD_BYTES = 128;

    /** Maximum number of VIPs per instance. Each costs a permission check, and possibly an entry in the report of missing permissions. */
    private static final int MAX_ALIASES = 128;

    private static final Pattern PORT = Pattern.compile("(?<=.):\\d+$");

    private final BoundedCache<ServiceKey, Set<String>> cache;

    public EurekaVipIndex(long maxBytes) {
        this.cache = new BoundedCache<>(
                maxBytes,
                (service, vips) -> vips.stream()
                        .mapToLong(vip -> VIP_OVERHEAD_BYTES + 2L * vip.length())
                        .sum());
    }

    /** Returns the VIPs in a comma-separated field of an instance. */
    static Stream<String> parse(EurekaInstance instance, String field) {
        return Stream.of(instance.json().path(field).asText().split(",")).map(String::strip);
    }

    /** Returns the VIPs of an instance, secure or not, without their ports: {@code payments:7001} gives {@code payments}. */
    public static List<String> aliasesOf(EurekaInstance instance) {
        List<String> aliases = allOf(instance)
                .filter(vip -> !vip.isEmpty())
                .map(vip -> PORT.matcher(vip).replaceFirst(""))
                .distinct()
                .toList();
        if (aliases.size() > MAX_ALIASES) {
            throw FieldValidationException.describing(
                    "vipAddress, secureVipAddress", aliases.size() + " VIPs", "at most " + MAX_ALIASES);
        }
        return aliases;
    }

    /** Returns the VIPs of a service, including its own name. {@code version} must change whenever the service does. */
    public Set<String> of(ServiceKey service, Object version, CatalogView view) {
        return cache.getVersion(service, version, () -> {
            Set<String> vips = new HashSet<>(Set.of(service.service()));
            view.instancesOf(service).stream()
                    .map(InstanceView::instance)
                    .filter(EurekaMapper::isEurekaRegistered)
                    .map(EurekaMapper::instance)
                    .flatMap(EurekaVipIndex::allOf)
                    .forEach(vips::add);
            return vips;
        });
    }

    private static Stream<String> allOf(EurekaInstance instance) {
        return Stream.concat(parse(instance, "vipAddress"), parse(instance, "secureVipAddress"));
    }
}
