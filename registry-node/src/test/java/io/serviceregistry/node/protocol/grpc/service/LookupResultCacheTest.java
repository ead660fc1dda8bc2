package io.serviceregistry.node.protocol.grpc.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.api.operation.DiscoveryOperations.HealthFilter;
import io.serviceregistry.node.api.operation.InstancePager.Page;
import io.serviceregistry.node.api.operation.InstanceSelectionCriteria;
import io.serviceregistry.node.api.operation.SelectedInstances;
import io.serviceregistry.node.api.validation.SelectorParser;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.InstanceSelector;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomCatalogViews;
import io.serviceregistry.node.testkit.RandomLog;
import io.serviceregistry.node.testkit.RandomLog.LogEntry;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.proto.door.v1.EncodedInstanceList;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.Instance;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class LookupResultCacheTest {
    private static final List<InstanceSelectionCriteria> CHOICES = List.of(
            choice(HealthFilter.HEALTHY, "", 1),
            new InstanceSelectionCriteria(HealthFilter.HEALTHY, SelectorParser.parse("selector", "!green"), "", 1),
            choice(HealthFilter.ALIVE, "", 1),
            choice(HealthFilter.ALL, "", 1),
            choice(HealthFilter.HEALTHY, "zone-0", 1),
            choice(HealthFilter.ALL, "zone-0", 2));

    private final LookupResultCache selections = new LookupResultCache(new ProtobufInstanceCache());

    /** Whichever states the cache was filled from, every result equals the one computed without a cache. */
    @Test
    void cachedResultsEqualUncachedResults() {
        SeededProperty.check(LookupResultCacheTest.class, 8, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            // Sometimes use a cache so small that it evicts constantly.
            LookupResultCache cache =
                    new LookupResultCache(new ProtobufInstanceCache(), random.nextInt(3) == 0 ? 5_000 : 1 << 20);
            StateMachineDriver registry = new StateMachineDriver();
            RandomLog log = new RandomLog(seed);
            AuthorizedReadView former = view(registry);
            int compared = 0;
            for (int i = 0; i < 300; i++) {
                LogEntry entry = log.next(registry.image());
                registry.apply(entry.header(), entry.commands());
                if (random.nextInt(40) == 0) {
                    registry.restart();
                }
                AuthorizedReadView current = view(registry);
                for (int reads = random.nextInt(4); reads > 0; reads--) {
                    // Occasionally read from a stale view.
                    compared += compare(cache, random.nextInt(4) == 0 ? former : current, random);
                }
                former = current;
            }
            assertThat(compared).as("instances").isGreaterThan(100);
        });
    }

    @Test
    void patchedResultsEqualRebuiltOnes() {
        SeededProperty.check(LookupResultCacheTest.class, 4, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            RandomCatalogViews.forEachOfOneCluster(seed, view -> {
                for (int i = 0; i < 5; i++) {
                    compare(selections, RandomCatalogViews.read(view), random);
                }
            });
        });
    }

    @Test
    void aRenewalChangesOnlyTheLeaseFields() {
        StateMachineDriver registry = StateMachineDriver.started();
        var lease = registry.register("a/i");
        EncodedLookupResult before = of(view(registry));
        ByteString unchanging = before.withoutLeases(whole(before));
        registry.advance(1_000);
        registry.renew(lease);
        AuthorizedReadView after = view(registry);

        EncodedLookupResult renewed = of(after);
        assertThat(renewed).isSameAs(before);
        assertThat(renewed.withoutLeases(whole(renewed))).isSameAs(unchanging);
        assertThat(read(renewed.withLeases(whole(renewed), after)).get(0).getRenewals())
                .isEqualTo(1);
    }

    @Test
    void longSelectorsWithEmptyResultsCountTowardTheSize() {
        StateMachineDriver registry = StateMachineDriver.started();
        registry.register("a/i");
        LookupResultCache cache = new LookupResultCache(new ProtobufInstanceCache(), 64 << 10);
        TreeSet<String> values = new TreeSet<>();
        for (int i = 0; i < 250; i++) {
            values.add(Integer.toString(i));
        }
        for (int i = 0; i < 500; i++) {
            InstanceSelector selector = new InstanceSelector(
                    List.of(new InstanceSelector.Term(InstanceSelector.Subject.METADATA, "k" + i, values, false)));
            cache.of(
                    "",
                    view(registry).view(),
                    Fixtures.service("a"),
                    new InstanceSelectionCriteria(HealthFilter.ALL, selector, "", 1));
        }
        assertThat(cache.size()).isBetween(1, 100);
    }

    @Test
    void encodesTheCompleteListOncePerView() {
        StateMachineDriver registry = StateMachineDriver.started();
        registry.registerMany("a", 3, Fixtures.TTL_MILLIS, 60_000);
        AuthorizedReadView from = view(registry);
        EncodedLookupResult selection = of(from);
        ByteString list = selection.withLeases(whole(selection), from);
        assertThat(selection.withLeases(whole(selection), from)).isSameAs(list);
        registry.advance(1_000);
        AuthorizedReadView later = view(registry);
        assertThat(selection.withLeases(whole(selection), later)).isNotEqualTo(list);
    }

    @Test
    void overridesAndSelfPreservationInvalidateTheEntry() {
        StateMachineDriver registry = StateMachineDriver.started();
        registry.registerMany("a", 5, Fixtures.TTL_MILLIS, 60_000);
        EncodedLookupResult healthy = of(view(registry));
        registry.apply(Fixtures.override("a/i-0", DeclaredInstanceStatus.DOWN));
        EncodedLookupResult overridden = of(view(registry));
        assertThat(overridden).isNotSameAs(healthy);
        assertThat(overridden.selection().instances()).hasSize(4);

        registry.advance(Fixtures.TTL_MILLIS);
        registry.expireAll(); // a mass expiry
        EncodedLookupResult held = of(view(registry));
        assertThat(held.selection().held()).isTrue();
        assertThat(read(held.withoutLeases(whole(held)))).hasSize(4).allMatch(Instance::getHeld);
    }

    @Test
    void cacheSizeIsBounded() {
        LookupResultCache small = new LookupResultCache(new ProtobufInstanceCache(), 10_000);
        StateMachineDriver registry = StateMachineDriver.started();
        for (int i = 0; i < 50; i++) {
            registry.register("s-" + i + "/i");
            small.of("", view(registry).view(), Fixtures.service("s-" + i), CHOICES.get(0));
        }
        // Each such service takes more than 1,000 bytes.
        assertThat(small.size()).isBetween(1, 10);

        registry.registerMany("large", 20, Fixtures.TTL_MILLIS, 60_000);
        int before = small.size();
        AuthorizedReadView from = view(registry);
        EncodedLookupResult large = small.of("", from.view(), Fixtures.service("large"), CHOICES.get(0));
        assertThat(large.selection().instances()).hasSize(20);
        assertThat(small.size()).as("too large to be kept").isEqualTo(before);
    }

    /** The pre-encoded instance list must have the same field number and wire type as the field of {@code DiscoverResponse}. */
    @Test
    void theListIsTheFieldOfThePublicResponse() {
        FieldDescriptor here = EncodedInstanceList.getDescriptor().findFieldByName("instances");
        FieldDescriptor there = DiscoverResponse.getDescriptor().findFieldByName("instances");
        assertThat(here.getNumber()).isEqualTo(there.getNumber());
        assertThat(here.getLiteType().getWireType())
                .isEqualTo(there.getLiteType().getWireType());
        assertThat(here.isRepeated()).isEqualTo(there.isRepeated());
    }

    private static int compare(LookupResultCache cache, AuthorizedReadView from, SplittableRandom random) {
        ServiceKey service = Fixtures.service(List.of("a", "b", "none").get(random.nextInt(3)));
        InstanceSelectionCriteria choice = CHOICES.get(random.nextInt(CHOICES.size()));
        SelectedInstances expected = SelectedInstances.of(from.view(), service, choice);
        EncodedLookupResult selection = cache.of("", from.view(), service, choice);
        assertThat(selection.selection()).isEqualTo(expected);

        int size = expected.instances().size();
        int to = random.nextBoolean() ? size : random.nextInt(size + 1);
        Page page = new Page(random.nextBoolean() ? 0 : random.nextInt(to + 1), to, "");
        List<InstanceView> instances = expected.instances().subList(page.from(), page.to());
        assertThat(read(selection.withLeases(page, from)))
                .isEqualTo(instances.stream()
                        .map(instance -> InstanceProtoMapper.instance(instance, from))
                        .toList());
        assertThat(read(selection.withoutLeases(page)))
                .isEqualTo(instances.stream()
                        .map(InstanceProtoMapper::withoutLease)
                        .toList());
        return instances.size();
    }

    private EncodedLookupResult of(AuthorizedReadView from) {
        return selections.of("", from.view(), Fixtures.service("a"), CHOICES.get(0));
    }

    private static InstanceSelectionCriteria choice(HealthFilter filter, String zone, int minInZone) {
        return new InstanceSelectionCriteria(filter, InstanceSelector.ALL, zone, minInZone);
    }

    private static Page whole(EncodedLookupResult selection) {
        return new Page(0, selection.selection().instances().size(), "");
    }

    private static List<Instance> read(ByteString list) {
        try {
            return DiscoverResponse.parseFrom(list).getInstancesList();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static AuthorizedReadView view(StateMachineDriver registry) {
        return new AuthorizedReadView(new CatalogView(registry.image()), OptionalLong.empty(), Permissions.NONE);
    }
}
