package io.serviceregistry.cli.template;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Provides the template variables of one {@code services} section: one entry per service with an instance in any status, sorted by
 * namespace and name. Keeps the variables of each service until its instances change. Not thread-safe.
 */
final class ServiceTemplateVariables {
    static final String INSTANCES = "instances";

    /** The order of the entries. Of the services with one folded name, that which needs the least change comes first. */
    private static final Comparator<Service> ORDER = Comparator.comparing(Service::folded)
            .thenComparingInt(service -> changes(service.namespace()))
            .thenComparingInt(service -> changes(service.name()))
            .thenComparing(Service::namespace)
            .thenComparing(Service::name);

    /** The variables of a service, the instances that they were computed from, and the warnings that those caused. */
    private record Service(
            String namespace,
            String name,
            String folded,
            List<InstanceSpec> healthy,
            Map<String, Object> variables,
            List<String> warnings) {}

    private final Set<String> names;
    private Map<String, Object> origin = Map.of();

    /** The services of the previous call, by namespace and name. */
    private Map<String, Map<String, Service>> previous = Map.of();

    /** {@code names} are the variable names that the template uses. They must not change after the first call of {@link #of}. */
    ServiceTemplateVariables(Set<String> names) {
        this.names = names;
    }

    /**
     * Returns the variables of each service. If sanitized names are equal ignoring case, only one service is returned, because nginx
     * rejects duplicate upstreams. The name that needs the least change wins, so that registering Orders cannot displace orders.
     */
    List<Map<String, Object>> of(TemplateSectionInstances section, Consumer<String> warnings) {
        List<Service> services = update(section);
        services.sort(ORDER);
        List<Map<String, Object>> entries = new ArrayList<>();
        Service listed = null;
        for (Service service : services) {
            if (listed != null && listed.folded().equals(service.folded())) {
                warnings.accept("skipped the service " + service.namespace() + '/' + service.name()
                        + ": in a proxy configuration, its name would collide with " + listed.name());
            } else {
                listed = service;
                service.warnings().forEach(warnings);
                entries.add(service.variables());
            }
        }
        return entries;
    }

    /** Returns the section's services, and keeps them for the next call. */
    private List<Service> update(TemplateSectionInstances section) {
        if (!origin.equals(section.origin())) {
            origin = section.origin();
            previous = Map.of();
        }
        Map<String, Map<String, List<InstanceSpec>>> healthy = new HashMap<>();
        section.healthy()
                .forEach(spec -> namespaceOf(spec.key(), healthy)
                        .computeIfAbsent(spec.key().service(), absent -> new ArrayList<>())
                        .add(spec));
        Map<String, Map<String, Service>> current = new HashMap<>();
        List<Service> services = new ArrayList<>();
        for (InstanceKey key : section.registered()) {
            Map<String, Service> namespace = namespaceOf(key, current);
            if (!namespace.containsKey(key.service())) {
                List<InstanceSpec> specs = namespaceOf(key, healthy).getOrDefault(key.service(), List.of());
                Service kept = previous.getOrDefault(key.namespace(), Map.of()).get(key.service());
                Service service = kept != null && kept.healthy().equals(specs) ? kept : compute(key, specs);
                namespace.put(key.service(), service);
                services.add(service);
            }
        }
        previous = current;
        return services;
    }

    private Service compute(InstanceKey key, List<InstanceSpec> healthy) {
        String namespace = InstanceTemplateVariables.sanitize(key.namespace());
        String name = InstanceTemplateVariables.sanitize(key.service());
        List<String> warnings = new ArrayList<>();
        Map<String, Object> variables = new HashMap<>(origin);
        variables.put("name", name);
        variables.put("namespace", namespace);
        variables.put(INSTANCES, InstanceTemplateVariables.of(healthy, origin, names, warnings::add));
        // A space sorts before every character of a name.
        String folded = (namespace + ' ' + name).toLowerCase(Locale.ROOT);
        return new Service(key.namespace(), key.service(), folded, healthy, variables, warnings);
    }

    private static <T> Map<String, T> namespaceOf(InstanceKey key, Map<String, Map<String, T>> namespaces) {
        return namespaces.computeIfAbsent(key.namespace(), absent -> new HashMap<>());
    }

    /** Returns 0 for a name that folding leaves as it is, 1 if only its case changes, and otherwise 2. */
    private static int changes(String name) {
        if (!name.equals(InstanceTemplateVariables.sanitize(name))) {
            return 2;
        }
        return name.equals(name.toLowerCase(Locale.ROOT)) ? 0 : 1;
    }
}
