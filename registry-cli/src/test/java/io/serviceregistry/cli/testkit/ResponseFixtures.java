package io.serviceregistry.cli.testkit;

import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.NodeRole;
import io.serviceregistry.client.NodeStatus;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.StateAgreement;
import io.serviceregistry.client.StatusOverride;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Canned registry responses for tests that need no running node. */
public final class ResponseFixtures {
    private ResponseFixtures() {}

    /** Returns a response header from follower n2 with leader n1, at revision 9 and log index 41. */
    public static AnswerHeader header() {
        return header("n2", NodeRole.FOLLOWER, "n1", 41, 9);
    }

    /** Returns a response header with the given values. */
    public static AnswerHeader header(String node, NodeRole role, String leader, long logIndex, long revision) {
        return new AnswerHeader("local", node, role, leader, "127.0.0.1:7401", revision, logIndex, 0, 120_000, null);
    }

    /** Returns a single-page discovery result for the service "payments". */
    public static ServiceInstances found(List<Instance> instances, @Nullable EmptyReason whyEmpty, int total) {
        return new ServiceInstances(
                header(), "payments", instances, whyEmpty, false, total, instances.size(), false, "");
    }

    /** Returns one page of a discovery result for the service "payments". */
    public static ServiceInstances page(
            List<Instance> instances, int total, int matching, boolean spilledOver, String nextPageToken) {
        return new ServiceInstances(
                header(), "payments", instances, null, false, total, matching, spilledOver, nextPageToken);
    }

    /** Returns an instance in status UP that has endpoints, metadata, a tag and a health check. */
    public static Instance fullInstance() {
        return new Instance(
                fullSpec(),
                12,
                EffectiveStatus.UP,
                false,
                true,
                null,
                7,
                9,
                100_000,
                110_000,
                ChangeReason.UPDATED,
                1,
                340,
                Duration.ofMillis(299_400));
    }

    /** Returns the instance of {@link #fullInstance} with a DRAINING status override. */
    public static Instance overriddenInstance() {
        return new Instance(
                fullSpec(),
                12,
                EffectiveStatus.DRAINING,
                false,
                false,
                new StatusOverride(
                        OverrideScope.instance(fullSpec().key()),
                        EffectiveStatus.DRAINING,
                        "disk swap",
                        "ana",
                        180_000),
                7,
                9,
                100_000,
                110_000,
                ChangeReason.OVERRIDDEN,
                0,
                0,
                Duration.ofMillis(4_300));
    }

    /** Returns an expired instance that has only a key. */
    public static Instance lapsedInstance(String id) {
        return new Instance(
                InstanceSpec.of(InstanceKey.of("payments", id)),
                13,
                EffectiveStatus.LAPSED,
                false,
                false,
                null,
                8,
                9,
                100_000,
                110_000,
                ChangeReason.LAPSED,
                1,
                0,
                null);
    }

    private static InstanceSpec fullSpec() {
        return new InstanceSpec(
                InstanceKey.of("payments", "p1"),
                List.of(new Endpoint("http", "http://127.0.0.1:8001"), Endpoint.of("grpc://127.0.0.1:9001")),
                Map.of("version", "2"),
                new LinkedHashSet<>(List.of("canary")),
                "a",
                100,
                ReportedStatus.UP,
                List.of(new Check("disk", CheckStatus.PASSING, "41% free")),
                new LeasePolicy(Duration.ofMinutes(5), Duration.ofSeconds(60)));
    }

    /** Returns the status of a ready node. */
    public static NodeStatus status(String node, NodeRole role, String leader, long logIndex, String digest) {
        return status(node, role, leader, logIndex, digest, new StateAgreement(40, 40, List.of(), null));
    }

    /** Returns the status of a ready node with the given consistency check result. */
    public static NodeStatus status(
            String node, NodeRole role, String leader, long logIndex, String digest, StateAgreement agreement) {
        return new NodeStatus(
                header(node, role, leader, logIndex, 9),
                "0.1.0",
                true,
                "",
                3,
                logIndex,
                digest,
                2,
                2,
                1,
                List.of(),
                Duration.ofSeconds(75),
                0,
                Duration.ZERO,
                agreement,
                1,
                2);
    }

    /** Returns the status of a node that is not ready because it has no leader. */
    public static NodeStatus unreadyStatus(String node) {
        return new NodeStatus(
                header(node, NodeRole.CANDIDATE, "", 41, 9),
                "0.1.0",
                false,
                "no leader is known",
                3,
                41,
                "00",
                2,
                2,
                1,
                List.of(),
                Duration.ofSeconds(75),
                0,
                Duration.ZERO,
                new StateAgreement(40, 40, List.of(), null),
                1,
                2);
    }
}
