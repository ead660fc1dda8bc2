package io.serviceregistry.node.api.operation;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.validation.RemoteValidator;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.federation.RemoveRemote;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.node.mirror.HomeMove;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.proto.v1.Remote;
import io.serviceregistry.proto.v1.RemoveRemoteRequest;
import io.serviceregistry.proto.v1.RemoveRemoteResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.SetRemoteRequest;
import io.serviceregistry.proto.v1.SetRemoteResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** API operations that change the links to remote clusters. They fail like those of {@link RegistrationOperations}. Thread-safe and non-blocking. */
public final class RemoteOperations {
    /** Checks a change against the current links, and returns the error if it must not be proposed. */
    private interface Precheck {
        CompletableFuture<Optional<ApiException>> run(FederationImage state, Duration timeout);
    }

    private final ClusterTopology cluster;
    private final Map<String, String> localNames;
    private final RemoteLinkChecker checker;
    private final AdmissionControl admission;
    private final ApiCommandSubmitter submissions;
    private final ResponseHeaderMapper headers;

    /** Creates the operations. No remote may have the local cluster id or {@code datacenter} as its name. */
    public RemoteOperations(
            ClusterTopology cluster,
            String datacenter,
            RemoteLinkChecker checker,
            AdmissionControl admission,
            ApiCommandSubmitter submissions,
            ResponseHeaderMapper headers) {
        this.cluster = cluster;
        this.localNames = new TreeMap<>(Map.of("cluster.id", cluster.configuredId(), "consul.datacenter", datacenter));
        this.checker = checker;
        this.admission = admission;
        this.submissions = submissions;
        this.headers = headers;
    }

    /**
     * Adds or replaces a remote. Unless the request skips the check, fails with {@code REMOTE_CHECK_FAILED} if this node cannot read from
     * it with new settings, or if the change is a {@link HomeMove} that the old home has not made yet.
     */
    public CompletableFuture<SetRemoteResponse> setRemote(ApiCaller caller, SetRemoteRequest request) {
        SetRemote command = RemoteValidator.command(remote(request.getRemote()), localNames);
        return submit(
                        caller,
                        RequestFields.requestId(request.hasRequestId(), request.getRequestId()),
                        command,
                        request.getSkipCheck() ? null : (state, timeout) -> checkSet(command, state, timeout),
                        rejected -> switch (rejected.reason()) {
                            case INVALID_FIELD -> tokenRequired();
                            case NAMESPACE_IN_USE -> namespaceInUse(command.remote(), (int) rejected.detail());
                            default -> rejected;
                        })
                .thenApply(header ->
                        SetRemoteResponse.newBuilder().setHeader(header).build());
    }

    /** Removes a remote, and with it its mirrors on all nodes. Its homes are checked as in {@link #setRemote}. */
    public CompletableFuture<RemoveRemoteResponse> removeRemote(ApiCaller caller, RemoveRemoteRequest request) {
        String name = request.getName();
        return submit(
                        caller,
                        RequestFields.requestId(request.hasRequestId(), request.getRequestId()),
                        new RemoveRemote(RemoteValidator.name("name", name)),
                        request.getSkipCheck() ? null : (state, timeout) -> checkMove(state.find(name), null, timeout),
                        rejected -> rejected.reason() == RejectionReason.UNKNOWN_CLUSTER
                                ? ClusterNotMirroredException.unknownCluster(name)
                                : rejected)
                .thenApply(header ->
                        RemoveRemoteResponse.newBuilder().setHeader(header).build());
    }

