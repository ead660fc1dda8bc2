package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.federation.MirrorStatus;
import io.serviceregistry.client.federation.RemoteLink;
import io.serviceregistry.client.federation.RemoteLinkStatus;
import io.serviceregistry.client.federation.RemoteLinks;
import io.serviceregistry.proto.v1.ListRemotesResponse;
import io.serviceregistry.proto.v1.MirrorError;
import io.serviceregistry.proto.v1.MirrorState;
import io.serviceregistry.proto.v1.Remote;
import io.serviceregistry.proto.v1.RemoteStatus;
import io.serviceregistry.proto.v1.SetRemoteRequest;
import java.time.Duration;

/** Converts the settings and the status of remote clusters between protobuf and the public client types. */
public final class ClientFederationMapper {

    private static final EnumMapping<MirrorState, MirrorStatus.State> STATE =
            new EnumMapping<>(MirrorState.class, MirrorStatus.State.UNRECOGNIZED);
    private static final EnumMapping<MirrorError, MirrorStatus.ErrorKind> ERROR =
            new EnumMapping<>(MirrorError.class, MirrorStatus.ErrorKind.UNRECOGNIZED);

    private ClientFederationMapper() {}

    public static SetRemoteRequest.Builder setRemote(RemoteLink link, boolean check) {
        return SetRemoteRequest.newBuilder()
                .setSkipCheck(!check)
                .setRemote(Remote.newBuilder()
                        .setName(link.name())
                        .addAllAddresses(link.addresses())
                        .setTls(link.tls())
                        .setCaPem(link.caPem())
                        .setServerName(link.serverName())
                        .setToken(link.token())
                        .addAllNamespaces(link.namespaces())
                        .addAllHomeNamespaces(link.homeNamespaces())
                        .setMaxInstances(link.maxInstances())
                        .setPriority(link.priority()));
    }

    public static RemoteLinks remotes(ListRemotesResponse response) {
        return new RemoteLinks(
                ClientResponseMapper.header(response.getHeader()),
                response.getRemotesList().stream()
                        .map(ClientFederationMapper::status)
                        .toList());
    }

    private static RemoteLinkStatus status(RemoteStatus status) {
        Remote remote = status.getRemote();
        RemoteLink link = new RemoteLink(
                remote.getName(),
                remote.getAddressesList(),
                remote.getTls(),
                remote.getCaPem(),
                remote.getServerName(),
                remote.getToken(),
                remote.getNamespacesList(),
                remote.getHomeNamespacesList(),
                saturated(remote.getMaxInstances()),
                saturated(remote.getPriority()));
        return new RemoteLinkStatus(
                link,
                status.getMirrorsList().stream()
                        .map(ClientFederationMapper::mirror)
                        .toList());
    }

    private static MirrorStatus mirror(io.serviceregistry.proto.v1.MirrorStatus mirror) {
        return new MirrorStatus(
                mirror.getNamespace(),
                STATE.toPublic(mirror.getState()),
                mirror.getClusterId(),
                mirror.getRevision(),
                mirror.hasAgeMillis() ? Duration.ofMillis(mirror.getAgeMillis()) : null,
                mirror.getInstances(),
                mirror.getAddress(),
                mirror.getErrorValue() == 0 ? null : ERROR.toPublic(mirror.getError()),
                mirror.getErrorMessage(),
                mirror.hasRoundTripMillis() ? Duration.ofMillis(mirror.getRoundTripMillis()) : null);
    }

    private static int saturated(int unsigned) {
        return unsigned < 0 ? Integer.MAX_VALUE : unsigned;
    }
}
