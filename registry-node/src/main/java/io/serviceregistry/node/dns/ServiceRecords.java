package io.serviceregistry.node.dns;

import io.serviceregistry.node.config.DnsConfig;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.service.ReadView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Caches the DNS records of each service until the service changes, so that the cost of a query depends on the size of its response rather
 * than of the service. Confined to the DNS thread.
 */
final class ServiceRecords {
    /** Maximum number of cached instances and tags, twice the default registry size. The least recently used service is evicted. */
    private static final int MAX_KEPT = 200_000;

    private final DnsConfig config;
    private final Map<ServiceKey, ListedService> kept = new LinkedHashMap<>(16, 0.75f, true);
    private final TagNames tagNames = new TagNames();
    private long keptSize;

    ServiceRecords(DnsConfig config) {
        this.config = config;
    }

    /** Returns the records for a service name, or empty if it has no healthy instance that the caller may see. */
    Optional<Records> find(ReadView from, Subject subject) {
        ServiceKey chosen = null;
        String tag = "";
        for (Subject reading : readings(subject)) {
            ServiceKey service = Spellings.find(from, key(reading)).orElse(null);
            if (service != null && (chosen == null || !tagNames.mayHide(from, chosen, service))) {
                chosen = service;
                tag = reading.tag();
            }
        }
        return chosen == null ? Optional.empty() : listed(from.view(), chosen).find(tag);
    }

    /** Returns true if the caller lacks the permission to learn whether the service exists. */
    boolean isHidden(ReadView from, Subject subject) {
        return readings(subject).stream()
                .map(this::key)
                .noneMatch(key ->
                        from.rights().show(key) || Spellings.find(from, key).isPresent());
    }

    /** Returns the ways to split the name into a tag and a service, with the longest service name first. */
    private static List<Subject> readings(Subject subject) {
        List<Subject> readings = new ArrayList<>(List.of(subject));
        if (subject.kind() == Subject.Kind.TAG_AND_SERVICE) {
            String name = subject.name();
            for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
                readings.add(new Subject(Subject.Kind.SERVICE, name.substring(dot + 1), name.substring(0, dot)));
            }
        }
        return readings;
    }

    private ServiceKey key(Subject reading) {
        return new ServiceKey(config.door().namespace(), reading.name());
    }

    private ListedService listed(CatalogView view, ServiceKey key) {
        ListedService service = kept.computeIfAbsent(key, first -> new ListedService(config));
        keptSize -= service.size();
        service.update(view.service(key).orElseThrow());
        keptSize += service.size();
        if (keptSize > MAX_KEPT) {
            evict();
        }
        return service;
    }

    private void evict() {
        Iterator<ListedService> oldest = kept.values().iterator();
        while (keptSize > MAX_KEPT && kept.size() > 1) {
            keptSize -= oldest.next().size();
            oldest.remove();
        }
    }
}