    /** Returns the requested settings, which have not been validated. */
    private static RemoteCluster remote(Remote proto) {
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

    private CompletableFuture<Optional<ApiException>> checkSet(
            SetRemote command, FederationImage state, Duration timeout) {
        RemoteCluster remote = command.resolve(state).orElseThrow(RemoteOperations::tokenRequired);
        Optional<RemoteCluster> stored = state.find(remote.name());
        // Operators must be able to reorder or narrow a link while the remote is down.
        CompletableFuture<Optional<LinkFailure>> readable =
                stored.filter(old -> needsNothingNew(remote, old)).isPresent()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : checker.check(remote, timeout);
        // The error of the move takes precedence, because it explains the risk of skipping the checks.
        return checkMove(stored, remote, timeout)
                .thenCombine(
                        readable,
                        (unsafe, failure) -> unsafe.or(() -> failure.map(cause ->
                                unreadable(remote.name(), findOwnAddress(remote).orElse(cause)))));
    }

    /** Returns true if a link reaches the remote as the old one does, and has no further namespace. */
    private static boolean needsNothingNew(RemoteCluster link, RemoteCluster old) {
        return link.addresses().equals(old.addresses())
                && link.tls() == old.tls()
                && link.caPem().equals(old.caPem())
                && link.serverName().equals(old.serverName())
                && link.token().equals(old.token())
                && old.namespaces().containsAll(link.namespaces())
                && old.homeNamespaces().containsAll(link.homeNamespaces());
    }

    /** Returns the failure for an address of a local member. The check cannot recognize a member that rejects its token or CA. */
    private Optional<LinkFailure> findOwnAddress(RemoteCluster remote) {
        return cluster.members().stream()
                .map(member -> member.addresses().text(PortType.GRPC))
                .filter(own -> remote.addresses().stream().anyMatch(own::equalsIgnoreCase))
                .findFirst()
                .map(LinkFailure::ownAddress);
    }

    private CompletableFuture<Optional<ApiException>> checkMove(
            Optional<RemoteCluster> stored, @Nullable RemoteCluster replacement, Duration timeout) {
        HomeMove move = stored.flatMap(old -> HomeMove.of(old, replacement)).orElse(null);
        if (move == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return checker.checkMove(move, timeout)
                .thenApply(failure ->
                        failure.map(cause -> unsafeMove(move.oldHome().name(), cause)));
    }

    /**
     * Authorizes a request, and then runs its check. The view is linearizable, so that it has the current settings, and the outcome of any
     * earlier attempt. Such a retry is not checked again: a failure would report an applied change as not applied.
     */
    private CompletableFuture<?> authorizeAndCheck(
            AdmittedRequest ticket, @Nullable RequestId request, Precheck check, Duration timeout) {
        return admission.confirmedView(ticket, ticket.caller().timeout()).thenCompose(view -> {
            ticket.require(view);
            if (ApiCommandSubmitter.isCompleted(request, view)) {
                return CompletableFuture.completedFuture(null);
            }
            return check.run(view.federation(), timeout).thenAccept(failure -> {
                if (failure.isPresent() && !ApiCommandSubmitter.isCompleted(request, admission.view())) {
                    throw failure.get();
                }
            });
        });
    }

    private CompletableFuture<ResponseHeader> submit(
            ApiCaller caller,
            @Nullable RequestId request,
            Command command,
            @Nullable Precheck check,
            Function<CommandRejectedException, RuntimeException> explain) {
        // The check and the write share the timeout, so that the caller learns the cause of a failure before its
        // deadline.
        Duration checkTimeout =
                check == null ? Duration.ZERO : caller.timeout().multipliedBy(3).dividedBy(4);
        return submissions
                .submit(
                        caller.withTimeout(caller.timeout().minus(checkTimeout)),
                        ApiRequestKind.CHANGE_REMOTES,
                        WritePriority.LEAVE,
                        request,
                        command,
                        ticket -> check == null
                                ? admission.authorizeInAdvance(ticket)
                                : authorizeAndCheck(ticket, request, check, checkTimeout))
                .thenApply(result -> headers.of(result.position()))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure.getCause() instanceof CommandRejectedException rejected
                                ? explain.apply(rejected)
                                : failure));
    }

    private RuntimeException namespaceInUse(RemoteCluster remote, int index) {
        String namespace = remote.homeNamespaces().get(index);
        String conflict = admission
                .view()
                .federation()
                .homeOf(namespace)
                .map(RemoteCluster::name)
                .filter(home -> !home.equals(remote.name()))
                .map(home -> " already has the home " + home + "; remove it from the homes of that remote first")
                .orElse(" has instances, status overrides, sessions or keys in this cluster; remove them first");
        return new ApiException(
                ErrorCode.NAMESPACE_IN_USE, "the namespace " + namespace + conflict, Map.of("namespace", namespace));
    }

    /** Returns the error for settings with which this node cannot read from a remote. */
    private static ApiException unreadable(String cluster, LinkFailure failure) {
        return checkFailed("cannot read from the cluster " + cluster + ": " + failure.message(), failure);
    }

    /** Returns the error for a change that takes namespaces away from a home that may still accept them. */
    private static ApiException unsafeMove(String oldHome, LinkFailure failure) {
        return checkFailed(
                "this change could let two clusters grant the same lock, because the cluster " + oldHome
                        + " has not confirmed that it gave up its namespaces: " + failure.message()
                        + ". If that cluster is permanently lost, or only its addresses have changed, skip this check"
                        + " with --no-check (skip_check in the API)",
                failure);
    }

    private static ApiException checkFailed(String message, LinkFailure failure) {
        return new ApiException(
                ErrorCode.REMOTE_CHECK_FAILED,
                message,
                Map.of("cause", failure.kind().name()));
    }

    private static RuntimeException tokenRequired() {
        return new FieldValidationException(
                "remote.token",
                ProbeSpec.REDACTED,
                "the token itself if the remote is new, has other TLS settings, or has a new address but no ca_pem");
    }
}
