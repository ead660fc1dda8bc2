package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Fixtures.check;
import static io.serviceregistry.node.testkit.Fixtures.key;
import static io.serviceregistry.node.testkit.Fixtures.service;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static io.serviceregistry.node.testkit.Fixtures.zone;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.TokenSecret;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceTrace;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.state.DetectedPartition;
import io.serviceregistry.node.core.catalog.state.HostIndex;
import io.serviceregistry.node.core.catalog.state.RecentLeaseExpiry;
import io.serviceregistry.node.core.catalog.state.SelfPreservationPeriod;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.cluster.state.NodeDigestStatus;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.core.common.RevisionAndTime;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.kernel.DeduplicationSession;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.kernel.PersistentIdMap;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.state.ReplacedLease;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.LockAndKeySamples;
import io.serviceregistry.node.testkit.QuotaSamples;
import io.serviceregistry.node.testkit.RecoverySamples;
import io.serviceregistry.node.testkit.RemoteSamples;
import io.serviceregistry.node.testkit.SingleFieldVariants;
import io.serviceregistry.node.testkit.TrafficSamples;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** Tests that the state digest, which nodes use to detect divergence, covers every replicated field. */
class StateDigestTest {
    /** The fields excluded from the digest: derived values, and the log position at which digests are compared. */
    private static final Set<String> NOT_DIGESTED = Set.of(
            "StateImage.instances",
            "StateImage.hosts",
            "StateImage.digest",
            "Service.lapsed",
            "Service.heapBytes",
            "QuotaImage.bytes",
            "KeyValueImage.changes",
            "KeyValueImage.bytes",
            "KeyValueImage.bootstrapId",
            "FederationImage.remotes",
            "FederationImage.homes",
            "Scalars.term",
            "Scalars.logIndex");

    private static final List<CommandOutcome> OUTCOMES = List.of(
            new CommandOutcome.Registered(7),
            new CommandOutcome.Updated(7),
            new CommandOutcome.Updated(7, true),
            new CommandOutcome.Done(),
            new CommandOutcome.Rejected(RejectionReason.LEASE_REPLACED, 7),
            new CommandOutcome.Renewed(List.of(1L), List.of(2L), List.of(3L)));

    @Test
    void changesWithAnyOneField() {
        StateImage image = image();
        long digest = digest(image);
        Map<Long, String> seen = new TreeMap<>(Map.of(digest, "the state itself"));
        SingleFieldVariants.of(image, NOT_DIGESTED::contains).forEach((path, variant) -> {
            String other = seen.put(digest(variant), path);
            assertThat(other).as("has the same digest as %s", path).isNull();
        });
        assertThat(seen).as("fields").hasSizeGreaterThan(100);
    }

    @Test
    void ignoresDerivedFieldsAndTheLogPosition() {
        StateImage image = image();
        SingleFieldVariants.of(image, name -> false).entrySet().stream()
                .filter(variant -> NOT_DIGESTED.contains(last(variant.getKey())))
                .forEach(variant -> assertThat(digest(variant.getValue()))
                        .as(variant.getKey())
                        .isEqualTo(digest(image)));
    }

    @Test
    void coversEveryOutcomeType() {
        assertThat(OUTCOMES.stream().<Class<?>>map(Object::getClass).distinct())
                .containsExactlyInAnyOrderElementsOf(
                        Arrays.<Class<?>>asList(CommandOutcome.class.getPermittedSubclasses()));
    }

    @Test
    void distinguishesEqualValuesInDifferentTables() {
        assertThat(new FingerprintedMap<>(1, table(1L, new ReplacedLease(1, key("a/1")))).sum())
                .isNotEqualTo(new FingerprintedMap<>(2, table(1L, new ReplacedLease(1, key("a/1")))).sum());
    }

    private static String last(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private static long digest(StateImage image) {
        return new RegistryState(image).digest();
    }

    /** Returns a state in which every table and list is non-empty. */
    private static StateImage image() {
        InstanceKey key = key("payments/i-3");
        ServiceKey service = service("payments");
        Instance instance = Instance.registered(
                        spec("payments/i-3").withChecks(List.of(check("disk", CheckStatus.PASSING))),
                        1,
                        new RevisionAndTime(2, 3),
                        ChangeReason.REGISTERED)
                .expired(new RevisionAndTime(4, 5));
        instance = instance.weighted(instance.spec(), 5).withWarmup(3, 60_000);
        TreePMap<Long, CompletedRequest> requests = TreePMap.empty();
        for (CommandOutcome outcome : OUTCOMES) {
            CompletedRequest.Key request = new CompletedRequest.Key("client", requests.size());
            requests = requests.plus(
                    request.sequence(),
                    new CompletedRequest(request, 99, new CommandResult(new CommandPosition(1, 2, 3, 4), outcome)));
        }
        return new StateImage(
                new StateImage.Scalars(1, 2, 3, 4, 5, 6, 7, 8, ClusterSettings.DEFAULT, 2, 9, 10),
                table(service, new Service(service, PersistentSortedMap.from(table("i-3", instance)), 1, 4)),
                1,
                HostIndex.EMPTY,
                PersistentIdMap.from(table(1L, new Lease(1, key, 15_000, 20_000, 2))),
                table(2L, new ReplacedLease(2, key)),
                overrides(OverrideScope.of(key), OverrideScope.of(service), zone("zone-a"))
                        .plus(TrafficSamples.GROUP_OVERRIDE.scope(), TrafficSamples.GROUP_OVERRIDE),
                TrafficSamples.WEIGHTS,
                table(1L, new RecentLeaseExpiry(1, service, 30_000, false, "zone-a")),
                table(service, new SelfPreservationPeriod(service, 40_000, 3, new DetectedPartition("zone-a", 15_000))),
                table("client", new DeduplicationSession("client", 1, 600_000, requests)),
                new DigestComparison(
                        7, List.of(new NodeDigestStatus("n1", 8L, 7, 5), new NodeDigestStatus("n2", 9L, 5, 7))),
                new AccessPolicy(
                        true,
                        3,
                        table(
                                "token:a",
                                new Grant(
                                        "token:a",
                                        List.of(AuthFixtures.rule(AccessVerb.DISCOVER, "payments")),
                                        "why",
                                        9_000,
                                        List.of(
                                                new TokenSecret("hash", 5, 6, 0),
                                                new TokenSecret("older", 3, 4, 8_000))))),
                table(
                        1L,
                        new ChangeHistoryRecord(
                                1,
                                2,
                                3,
                                key,
                                ChangeReason.UPDATED,
                                "token:a",
                                "jwt:ana",
                                "10.0.0.9",
                                "weight 1 to 2",
                                new InstanceTrace("eu-1c", "http://a", true, true, 15_000, false))),
                RecoverySamples.withFence(LockAndKeySamples.locks()),
                LockAndKeySamples.keys(),
                RemoteSamples.image().withAdopted(RecoverySamples.ADOPTED),
                QuotaSamples.IMAGE,
                0);
    }

    private static TreePMap<OverrideScope, StatusOverride> overrides(OverrideScope... scopes) {
        TreePMap<OverrideScope, StatusOverride> overrides = TreePMap.empty();
        for (OverrideScope scope : scopes) {
            overrides =
                    overrides.plus(scope, new StatusOverride(scope, DeclaredInstanceStatus.DOWN, "why", "who", 9_000));
        }
        return overrides;
    }

    private static <K extends Comparable<? super K>, V> TreePMap<K, V> table(K key, V value) {
        return TreePMap.<K, V>empty().plus(key, value);
    }
}
