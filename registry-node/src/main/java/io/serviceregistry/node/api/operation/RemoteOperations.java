package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.NamespaceInUseException;
import io.serviceregistry.node.api.error.RemoteCheckFailedException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.RemoteValidator;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.federation.RemoveRemote;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.mirror.HomeMove;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.MirrorReport;
import io.serviceregistry.node.replication.WritePriority;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** API operations that list and change the links to remote clusters. They fail like those of {@link RegistrationOperations}. Thread-safe and non-blocking. */
public final class RemoteOperations {
    /** The settings of a remote and this node's mirrors of it, as far as the caller may see them. */
    public record Link(RemoteCluster remote, List<MirrorReport> mirrors) {}

    /**
     * The links in failover order.
     *
     * @param withAddresses false if the caller may not see the addresses of remote nodes
     * @param withDetails false if the caller may not see the CA, the server name and error messages
     * @param visible tests whether the caller may see the name of a namespace
     */
    public record Listing(
            AuthorizedReadView from,
            List<Link> links,
            boolean withAddresses,
            boolean withDetails,
            Predicate<String> visible) {}

    /** Checks a change against the current links, and returns the error if it must not be proposed. */
    private interface Precheck {
        CompletableFuture<Optional<RemoteCheckFailedException>> run(FederationImage state, Duration timeout);
    }

    private final ClusterTopology cluster;
    private final Map<String, String> localNames;
    private final Supplier<List<MirrorReport>> mirrorStatus;
    private final RemoteLinkChecker checker;
    private final AuthorizedCatalogReader reads;
    private final ApiCommandSubmitter submissions;

    /** Creates the operations. No remote may have the local cluster id or {@code datacenter} as its name. */
    public RemoteOperations(
            ClusterTopology cluster,
            String datacenter,
            Supplier<List<MirrorReport>> mirrorStatus,
            RemoteLinkChecker checker,
            ConsistentViewProvider consistency,
            ApiCommandSubmitter submissions,
            AdmissionControl admission) {
        this.cluster = cluster;
        this.localNames = new TreeMap<>(Map.of("cluster.id", cluster.configuredId(), "consul.datacenter", datacenter));
        this.mirrorStatus = mirrorStatus;
        this.checker = checker;
        this.reads = new AuthorizedCatalogReader(consistency, admission);
        this.submissions = submissions;
    }

    /**
     * Adds or replaces a remote. Unless {@code skipCheck} is set, fails with {@link RemoteCheckFailedException} if this node cannot read from
     * it with new settings, or if the change is a {@link HomeMove} that the old home has not made yet.
     */
    public CompletableFuture<CommandPosition> set(
            ApiCaller caller, @Nullable RequestId request, RemoteCluster remote, boolean skipCheck) {
        SetRemote command = RemoteValidator.command(remote, localNames);
        return submit(
                caller,
                request,
                command,
                skipCheck ? null : (state, timeout) -> checkSet(command, state, timeout),
                rejected -> switch (rejected.reason()) {
                    case INVALID_FIELD -> tokenRequired();
                    case NAMESPACE_IN_USE -> namespaceInUse(command.remote(), (int) rejected.detail());
                    default -> rejected;
                });
    }

    /** Removes a remote, and with it its mirrors on all nodes. Its homes are checked as in {@link #set}. */
    public CompletableFuture<CommandPosition> remove(
            ApiCaller caller, @Nullable RequestId request, String name, boolean skipCheck) {
        return submit(
                caller,
                request,
                new RemoveRemote(RemoteValidator.name("name", name)),
                skipCheck ? null : (state, timeout) -> checkMove(state.find(name), null, timeout),
                rejected -> rejected.reason() == RejectionReason.UNKNOWN_CLUSTER
                        ? ClusterNotMirroredException.unknownCluster(name)
                        : rejected);
    }

