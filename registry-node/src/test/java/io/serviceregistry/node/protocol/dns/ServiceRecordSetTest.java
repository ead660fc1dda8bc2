package io.serviceregistry.node.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.api.view.PatchedViewCache;
import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.ServiceView;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.SrvTarget;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomCatalogViews;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ServiceRecordSetTest {
    private static final ServiceKey SERVICE = Fixtures.service("a");

    private final DnsConfig config = new DnsFixture(Map.of()).config;

    @Test
    void patchedRecordsEqualAScan() {
        SeededProperty.check(ServiceRecordSetTest.class, 4, seed -> {
            PatchedViewCache<String, ServiceRecordSet> cache = new PatchedViewCache<>(1, (key, value) -> 1);
            RandomCatalogViews.forEach(seed, view -> {
                view.service(SERVICE).ifPresent(service -> {
                    ServiceRecordSet patched = cache.get("", service, this::empty, ServiceRecordSet::patch);
                    assertThat(patched.size())
                            .isEqualTo(empty().patch(service.changesSince(PersistentSortedMap.empty()))
                                    .size());
                    for (String tag : List.of("", "blue", "green", "absent")) {
                        assertThat(patched.find(tag)).as("tag '%s'", tag).isEqualTo(scan(service, tag));
                    }
                });
            });
        });
    }

    private ServiceRecordSet empty() {
        return new ServiceRecordSet(config, host -> host);
    }

    private Optional<ServiceRecordSet.Selection> scan(ServiceView service, String tag) {
        List<InstanceView> listed = service.instances().stream()
                .filter(each ->
                        each.isOffered() && SrvTarget.of(each.instance().spec()).isPresent())
                .filter(each ->
                        tag.isEmpty() || each.instance().spec().tags().stream().anyMatch(tag::equalsIgnoreCase))
                .toList();
        List<SrvTarget> targets = TrafficRule.select(listed, InstanceView::preserved).stream()
                .map(each -> SrvTarget.of(each.instance().spec()).orElseThrow())
                .toList();
        double heaviest = targets.stream().mapToInt(SrvTarget::weight).max().orElse(0);
        double scale = Math.min(config.weightScale(), SrvTarget.MAX_WEIGHT / heaviest);
        Set<Object> seen = new HashSet<>();
        DnsRecordSet records = new DnsRecordSet(
                targets.stream()
                        .filter(each -> seen.add(List.of(each.host(), each.port())))
                        .map(each -> each.scaled(scale))
                        .toList(),
                targets.stream().map(SrvTarget::host).distinct().collect(Collectors.groupingBy(DnsHost::type)));
        return listed.stream()
                .min(Comparator.comparing(InstanceView::preserved))
                .map(first -> new ServiceRecordSet.Selection(records, first));
    }
}
