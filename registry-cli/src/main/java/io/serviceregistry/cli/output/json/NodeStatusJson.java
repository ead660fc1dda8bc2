package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.cluster.DigestAtIndex;
import io.serviceregistry.cli.cluster.MemberStatusReport;
import io.serviceregistry.cli.cluster.ReplicaSetReport;
import io.serviceregistry.cli.cluster.ReplicaStatusReport;
import io.serviceregistry.cli.local.SupervisorState;
import io.serviceregistry.cli.output.text.AccessControlFormatter;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.NodeStatus;
import io.serviceregistry.client.ReadReplica;
import io.serviceregistry.client.StateAgreement;
import io.serviceregistry.client.TlsStatus;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;

/** Formats the status of nodes as JSON for {@code cluster status} and {@code status}. */
public final class NodeStatusJson {
    private NodeStatusJson() {}

    /** Returns the output of {@code cluster status}. The state fields of a member that did not respond are null. */
    public static ObjectNode of(ClusterStatusReport report) {
        ObjectNode json = WriteResultJson.empty();
        json.put("leader", report.leader().orElse(null));
        ArrayNode members = json.putArray("members");
        for (MemberStatusReport member : report.members()) {
            ObjectNode node = members.addObject();
            node.put("id", member.id());
            node.put("role", member.role());
            node.put("grpc", member.descriptor().grpc());
            node.put("http", member.descriptor().http());
            node.put("peer", member.descriptor().peer());
            node.put("healthy", member.healthy());
            DigestAtIndex position = member.position();
            node.put("revision", position == null ? null : position.revision());
            node.put("digest", position == null ? null : position.digest());
            SupervisorState restarts = member.descriptor().restarts();
            node.put("restarts", restarts == null ? null : restarts.count());
            NodeStatus status = member.status();
            node.put("agreed_index", status == null ? null : status.agreement().agreedIndex());
            node.put("differs", status == null ? null : status.agreement().divergence() != null);
            node.put("feature_level", status == null ? null : status.featureLevel());
            node.put("supported_feature_level", status == null ? null : status.supportedFeatureLevel());
            node.set("tls", status == null ? null : tls(status.tls()));
            node.put("access", status == null ? null : AccessControlFormatter.modeName(status.accessMode()));
        }
        if (!report.replicas().equals(ReplicaSetReport.NONE)) {
            ArrayNode replicas = json.putArray("replicas");
            report.replicas().all().forEach(replica -> replicas.add(replica(replica)));
            json.put("min_ready_replicas", report.replicas().minReady());
        }
        return json;
    }

    /** Returns the entry of one node in the output of {@code status}. */
    public static ObjectNode of(String address, NodeStatus status, boolean repairing) {
        ObjectNode json = WriteResultJson.empty();
        AnswerHeader header = status.header();
        json.put("address", address);
        json.put("id", header.nodeId());
        json.put("cluster", header.clusterId());
        json.put("role", header.role().name().toLowerCase(Locale.ROOT));
        json.put("leader", header.leaderId().isEmpty() ? null : header.leaderId());
        json.put("ready", status.ready());
        json.put("not_ready_reason", status.ready() ? null : status.notReadyReason());
        json.put("version", status.version());
        json.put("feature_level", status.featureLevel());
        json.put("supported_feature_level", status.supportedFeatureLevel());
        json.put("uptime_millis", status.uptime().toMillis());
        json.put("term", status.term());
        json.put("log_index", header.logIndex());
        json.put("commit_index", status.commitIndex());
        json.put("snapshot_index", status.snapshotIndex());
        json.put("disk_slow_millis", status.diskSlow().toMillis());
        json.put("repairing", repairing);
        json.put("revision", header.revision());
        json.put("digest", status.stateDigest());
        json.put("registry_time_millis", header.registryTimeMillis());
        json.put("services", status.services());
        json.put("instances", status.instances());
        json.put("leases", status.leases());
        status.heldServices().forEach(json.putArray("held_services")::add);
        StateAgreement agreement = status.agreement();
        json.put("compared_index", agreement.comparedIndex());
        json.put("agreed_index", agreement.agreedIndex());
        agreement.notCompared().forEach(json.putArray("not_compared")::add);
        StateAgreement.Divergence divergence = agreement.divergence();
        if (divergence == null) {
            json.putNull("divergence");
        } else {
            json.putObject("divergence")
                    .put("log_index", divergence.logIndex())
                    .put("digest", divergence.digest())
                    .put("majority_digest", divergence.majorityDigest().isEmpty() ? null : divergence.majorityDigest());
        }
        json.set("tls", tls(status.tls()));
        json.put("access", AccessControlFormatter.modeName(status.accessMode()));
        return json;
    }

    /** Returns the entry of a node that did not respond, in the output of {@code status}. */
    public static ObjectNode unreachable(String address, String error) {
        return WriteResultJson.empty()
                .put("address", address)
                .put("ready", false)
                .put("error", error);
    }

    private static ObjectNode replica(ReplicaStatusReport replica) {
        ReadReplica reported = replica.reported();
        return WriteResultJson.empty()
                .put("id", replica.id())
                .put("grpc", replica.descriptor().grpc())
                .put("http", replica.descriptor().http())
                .put("ready", replica.ready())
                .put("not_ready_reason", replica.ready() ? null : replica.problem())
                .put("source", reported == null || reported.sourceId().isEmpty() ? null : reported.sourceId())
                .put("log_index", reported == null ? null : reported.logIndex())
                .put("lag_entries", reported == null ? null : reported.lagEntries())
                .put(
                        "age_millis",
                        reported == null
                                ? null
                                : reported.age().map(Duration::toMillis).orElse(null))
                .put("connections", reported == null ? null : reported.connections())
                .put("watches", reported == null ? null : reported.watches())
                .put("version", reported == null ? null : reported.version());
    }

    /** Formats the TLS status. The expiry key has no {@code _at_millis} suffix, because that suffix is reserved for registry time. */
    private static ObjectNode tls(TlsStatus tls) {
        return WriteResultJson.empty()
                .put("mode", tls.mode().name().toLowerCase(Locale.ROOT))
                .put("certificate_expires_at", Objects.toString(tls.certificateExpiresAt(), null))
                .put("plaintext_beyond_loopback", tls.plaintextBeyondLoopback());
    }
}
