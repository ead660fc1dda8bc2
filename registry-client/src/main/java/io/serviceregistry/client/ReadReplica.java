package io.serviceregistry.client;

import io.serviceregistry.proto.v1.ReplicaStatus;
import java.time.Duration;
import java.util.Optional;

/** The status of a read replica at its last report to a voter. Immutable. This is not a record, so that a release can add values. */
public final class ReadReplica {
    /** Precedes a replica's {@code node.id} wherever the registry names it. No voter's id has this prefix. */
    public static final String ID_PREFIX = "replica:";

    private final ReplicaStatus status;

    ReadReplica(ReplicaStatus status) {
        this.status = status;
    }

    /** Returns the id, such as "replica:r1". */
    public String nodeId() {
        return status.getNodeId();
    }

    /** Returns the address for gRPC clients, as "host:port". */
    public String grpcAddress() {
        return status.getGrpcAddress();
    }

    /** Returns the address for HTTP clients, or an empty string if the replica serves no HTTP. */
    public String httpAddress() {
        return status.getHttpAddress();
    }

    /** Returns the software version. */
    public String version() {
        return status.getVersion();
    }

    /** Returns true if the replica can serve requests, and its last report is recent. */
    public boolean ready() {
        return status.getReady();
    }

    /** Returns why the replica is not ready, or an empty string if it is. */
    public String notReadyReason() {
        return status.getNotReadyReason();
    }

    /** Returns the id of the voter whose log the replica follows, or an empty string if there is none. */
    public String sourceId() {
        return status.getSourceId();
    }

    /** Returns the last log index that the replica has applied. */
    public long logIndex() {
        return status.getLogIndex();
    }

    /** Returns the number of log entries by which the replica was behind the voter that received the report. */
    public long lagEntries() {
        return status.getLagEntries();
    }

    /** Returns the number of open client connections, including those of load balancers. */
    public int connections() {
        return status.getConnections();
    }

    /** Returns the number of open watches. */
    public int watches() {
        return status.getWatches();
    }

    /** Returns an upper bound on the age of the replica's data, or empty if it has never caught up or no longer reports. */
    public Optional<Duration> age() {
        return status.hasAgeMillis() ? Optional.of(Duration.ofMillis(status.getAgeMillis())) : Optional.empty();
    }
}
