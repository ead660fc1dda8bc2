package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.MirrorReport;
import io.serviceregistry.proto.v1.ListRemotesRequest;
import io.serviceregistry.proto.v1.ListRemotesResponse;
import io.serviceregistry.proto.v1.MirrorError;
import io.serviceregistry.proto.v1.MirrorState;
import io.serviceregistry.proto.v1.MirrorStatus;
import io.serviceregistry.proto.v1.Remote;
import io.serviceregistry.proto.v1.RemoteStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Lists the links to remote clusters, and this node's mirrors of them. Thread-safe and non-blocking. */
public final class RemoteLister {
    /**
     * What a caller may see.
     *
     * @param admin false if the caller may not see the CA, the server name and error messages
     * @param addresses false if the caller may not see the addresses of remote nodes
     */
    private record Visibility(Permissions permissions, boolean admin, boolean addresses) {
        boolean showsNamespace(String namespace) {
            return admin
                    || permissions.allows(
                            RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.anyServiceIn(namespace)));
        }
    }

    private final Supplier<List<MirrorReport>> mirrorStatus;
    private final AuthorizedCatalogReader reads;
    private final ResponseHeaderMapper headers;

    public RemoteLister(
            Supplier<List<MirrorReport>> mirrorStatus, AuthorizedCatalogReader reads, ResponseHeaderMapper headers) {
        this.mirrorStatus = mirrorStatus;
        this.reads = reads;
        this.headers = headers;
    }

    /** Returns the links in failover order. A caller without ADMIN sees only the namespaces that it may discover, and their remotes. */
    public CompletableFuture<Supplier<ListRemotesResponse>> listRemotes(ApiCaller caller, ListRemotesRequest request) {
        ReadConsistencyParameters read =
                request.getIncludeAdopted() ? ReadConsistencyParameters.LINEARIZABLE : ReadConsistencyParameters.LOCAL;
        AdmittedRequest ticket = reads.admission()
                .admitRead(
                        caller,
                        ApiRequestKind.READ,
                        read,
                        RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.ANY_SERVICE));
        return reads.view(ticket, read).thenApply(from -> () -> {
            Permissions permissions = from.permissions();
            boolean admin = permissions.allows(SetRemote.PERMISSION);
            Visibility visible =
                    new Visibility(permissions, admin, admin || !ticket.isAnonymousUnderAccessControl(permissions));
            ListRemotesResponse.Builder response =
                    ListRemotesResponse.newBuilder().setHeader(headers.of(from));
            addLinks(from.view().federation(), visible, response);
            from.view().locks().fence().movedNamespaces().stream()
                    .filter(visible::showsNamespace)
                    .forEach(response::addSuspendedNamespaces);
            if (request.getIncludeAdopted()) {
                addAdopted(from.view().federation(), visible, response);
            }
            return response.build();
        });
    }

    private void addLinks(FederationImage state, Visibility visible, ListRemotesResponse.Builder response) {
        List<MirrorReport> reports = mirrorStatus.get();
        for (RemoteCluster remote : state.remotes()) {
            Remote settings = settings(remote, visible);
            if (settings.getNamespacesCount() > 0 || settings.getHomeNamespacesCount() > 0) {
                RemoteStatus.Builder link = response.addRemotesBuilder().setRemote(settings);
                reports.stream()
                        .filter(report -> report.remoteName().equals(remote.name())
                                && settings.getNamespacesList().contains(report.namespace()))
                        .forEach(report -> link.addMirrors(status(report, visible)));
            }
        }
    }

    private static void addAdopted(FederationImage state, Visibility visible, ListRemotesResponse.Builder response) {
        state.adopted().forEach((namespace, adopted) -> {
            if (visible.showsNamespace(namespace)) {
                response.addAdoptedNamespacesBuilder()
                        .setNamespace(namespace)
                        .addAllFormerAddresses(visible.addresses() ? adopted.formerAddresses() : List.of());
            } else {
                response.setAdoptedFiltered(true);
            }
        });
    }

    private static Remote settings(RemoteCluster remote, Visibility visible) {
        return Remote.newBuilder()
                .setName(remote.name())
                .addAllAddresses(visible.addresses() ? remote.addresses() : List.of())
                .setTls(remote.tls())
                .setCaPem(visible.admin() ? remote.caPem() : "")
                .setServerName(visible.admin() ? remote.serverName() : "")
                .setToken(remote.token().isEmpty() ? "" : ProbeSpec.REDACTED)
                .addAllNamespaces(remote.namespaces().stream()
                        .filter(visible::showsNamespace)
                        .toList())
                .addAllHomeNamespaces(remote.homeNamespaces().stream()
                        .filter(visible::showsNamespace)
                        .toList())
                .setMaxInstances(remote.maxInstances())
                .setPriority(remote.priority())
                .build();
    }

    private static MirrorStatus status(MirrorReport report, Visibility visible) {
        MirrorStatus.Builder status = MirrorStatus.newBuilder()
                .setNamespace(report.namespace())
                .setState(MirrorState.valueOf("MIRROR_STATE_" + report.state()))
                .setClusterId(report.clusterId())
                .setRevision(report.revision())
                .setInstances(report.instances())
                .setAddress(visible.addresses() ? report.address() : "");
        report.ageMillis().ifPresent(status::setAgeMillis);
        report.roundTripMillis().ifPresent(status::setRoundTripMillis);
        LinkFailure failure = report.failure();
        if (failure != null) {
            status.setError(MirrorError.valueOf("MIRROR_ERROR_" + failure.kind()))
                    .setErrorMessage(
                            visible.admin()
                                    ? failure.message()
                                    : "only callers with the ADMIN permission see the details");
        }
        return status.build();
    }
}
