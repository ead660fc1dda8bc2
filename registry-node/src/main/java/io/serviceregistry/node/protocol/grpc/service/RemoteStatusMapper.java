package io.serviceregistry.node.protocol.grpc.service;

import io.serviceregistry.node.api.operation.RemoteOperations;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.MirrorReport;
import io.serviceregistry.proto.v1.MirrorError;
import io.serviceregistry.proto.v1.MirrorState;
import io.serviceregistry.proto.v1.MirrorStatus;
import io.serviceregistry.proto.v1.Remote;
import io.serviceregistry.proto.v1.RemoteStatus;
import java.util.List;

/** Converts the settings of remote clusters and the status of their mirrors to and from the public schema. */
final class RemoteStatusMapper {
    private RemoteStatusMapper() {}

    /** Returns the requested settings, which have not been validated. */
    static RemoteCluster remote(Remote proto) {
        return new RemoteCluster(
                proto.getName(),
                proto.getAddressesList(),
                proto.getTls(),
                proto.getCaPem(),
                proto.getServerName(),
                proto.getToken(),
                proto.getNamespacesList(),
                proto.getHomeNamespacesList(),
                proto.getMaxInstances(),
                proto.getPriority());
    }

    static List<RemoteStatus> remotes(RemoteOperations.Listing listing) {
        return listing.links().stream()
                .map(link -> RemoteStatus.newBuilder()
                        .setRemote(settings(link.remote(), listing))
                        .addAllMirrors(link.mirrors().stream()
                                .map(report -> status(report, listing))
                                .toList())
                        .build())
                .toList();
    }

    private static Remote.Builder settings(RemoteCluster remote, RemoteOperations.Listing listing) {
        return Remote.newBuilder()
                .setName(remote.name())
                .addAllAddresses(listing.withAddresses() ? remote.addresses() : List.of())
                .setTls(remote.tls())
                .setCaPem(listing.withDetails() ? remote.caPem() : "")
                .setServerName(listing.withDetails() ? remote.serverName() : "")
                .setToken(remote.token())
                .addAllNamespaces(remote.namespaces())
                .addAllHomeNamespaces(remote.homeNamespaces())
                .setMaxInstances(remote.maxInstances())
                .setPriority(remote.priority());
    }

    private static MirrorStatus status(MirrorReport report, RemoteOperations.Listing listing) {
        MirrorStatus.Builder status = MirrorStatus.newBuilder()
                .setNamespace(report.namespace())
                .setState(MirrorState.valueOf("MIRROR_STATE_" + report.state()))
                .setClusterId(report.clusterId())
                .setRevision(report.revision())
                .setInstances(report.instances())
                .setAddress(listing.withAddresses() ? report.address() : "");
        report.ageMillis().ifPresent(status::setAgeMillis);
        report.roundTripMillis().ifPresent(status::setRoundTripMillis);
        LinkFailure failure = report.failure();
        if (failure != null) {
            status.setError(MirrorError.valueOf("MIRROR_ERROR_" + failure.kind()))
                    .setErrorMessage(
                            listing.withDetails()
                                    ? failure.message()
                                    : "only callers with the ADMIN permission see the details");
        }
        return status.build();
    }
}
