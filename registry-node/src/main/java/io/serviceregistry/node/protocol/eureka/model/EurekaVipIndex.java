package io.serviceregistry.node.protocol.eureka.model;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.api.view.InstanceRowCache;
import io.serviceregistry.node.api.view.InstanceRows;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Caches the Eureka VIP addresses of each service, secure or not, so that a query by VIP reads few services. Thread-safe. */
public final class EurekaVipIndex {
    private static final int VIP_OVERHEAD_BYTES = 128;

    /** Maximum number of VIPs per instance. Each costs a permission check, and possibly an entry in the report of missing permissions. */
    private static final int MAX_ALIASES = 128;

    private static final Pattern PORT = Pattern.compile("(?<=.):\\d+$");

    /** A VIP address in the field {@code secureVipAddress} or {@code vipAddress}. */
    public record Vip(String name, boolean secure) {}

    private final BoundedCache<ServiceKey, Set<String>> cache;
    /** The instance ids by {@link Vip}. They are far larger than the names, so only those of recently used services may fit. */
    private final InstanceRowCache<ServiceKey, String> members;

    /** {@code maxBytes} applies to the names and to the instance ids separately. */
    public EurekaVipIndex(long maxBytes) {
        this.members = new InstanceRowCache<>(maxBytes, service -> 0);
        this.cache = BoundedCache.expiring(
                maxBytes,
                (service, vips) -> vips.stream()
                        .mapToLong(vip -> VIP_OVERHEAD_BYTES + 2L * vip.length())
                        .sum());
    }

    /** Returns the VIPs in a comma-separated field of an instance. */
    private static Stream<String> parse(EurekaInstance instance, String field) {
        return Stream.of(instance.json().path(field).asText().split(",")).map(String::strip);
    }

    /** Returns the VIPs of an instance, secure or not, without their ports: {@code payments:7001} gives {@code payments}. */
    public static List<String> aliasesOf(EurekaInstance instance) {
        List<String> aliases = allOf(instance)
                .filter(vip -> !vip.isEmpty())
                .map(EurekaVipIndex::withoutPort)
                .distinct()
                .toList();
        if (aliases.size() > MAX_ALIASES) {
            throw FieldValidationException.describing(
                    "vipAddress, secureVipAddress", aliases.size() + " VIPs", "at most " + MAX_ALIASES);
        }
        return aliases;
    }

    public static String withoutPort(String vip) {
        return PORT.matcher(vip).replaceFirst("");
    }

    /** Returns the ids of a service's instances that have a VIP. {@code version} must change whenever the service does. */
    public List<String> instanceIds(Vip vip, ServiceKey service, Object version, CatalogView view) {
        Supplier<InstanceRows<String>> rows =
                () -> members.get(service, view, service, each -> Optional.of(row(each.instance())));
        Set<String> names = cache.getVersion(
                service,
                version,
                () -> rows.get().groups().stream()
                        .map(group -> ((Vip) group).name())
                        .collect(Collectors.toSet()));
        return names.contains(vip.name()) ? rows.get().in(vip) : List.of();
    }

    private static InstanceRows.Row<String> row(Instance instance) {
        String service = instance.key().service().service();
        List<Vip> vips = List.of(new Vip(service, false), new Vip(service, true));
        if (EurekaMapper.isEurekaRegistered(instance)) {
            EurekaInstance own = EurekaMapper.instance(instance);
            vips = Stream.concat(
                            parse(own, "vipAddress").map(name -> new Vip(name, false)),
                            parse(own, "secureVipAddress").map(name -> new Vip(name, true)))
                    .distinct()
                    .toList();
        }
        return new InstanceRows.Row<>(
                instance.key().instanceId(),
                vips,
                vips.stream()
                        .mapToInt(vip -> VIP_OVERHEAD_BYTES / 2 + vip.name().length())
                        .sum());
    }

    /** Returns the VIPs of an instance, secure or not, as queries name them. */
    public static Stream<String> allOf(EurekaInstance instance) {
        return Stream.concat(parse(instance, "vipAddress"), parse(instance, "secureVipAddress"));
    }
}
