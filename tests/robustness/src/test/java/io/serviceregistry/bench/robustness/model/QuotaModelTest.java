package io.serviceregistry.bench.robustness.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.quota.SetDataLimit;
import io.serviceregistry.node.core.quota.SetQuota;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomLog.LogEntry;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the model with the node on the data and at the limits that random logs do not reach. */
class QuotaModelTest {
    private final RegistryState node = new RegistryState(StateImage.empty());
    private final RegistryModel model = new RegistryModel();

    @Test
    void bothCountDocumentsAndEvictTheSameLeasesAndExpiries() {
        applyToBoth(0, new RaiseFeatureLevel(1, FeatureLevel.NEWEST), new BeginTerm(1), new SetDataLimit(1, 1 << 20));
        String document = "{\"tags\":[\"a\\\"b\",\"\u20ac\",\"\"],\"k\":\"v\"}";
        applyToBoth(
                0,
                Fixtures.register(Fixtures.spec("a/1").toBuilder()
                        .origin(new ProtocolSpecificData("consul", document))
                        .build()));
        applyToBoth(
                0,
                Stream.generate(() -> Fixtures.register(Fixtures.spec("x".repeat(300_000) + "/1", 1_000, 0)))
                        .limit(90)
                        .toArray(Command[]::new));
        assertThat(node.image().replacedLeases()).hasSizeLessThan(89);

        long before = node.image().quotas().bytes();
        List<LeaseExpiryCandidate> last =
                List.of(new LeaseExpiryCandidate(node.image().scalars().nextLeaseId() - 1, 0));
        for (int second = 1; second <= 70; second++) {
            applyToBoth(second, second <= 4 ? new ExpireLeases(1, last) : new Barrier());
            if (second == 4) {
                assertThat(node.image().quotas().bytes()).isBetween(10_000L, before / 2);
            }
        }
        assertThat(node.image().expiries()).isEmpty();
    }

    @Test
    void bothReplaceInstancesAboveAQuota() {
        applyToBoth(0, new RaiseFeatureLevel(1, FeatureLevel.NEWEST), new BeginTerm(1));
        applyToBoth(0, Fixtures.register("a/1"), Fixtures.register("a/2"), new SetQuota("default", 1, 0));
        applyToBoth(0, Fixtures.deregister("a/1", 0), Fixtures.register("a/3"), Fixtures.register("a/4"));
        applyToBoth(0, Fixtures.registerAgain("a/1", 1));
        assertThat(node.image().instances()).isEqualTo(2);
    }

    @Test
    void bothLetARemovedInstanceReturnAboveAQuota() {
        applyToBoth(0, new RaiseFeatureLevel(1, FeatureLevel.NEWEST), new BeginTerm(1), new SetQuota("default", 1, 0));
        applyToBoth(0, Fixtures.register(Fixtures.spec("a/1", 1_000, 0)));
        List<LeaseExpiryCandidate> lease =
                List.of(new LeaseExpiryCandidate(node.image().scalars().nextLeaseId() - 1, 0));
        for (int second = 1; second <= 4; second++) {
            applyToBoth(second, new ExpireLeases(1, lease));
        }
        applyToBoth(5, Fixtures.register("a/2"), Fixtures.register("a/1"));
        assertThat(node.image().instances()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void bothEvictTheSameInstances(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        applyToBoth(
                0,
                new RaiseFeatureLevel(1, FeatureLevel.NEWEST),
                new AdoptSettings(new ClusterSettings(0, 60_000, 100, 6, 20, 50, 2, 600_000)),
                new BeginTerm(1),
                new SetQuota("n0", 7, 0),
                new SetQuota("n1", 0, 8_000),
                new SetDataLimit(1, 16_000 + seed * 2_000L));
        for (int step = 0; step < 300; step++) {
            InstanceSpec spec =
                    Fixtures.spec("a/1", 1_000, random.nextInt(8) == 0 ? InstanceSpec.NEVER_REMOVE : 600_000)
                            .toBuilder()
                            .key(InstanceKey.of(
                                    "n" + random.nextInt(3), "s" + random.nextInt(3), "i" + random.nextInt(12)))
                            .status(
                                    random.nextInt(4) == 0
                                            ? DeclaredInstanceStatus.STARTING
                                            : DeclaredInstanceStatus.UP)
                            .build()
                            .withMetadata(Fixtures.metadata("padding", "x".repeat(random.nextInt(4) == 0 ? 1_000 : 1)));
            List<LeaseExpiryCandidate> leases = node.image().leases().values().stream()
                    .map(lease -> new LeaseExpiryCandidate(lease.id(), 0))
                    .toList();
            applyToBoth(
                    step / 12,
                    new ExpireLeases(1, leases),
                    Fixtures.register(Fixtures.atEndpoint("http://h" + step, spec)));

            assertThat(model.state.leases.keySet())
                    .containsExactlyElementsOf(node.image().leases().keySet());
            assertThat(model.state.holds).hasSameSizeAs(node.image().preserved());
        }
        assertThat(model.state.removedByRegistry).hasSizeGreaterThan(20);
    }

    private void applyToBoth(long second, Command... commands) {
        LogEntry entry = new LogEntry(
                new LogEntryHeader(1, model.logIndex() + 1, 1, second * 1_000),
                Stream.of(commands).map(LoggedCommand::internal).toList());
        model.apply(entry.header().logIndex(), 1, ModelMatchesNodeTest.proto(entry));
        node.beginEntry(entry.header());
        entry.commands().forEach(node::apply);
        assertThat(new QuotaModel(model.state).totalBytes())
                .isEqualTo(node.image().quotas().bytes());
        assertThat(model.state.replaced.keySet())
                .containsExactlyElementsOf(node.image().replacedLeases().keySet());
    }
}
