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
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.StatusOverride;
import io.serviceregistry.proto.v1.AccessMode;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.TlsMode;
import io.serviceregistry.proto.v1.TlsStatus;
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
                header(), "payments", instances, whyEmpty, false, total, instances.size(), false, "", List.of());
    }

    /** Returns one page of a discovery result for the service "payments". */
    public static ServiceInstances page(
            List<Instance> instances, int total, int matching, boolean spilledOver, String nextPageToken) {
        return new ServiceInstances(
                header(), "payments", instances, null, false, total, matching, spilledOver, nextPageToken, List.of());
    }

    /** Returns an instance in status UP that has endpoints, metadata, a tag and a health check. */
    public static Instance fullInstance() {
        return fullInstance(fullSpec());
    }

    /** Returns the instance of {@link #fullInstance()} with another spec. */
    public static Instance fullInstance(InstanceSpec spec) {
        return new Instance(
                spec,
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
                Duration.ofMillis(299_400),
                0,
                null);
    }

    /** Returns the instance of {@link #fullInstance()} with a DRAINING status override. */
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
                        180_000,
                        ""),
                7,
                9,
                100_000,
                110_000,
                ChangeReason.OVERRIDDEN,
                0,
                0,
                Duration.ofMillis(4_300),
                0,
                null);
    }

    /** Returns an expired instance that has only a key. */
    public static Instance lapsedInstance(String id) {
        return new Instance(
                InstanceSpec.of(InstanceKey.of("default/payments", id)),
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
                null,
                0,
                null);
    }

    private static InstanceSpec fullSpec() {
        return new InstanceSpec(
                InstanceKey.of("default/payments", "p1"),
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
    public static StatusResponse status(
            String node, io.serviceregistry.proto.v1.NodeRole role, String leader, long logIndex, String digest) {
        return StatusResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder()
                        .setClusterId("local")
                        .setNodeId(node)
                        .setRole(role)
                        .setLeaderId(leader)
                        .setRevision(9)
                        .setLogIndex(logIndex)
                        .setRegistryTimeMillis(120_000))
                .setVersion("0.1.0")
                .setReady(true)
                .setTerm(3)
                .setCommitIndex(logIndex)
                .setStateDigest(digest)
                .setInstances(2)
                .setLeases(2)
                .setServices(1)
                .setUptimeMillis(75_000)
                .setComparedIndex(40)
                .setAgreedIndex(40)
                .setFeatureLevel(1)
                .setSupportedFeatureLevel(2)
                .setTls(TlsStatus.newBuilder().setMode(TlsMode.TLS_MODE_OFF))
                .setAccessMode(AccessMode.ACCESS_MODE_OPEN)
                .build();
    }

    /** Returns the status of a node that is not ready because it has no leader. */
    public static StatusResponse unreadyStatus(String node) {
        return status(node, io.serviceregistry.proto.v1.NodeRole.NODE_ROLE_CANDIDATE, "", 41, "00").toBuilder()
                .setReady(false)
                .setNotReadyReason("no leader is known")
                .build();
    }
}
