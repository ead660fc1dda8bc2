package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.cluster.DigestAtIndex;
import io.serviceregistry.cli.cluster.MemberStatusReport;
import io.serviceregistry.cli.cluster.ReplicaSetReport;
import io.serviceregistry.cli.cluster.ReplicaStatusReport;
import io.serviceregistry.cli.local.SupervisorState;
import io.serviceregistry.cli.output.text.TlsStatusFormatter;
import io.serviceregistry.cli.text.EnumNames;
import io.serviceregistry.proto.v1.ReplicaStatus;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.TlsStatus;
import java.time.Instant;
import java.util.List;

/** Formats the status of nodes as JSON for {@code cluster status} and {@code status}. */
public final class NodeStatusJson {
    /** The documented order of the keys of a node in {@code status}. Other fields of {@link StatusResponse} follow them. */
    private static final List<String> KEY_ORDER = List.of(
            "address",
            "id",
            "cluster",
            "role",
            "leader",
            "ready",
            "not_ready_reason",
            "version",
            "feature_level",
            "supported_feature_level",
            "uptime_millis",
            "term",
            "log_index",
            "commit_index",
            "snapshot_index",
            "disk_slow_millis",
            "repairing",
            "revision",
            "digest",
            "registry_time_millis",
            "services",
            "instances",
            "leases",
            "held_services",
            "compared_index",
            "agreed_index",
            "not_compared",
            "divergence",
            "tls",
            "access");

    /** The fields of {@link StatusResponse} that have another key, appear once for the whole cluster, or are not printed. */
    private static final List<String> OMITTED_FIELDS = List.of(
            "header",
            "state_digest",
            "access_mode",
            "consul_address",
            "locks_suspended_reason",
            "holds_feature_level",
            "expiry_suspended_reason",
            "expiry_suspended_cause",
            "overloaded_nodes",
            "stalled_members",
            "data_size_bytes",
            "max_data_size_bytes",
            "supported_data_size_bytes",
            "replica",
            "replicas",
            "min_ready_replicas",
            "awaits_quorum");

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
            StatusResponse status = member.status();
            node.put("agreed_index", status == null ? null : status.getAgreedIndex());
            node.put("differs", status == null ? null : status.hasDivergence());
            node.put("feature_level", status == null ? null : status.getFeatureLevel());
            node.put("supported_feature_level", status == null ? null : status.getSupportedFeatureLevel());
            node.set("tls", status == null ? null : tls(status.getTls()));
            node.put("access", status == null ? null : EnumNames.lowerCase(status.getAccessMode()));
        }
        if (!report.replicas().equals(ReplicaSetReport.NONE)) {
            ArrayNode replicas = json.putArray("replicas");
            report.replicas().all().forEach(replica -> replicas.add(replica(replica)));
            json.put("min_ready_replicas", report.replicas().minReady());
        }
        return json;
    }

    /** Returns the entry of one node in the output of {@code status}. It has the fields of the message, except where the keys differ. */
    public static ObjectNode of(String address, StatusResponse status) {
        ObjectNode json = WriteResultJson.empty();
        KEY_ORDER.forEach(json::putNull);
        json.setAll(MessageJson.of(status).remove(OMITTED_FIELDS));
        ResponseHeader header = status.getHeader();
        json.put("address", address);
        json.put("id", header.getNodeId());
        json.put("cluster", header.getClusterId());
        json.put("role", EnumNames.lowerCase(header.getRole()));
        json.put("leader", header.getLeaderId().isEmpty() ? null : header.getLeaderId());
        json.put("not_ready_reason", status.getReady() ? null : status.getNotReadyReason());
        json.put("log_index", header.getLogIndex());
        json.put("revision", header.getRevision());
        json.put("digest", status.getStateDigest());
        json.put("registry_time_millis", header.getRegistryTimeMillis());
        if (status.hasDivergence() && status.getDivergence().getMajorityDigest().isEmpty()) {
            json.withObjectProperty("divergence").putNull("majority_digest");
        }
        json.set("tls", tls(status.getTls()));
        json.put("access", EnumNames.lowerCase(status.getAccessMode()));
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
        ReplicaStatus reported = replica.reported();
        return WriteResultJson.empty()
                .put("id", replica.id())
                .put("grpc", replica.descriptor().grpc())
                .put("http", replica.descriptor().http())
                .put("ready", replica.ready())
                .put("not_ready_reason", replica.ready() ? null : replica.problem())
                .put("source", reported == null || reported.getSourceId().isEmpty() ? null : reported.getSourceId())
                .put("log_index", reported == null ? null : reported.getLogIndex())
                .put("lag_entries", reported == null ? null : reported.getLagEntries())
                .put("age_millis", reported == null || !reported.hasAgeMillis() ? null : reported.getAgeMillis())
                .put("connections", reported == null ? null : reported.getConnections())
                .put("watches", reported == null ? null : reported.getWatches())
                .put("version", reported == null ? null : reported.getVersion());
    }

    /** Formats the TLS status. The expiry key has no {@code _at_millis} suffix, because that suffix is reserved for registry time. */
    private static ObjectNode tls(TlsStatus tls) {
        return WriteResultJson.empty()
                .put("mode", EnumNames.lowerCase(tls.getMode()))
                .put(
                        "certificate_expires_at",
                        TlsStatusFormatter.findExpiry(tls)
                                .map(Instant::toString)
                                .orElse(null))
                .put("plaintext_beyond_loopback", tls.getPlaintextBeyondLoopback());
    }
}
