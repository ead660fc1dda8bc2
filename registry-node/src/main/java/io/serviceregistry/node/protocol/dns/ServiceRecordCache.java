package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.PatchedViewCache;
import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.ParsedDnsName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Caches and patches the DNS records of each service of one cluster, so that the cost of a query depends on the size of its
 * response rather than of the service. Confined to the DNS thread.
 */
final class ServiceRecordCache {
    /** Maximum number of cached instances and tags, twice the default registry size.  */
    private static final int MAX_CACHE_WEIGHT = 200_000;

    private final DnsConfig config;
    private final UnaryOperator<DnsHost> hostNames;

    /** The weight of a service is capped, so that even the largest one is cached. */
    private final PatchedViewCache<ServiceKey, ServiceRecordSet> cache =
            new PatchedViewCache<>(MAX_CACHE_WEIGHT, (key, service) -> Math.min(1 + service.size(), MAX_CACHE_WEIGHT));

    private final TagConflictResolver tagNames = new TagConflictResolver();

    ServiceRecordCache(DnsConfig config, UnaryOperator<DnsHost> hostNames) {
        this.hostNames = hostNames;
        this.config = config;
    }

    /** Returns the records for a service name, or empty if it has no healthy instance that the caller may see. Records the consumer. */
    Optional<ServiceRecordSet.Selection> find(AuthorizedReadView from, ParsedDnsName subject) {
        ServiceKey chosen = null;
        String tag = "";
        List<ParsedDnsName> candidates = candidates(subject);
        for (ParsedDnsName candidate : candidates) {
            ServiceKey service =
                    CaseInsensitiveLookup.find(from, key(subject, candidate)).orElse(null);
            if (service != null && (chosen == null || !tagNames.mayShadow(from, chosen, service))) {
                chosen = service;
                tag = candidate.tag();
            }
        }
        if (chosen == null) {
            // Without instances, the catalog cannot show where the tag ends.
            candidates.forEach(candidate -> from.recordRead(key(subject, candidate)));
            return Optional.empty();
        }
        from.recordRead(chosen);
        return listed(from.view(), chosen).find(tag);
    }

    /** Returns true if the name may refer to a service that the caller can see, whatever the health and the tags of its instances. */
    boolean hasService(AuthorizedReadView from, ParsedDnsName subject) {
        return candidates(subject).stream()
                .anyMatch(candidate -> CaseInsensitiveLookup.find(from, key(subject, candidate))
                        .isPresent());
    }

    /** Returns true if the caller lacks the permission to learn whether the service exists. */
    boolean isHidden(AuthorizedReadView from, ParsedDnsName subject) {
        return candidates(subject).stream()
                .map(candidate -> key(subject, candidate))
                .noneMatch(key -> from.permissions().canDiscover(key)
                        || CaseInsensitiveLookup.find(from, key).isPresent());
    }

    /** Returns the ways to split the name into a tag and a service, with the longest service name first. */
    private static List<ParsedDnsName> candidates(ParsedDnsName subject) {
        List<ParsedDnsName> candidates = new ArrayList<>(List.of(subject));
        if (subject.kind() == ParsedDnsName.Kind.TAG_AND_SERVICE) {
            String name = subject.name();
            for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
                candidates.add(
                        new ParsedDnsName(ParsedDnsName.Kind.SERVICE, name.substring(dot + 1), name.substring(0, dot)));
            }
        }
        return candidates;
    }

    private ServiceKey key(ParsedDnsName subject, ParsedDnsName candidate) {
        return new ServiceKey(subject.namespaceOr(config.protocol().namespace()), candidate.name());
    }

    private ServiceRecordSet listed(CatalogView view, ServiceKey key) {
        return cache.get(
                key,
                view.service(key).orElseThrow(),
                () -> new ServiceRecordSet(config, hostNames),
                ServiceRecordSet::patch);
    }
}