    /** Returns the links. A caller without ADMIN sees only the namespaces that it may discover, and their remotes. */
    public CompletableFuture<Listing> list(ApiCaller caller, ReadConsistencyParameters read) {
        AdmittedRequest ticket = reads.admission()
                .admitRead(
                        caller,
                        ApiRequestKind.READ,
                        read,
                        RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.ANY_SERVICE));
        return reads.view(ticket, read).thenApply(from -> {
            Permissions permissions = from.permissions();
            boolean admin = permissions.allows(SetRemote.PERMISSION);
            Predicate<String> visible = namespace -> admin
                    || permissions.allows(
                            RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.anyServiceIn(namespace)));
            List<MirrorReport> reports = mirrorStatus.get();
            List<Link> links = from.view().federation().remotes().stream()
                    .map(remote -> link(remote, reports, visible))
                    .filter(link -> !link.remote().namespaces().isEmpty()
                            || !link.remote().homeNamespaces().isEmpty())
                    .toList();
            return new Listing(
                    from, links, admin || !ticket.isAnonymousUnderAccessControl(permissions), admin, visible);
        });
    }

    private static Link link(RemoteCluster remote, List<MirrorReport> reports, Predicate<String> visible) {
        List<String> namespaces = remote.namespaces().stream().filter(visible).toList();
        return new Link(
                new RemoteCluster(
                        remote.name(),
                        remote.addresses(),
                        remote.tls(),
                        remote.caPem(),
                        remote.serverName(),
                        remote.token().isEmpty() ? "" : ProbeSpec.REDACTED,
                        namespaces,
                        remote.homeNamespaces().stream().filter(visible).toList(),
                        remote.maxInstances(),
                        remote.priority()),
                reports.stream()
                        .filter(report ->
                                report.remoteName().equals(remote.name()) && namespaces.contains(report.namespace()))
                        .toList());
    }

    private CompletableFuture<Optional<RemoteCheckFailedException>> checkSet(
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
                        (unsafe, failure) -> unsafe.or(() -> failure.map(cause -> RemoteCheckFailedException.unreadable(
                                remote.name(), findOwnAddress(remote).orElse(cause)))));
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

    private CompletableFuture<Optional<RemoteCheckFailedException>> checkMove(
            Optional<RemoteCluster> stored, @Nullable RemoteCluster replacement, Duration timeout) {
        HomeMove move = stored.flatMap(old -> HomeMove.of(old, replacement)).orElse(null);
        if (move == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return checker.checkMove(move, timeout)
                .thenApply(failure -> failure.map(cause ->
                        RemoteCheckFailedException.unsafeMove(move.oldHome().name(), cause)));
    }

    /**
     * Authorizes a request, and then runs its check. The view is linearizable, so that it has the current settings, and the outcome of any
     * earlier attempt. Such a retry is not checked again: a failure would report an applied change as not applied.
     */
    private CompletableFuture<?> authorizeAndCheck(
            AdmittedRequest ticket, @Nullable RequestId request, Precheck check, Duration timeout) {
        return reads.admission()
                .confirmedView(ticket, ticket.caller().timeout())
                .thenCompose(view -> {
                    ticket.require(view);
                    if (ApiCommandSubmitter.isCompleted(request, view)) {
                        return CompletableFuture.completedFuture(null);
                    }
                    return check.run(view.federation(), timeout).thenAccept(failure -> {
                        if (failure.isPresent()
                                && !ApiCommandSubmitter.isCompleted(
                                        request, reads.admission().view())) {
                            throw failure.get();
                        }
                    });
                });
    }

    private CompletableFuture<CommandPosition> submit(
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
                                ? reads.admission().authorizeInAdvance(ticket)
                                : authorizeAndCheck(ticket, request, check, checkTimeout))
                .thenApply(CommandResult::position)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure.getCause() instanceof CommandRejectedException rejected
                                ? explain.apply(rejected)
                                : failure));
    }

    private RuntimeException namespaceInUse(RemoteCluster remote, int index) {
        String namespace = remote.homeNamespaces().get(index);
        return new NamespaceInUseException(
                namespace,
                reads.admission()
                        .view()
                        .federation()
                        .homeOf(namespace)
                        .map(RemoteCluster::name)
                        .filter(home -> !home.equals(remote.name())));
    }

    private static RuntimeException tokenRequired() {
        return new FieldValidationException(
                "remote.token",
                ProbeSpec.REDACTED,
                "the token itself if the remote is new, has other TLS settings, or has a new address but no ca_pem");
    }
}
