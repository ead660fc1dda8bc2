package io.serviceregistry.node.core.catalog.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.quota.SetDataLimit;
import io.serviceregistry.node.core.quota.SetQuota;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Registrations at a limit, in a registry with expired instances. */
class EvictionTest {
    enum Limit {
        SERVICE,
        INSTANCE_QUOTA,
        SIZE_QUOTA,
        CLUSTER,
        DATA_SIZE
    }

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @ParameterizedTest
    @EnumSource
    void aFullServiceReplacesAllDeadInstancesButCannotGrow(Limit limit) {
        loseAll(start("web/old", 8));
        fill(limit);

        start("web/new", 3);
        registry.restart();
        start("web/nxt", 5);

        assertThat(registry.healthy("web")).hasSize(8).noneMatch(id -> id.startsWith("old"));
        assertRejected(spec("web/add0"));
    }

    @Test
    void theLowerLevelEvictsNothing() {
        loseAll(start("web/old", 8));
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.QUOTAS));
        registry.apply(new SetQuota("default", 8, 0));

        assertRejected(spec("web/new0"));
    }

    @Test
    void aDrainThatUsesTheReserveKeepsNoReplacementOut() {
        loseAll(start("web/old", 8));
        fill(Limit.SIZE_QUOTA);
        assertThat(registry.apply(Fixtures.override("web/old0", DeclaredInstanceStatus.DRAINING)))
                .isEqualTo(CommandOutcome.DONE);

        start("web/new", 8);

        assertThat(registry.healthy("web")).hasSize(8);
    }

    @Test
    void theEarliestExpiryOfTheOwnServiceGoesFirst() {
        loseAll(start("api/old", 8));
        List<LeaseExpiryCandidate> web = start("web/old", 3);
        loseAll(web.subList(1, 2));
        loseAll(web);
        fill(Limit.INSTANCE_QUOTA);

        start("web/new", 1);

        assertThat(registry.image().history().values())
                .filteredOn(change -> change.reason() == ChangeReason.EXPIRED)
                .singleElement()
                .returns(Fixtures.key("web/old1"), ChangeHistoryRecord::key)
                .returns("evicted to make room for a registration", ChangeHistoryRecord::detail);
    }

    @Test
    void anInstanceThatHasRenewedIsNotEvicted() {
        List<LeaseExpiryCandidate> old = start("web/old", 3);
        loseAll(old);
        fill(Limit.SERVICE);
        start("web/new", 1);

        registry.renew(old.get(1));
        start("web/nxt", 1);

        assertThat(registry.healthy("web")).containsExactly("new0", "nxt0", "old1");
    }

    @Test
    void aPartitionedServiceGivesUpAllButItsLastOfferedInstance() {
        loseAll(start("web/old", 8));
        registry.apply(Fixtures.override("web/old7", DeclaredInstanceStatus.DRAINING));
        fill(Limit.INSTANCE_QUOTA);

        start("api/new", 7);

        assertRejected(spec("api/new7"));
        assertThat(registry.healthy("web")).containsExactly("old6");
    }

    @Test
    void anotherNamespaceGivesUpRoomOnlyAtALimitOfTheCluster() {
        loseAll(start("web/old", 8));
        fill(Limit.CLUSTER);
        registry.apply(new SetQuota("other", 1, 0));

        registry.register(Fixtures.register(spec("api/a").toBuilder()
                .key(InstanceKey.of("other", "api", "a"))
                .build()));

        assertRejected(spec("api/b").toBuilder()
                .key(InstanceKey.of("other", "api", "b"))
                .build());
        assertThat(registry.healthy("web")).hasSize(7);
    }

    @Test
    void onlyItsOwnServiceEvictsAnInstanceThatIsNeverRemoved() {
        loseAll(registry.registerMany("web", 2, Fixtures.TTL_MILLIS, InstanceSpec.NEVER_REMOVE));
        fill(Limit.INSTANCE_QUOTA);

        assertRejected(spec("api/new0"));
        start("web/new", 2);
    }

    @Test
    void anExpiredConsulNodeStays() {
        InstanceSpec node = spec("host/node").toBuilder()
                .key(InstanceKey.of("_consul.default", "host", "node"))
                .build();
        loseAll(List.of(registry.register(Fixtures.register(node))));
        fill(Limit.CLUSTER);

        assertRejected(spec("web/new0"));
    }

    @Test
    void aLargeInstanceEvictsSeveralOrNone() {
        loseAll(start("web/old", 8));
        fill(Limit.SIZE_QUOTA);
        int bytes = (int) spec("web/old0").heapBytes();

        assertRejected(spec("web/new0").withMetadata(Fixtures.metadata("padding", "x".repeat(8 * bytes))));
        registry.register(Fixtures.register(spec("web/new0")
                .withMetadata(Fixtures.metadata("padding", "x".repeat(6 * bytes + bytes / 2)))));

        assertThat(registry.image().instances()).isEqualTo(1);
        assertThat(registry.holds("web")).isFalse();
    }

    @Test
    void anEvictedInstanceReturnsThroughTheReserveWithoutEvictingItsPeers() {
        List<LeaseExpiryCandidate> old = start("web/old", 8);
        loseAll(old);
        fill(Limit.INSTANCE_QUOTA);
        start("web/new", 1);

        assertThat(registry.renew(old.get(0)).unknown())
                .containsExactly(old.get(0).id());
        registry.register(Fixtures.registerAgain("web/old0", old.get(0).id()));

        assertThat(registry.healthy("web")).hasSize(9);
    }

    @Test
    void anEvictedInstanceStillCountsTowardAMassExpiry() {
        List<LeaseExpiryCandidate> old = start("web/old", 5);
        fill(Limit.INSTANCE_QUOTA);
        loseAll(old.subList(0, 2));
        start("web/new", 1);

        registry.expire(old);

        assertThat(registry.holds("web")).isTrue();
    }

    private static InstanceSpec spec(String path) {
        return Fixtures.atEndpoint("http://" + path, Fixtures.spec(path));
    }

    /** Registers instances, and asserts that each is accepted. */
    private List<LeaseExpiryCandidate> start(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> registry.register(Fixtures.register(spec(prefix + i))))
                .toList();
    }

    private void loseAll(List<LeaseExpiryCandidate> leases) {
        registry.advance(Fixtures.TTL_MILLIS);
        registry.expire(leases);
    }

    /** Upgrades the registry, and sets a limit to the current use. */
    private void fill(Limit limit) {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.NEWEST));
        long instances = registry.image().instances();
        long bytes = registry.image().quotas().bytes();
        registry.apply(
                switch (limit) {
                    case SERVICE -> maxInstances(instances, 100);
                    case CLUSTER -> maxInstances(100, instances);
                    case INSTANCE_QUOTA -> new SetQuota("default", instances, 0);
                    case SIZE_QUOTA -> new SetQuota("default", 0, bytes);
                    case DATA_SIZE -> new SetDataLimit(registry.term(), bytes);
                });
    }

    private static AdoptSettings maxInstances(long perService, long total) {
        return new AdoptSettings(new ClusterSettings(5_000, 600_000, 1_000, perService, total, 50, 5, 600_000));
    }

    private void assertRejected(InstanceSpec spec) {
        assertThat(registry.apply(Fixtures.register(spec)))
                .isInstanceOfSatisfying(
                        CommandOutcome.Rejected.class,
                        rejected -> assertThat(rejected.reason())
                                .isIn(RejectionReason.REGISTRY_FULL, RejectionReason.TOO_MANY_INSTANCES));
        assertThat(registry.lastChanges()).isEmpty();
    }
}
