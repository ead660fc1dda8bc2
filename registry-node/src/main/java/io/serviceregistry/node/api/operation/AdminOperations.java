package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.cluster.ClusterEvent;
import io.serviceregistry.node.api.cluster.ClusterEventLog;
import io.serviceregistry.node.api.cluster.ClusterMembershipControl;
import io.serviceregistry.node.api.cluster.NodeStatusReport;
import io.serviceregistry.node.api.cluster.PeerStatusSource;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.incident.MassExpiry;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.WeightValidator;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.ExtendHold;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.quota.SetQuota;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.WritePriority;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * API operations for operators: status, membership, leadership and overrides. Thread-safe and non-blocking.
 *
 * <p>Status requests are served even if the node is not ready. The other methods fail like those of {@link RegistrationOperations}.
 */
public final class AdminOperations {
    /** The statuses that a status override may set, as shown in validation errors. */
    public static final String OVERRIDE_RULE = "DRAINING, OUT_OF_SERVICE or DOWN";

    static final int MAX_REASON_BYTES = 255;
    static final int MAX_OWNER_BYTES = 128;
    static final long MAX_OVERRIDE_MILLIS = 2_592_000_000L;

    /** The largest value of {@code storm.max-hold}. A forgotten extension must not retain dead instances forever. */
    static final long MAX_EXTENSION_MILLIS = 86_400_000;

    /** Far above any heap, and far below an overflow. */
    private static final long MAX_QUOTA = 1L << 40;

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    /** A cluster member and its status, which is empty if the member did not respond. */
    public record MemberReport(ClusterMember member, boolean voter, Optional<NodeStatusReport> status) {}

    private final ClusterTopology cluster;
    private final ConsensusView consensus;
    private final Supplier<NodeStatusReport> ownStatus;
    private final PeerStatusSource peers;
    private final ClusterEventLog eventLog;
    private final ClusterMembershipControl control;
    private final Supplier<CompletableFuture<Void>> finalizer;
    private final ApiCommandSubmitter submissions;
    private final AdmissionControl admission;
    private final Executor scans;
    private final ScheduledExecutorService timer;

    public AdminOperations(
            ClusterTopology cluster,
            ConsensusView consensus,
            Supplier<NodeStatusReport> ownStatus,
            PeerStatusSource peers,
            ClusterEventLog eventLog,
            ClusterMembershipControl control,
            Supplier<CompletableFuture<Void>> finalizer,
            ApiCommandSubmitter submissions,
            AdmissionControl admission,
            Executor scans,
            ScheduledExecutorService timer) {
        this.cluster = cluster;
        this.consensus = consensus;
        this.ownStatus = ownStatus;
        this.peers = peers;
        this.eventLog = eventLog;
        this.control = control;
        this.finalizer = finalizer;
        this.submissions = submissions;
        this.admission = admission;
        this.scans = scans;
        this.timer = timer;
    }

    /** Returns the status of this node, without the services that the caller may not see. */
    public CompletableFuture<NodeStatusReport> status(ApiCaller caller) {
        return authorizeStatusRead(caller).thenApply(visible -> self().filterServices(visible));
    }

    /** Returns the status of this node without authorization, for use in response headers. */
    public NodeStatusReport self() {
        return ownStatus.get();
    }

    /** Queries the status of every member, and returns the members sorted by id. */
    public CompletableFuture<List<MemberReport>> members(ApiCaller caller) {
        return authorizeStatusRead(caller).thenCompose(this::queryMembers);
    }

    /** Returns the members that clients may use, sorted by id, without contacting them. */
    public CompletableFuture<List<MemberReport>> membersWithoutStatus(ApiCaller caller) {
        return authorizeStatusRead(caller)
                .thenApply(visible -> cluster.members().stream()
                        .filter(member -> cluster.advertisesMembers())
                        .sorted(Comparator.comparing(ClusterMember::id))
                        .map(member -> new MemberReport(member, isVoter(member), Optional.empty()))
                        .toList());
    }

    private CompletableFuture<List<MemberReport>> queryMembers(Predicate<String> visible) {
        List<CompletableFuture<MemberReport>> reports = cluster.members().stream()
                .sorted(Comparator.comparing(ClusterMember::id))
                .map(member -> queryMember(member, visible))
                .toList();
        return CompletableFuture.allOf(reports.toArray(new CompletableFuture<?>[0]))
                .thenApply(all -> reports.stream().map(CompletableFuture::join).toList());
    }

    /** Returns the cluster events that this node has observed since it started, and the mass expiries in the history, newest first. */
    public CompletableFuture<List<ClusterEvent>> events(ApiCaller caller) {
        return authorizeLook(caller).thenApplyAsync(this::visibleEvents, scans);
    }

    private List<ClusterEvent> visibleEvents(Permissions permissions) {
        Predicate<String> visible = visibleServices(permissions);
        List<MassExpiry> massExpiries = MassExpiry.listIn(
                admission.view(),
                change -> permissions.canSeeIncidents(change.key().service()));
        return Stream.concat(eventLog.events().stream(), massExpiries.stream().map(ClusterEvent::of))
                .filter(event -> event.heldService().isEmpty() || visible.test(event.heldService()))
                .sorted(Comparator.comparingLong(ClusterEvent::wallMillis).reversed())
                .toList();
    }

    /** Authorizes a status request. Returns a filter for the services ({@code namespace/service}) that the caller may see. */
    private CompletableFuture<Predicate<String>> authorizeStatusRead(ApiCaller caller) {
        return authorizeLook(caller).thenApply(AdminOperations::visibleServices);
    }

    private CompletableFuture<Permissions> authorizeLook(ApiCaller caller) {
        return admission.authorizeLocally(admission.admit(caller, ApiRequestKind.LOOK, RequiredPermission.ANY_GRANT));
    }

    private static Predicate<String> visibleServices(Permissions permissions) {
        return service -> {
            String[] names = service.split("/", 2);
            return permissions.canSeeIncidents(new ServiceKey(names[0], names[1]));
        };
    }

    /** Returns the current time of the wall clock that timestamps cluster events. */
    public long wallMillis() {
        return eventLog.wallMillis();
    }

    /** Transfers leadership to the given member, or to any other member if {@code nodeId} is empty. */
    public CompletableFuture<Void> transferLeadership(ApiCaller caller, Optional<String> nodeId) {
        return manage(
                caller,
                "transfer leadership"
                        + nodeId.map(id -> " to " + MessageEscaper.quote(id)).orElse(""),
                "timed out waiting for the leadership transfer",
                () -> {
                    // Validated only after authorization, because the error lists the cluster members.
                    if (nodeId.isPresent() && cluster.find(nodeId.get()).isEmpty()) {
                        List<String> ids = cluster.members().stream()
                                .map(ClusterMember::id)
                                .toList();
                        throw new FieldValidationException("node_id", nodeId.get(), "one of the members " + ids);
                    }
                    return control.transferLeadership(nodeId);
                });
    }

    /** Adds a member to the cluster. The change may still complete after the request times out. */
    public CompletableFuture<Void> addMember(ApiCaller caller, ClusterMember member) {
        return manage(
                caller,
                "add member " + member.id(),
                "timed out waiting for the node to catch up; it may still be added",
                () -> control.add(member));
    }

    /** Removes a member from the cluster. The change may still complete after the request times out. */
    public CompletableFuture<Void> removeMember(ApiCaller caller, String nodeId) {
        checkNodeId(nodeId);
        return manage(
                caller,
                "remove member " + nodeId,
                "timed out removing the node; it may still be removed",
                () -> control.remove(nodeId));
    }

    /** Replaces a member's lost disk. The replacement continues after the caller's deadline. */
    public CompletableFuture<Void> replaceMember(ApiCaller caller, String nodeId) {
        checkNodeId(nodeId);
        return manage(
                caller,
                "replace member " + nodeId,
                "the node was not replaced in time; repeat the request to resume",
                () -> control.replace(nodeId));
    }

    /** Returns the status of this node, whose cluster already exists. Before that, {@link BootstrapOperation} receives the request. */
    public CompletableFuture<NodeStatusReport> bootstrap(ApiCaller caller) {
        AdmittedRequest ticket = admission.admit(
                caller, ApiRequestKind.MANAGE, RequiredPermission.of(AccessVerb.OPERATE, AccessScope.EVERYTHING));
        return admission.authorizeLocally(ticket).thenApply(permissions -> self());
    }

    /** Raises a held feature level, after which no member can be rolled back. */
    public CompletableFuture<Void> finalizeUpgrade(ApiCaller caller) {
        return manage(
                caller, "finalize the upgrade", "timed out finalizing the upgrade; repeat the request", finalizer);
    }

    private static void checkNodeId(String nodeId) {
        if (!ClusterConfig.isValidId(nodeId)) {
            throw new FieldValidationException("node_id", nodeId, ClusterConfig.ID_RULE);
        }
    }

    private CompletableFuture<Void> manage(
            ApiCaller caller, String auditText, String timeoutMessage, Supplier<CompletableFuture<Void>> change) {
        AdmittedRequest ticket = admission.admit(
                caller, ApiRequestKind.MANAGE, RequiredPermission.of(AccessVerb.OPERATE, AccessScope.EVERYTHING));
        CompletableFuture<Void> changed = admission
                .authorizeLinearizably(ticket)
                .thenCompose(allowed -> withTimeout(caller, timeoutMessage, change.get()));
        return admission.audit(ticket, () -> auditText).track(changed, done -> OptionalLong.empty());
    }

    private CompletableFuture<Void> withTimeout(
            ApiCaller caller, String timeoutMessage, CompletableFuture<Void> change) {
        CompletableFuture<Void> response = new CompletableFuture<>();
        var deadline = timer.schedule(
                () -> response.completeExceptionally(new IndeterminateOutcomeException(timeoutMessage)),
                caller.timeout().toNanos(),
                TimeUnit.NANOSECONDS);
        var unused = change.whenComplete((done, failure) -> {
            deadline.cancel(false);
            if (failure == null) {
                response.complete(null);
            } else {
                response.completeExceptionally(failure);
            }
        });
        return response;
    }

    /** Sets or replaces a status override, even if no instance is registered in its scope. An expiry of 0 means never. */
    public CompletableFuture<CommandPosition> setOverride(
            ApiCaller caller,
            @Nullable RequestId request,
            OverrideScope scope,
            DeclaredInstanceStatus status,
            String reason,
            String owner,
            long expiresAfterMillis) {
        if (status != DeclaredInstanceStatus.DRAINING
                && status != DeclaredInstanceStatus.OUT_OF_SERVICE
                && status != DeclaredInstanceStatus.DOWN) {
            throw new FieldValidationException("status", status.name(), OVERRIDE_RULE);
        }
        SetOverride command = new SetOverride(
                InstanceValidator.scope(scope),
                status,
                FieldValidator.text("reason", reason, MAX_REASON_BYTES),
                FieldValidator.text("owner", owner, MAX_OWNER_BYTES),
                FieldValidator.number("expires_after_millis", expiresAfterMillis, 0, MAX_OVERRIDE_MILLIS));
        return submit(caller, request, command);
    }

    /** Removes the status override of a scope. */
    public CompletableFuture<CommandPosition> clearOverride(
            ApiCaller caller, @Nullable RequestId request, OverrideScope scope) {
        return submit(caller, request, new ClearOverride(InstanceValidator.scope(scope)));
    }

    /** Sets or replaces a weight override, even if no instance is registered in its scope. */
    public CompletableFuture<CommandPosition> setWeightOverride(
            ApiCaller caller, @Nullable RequestId request, SetWeightOverride draft) {
        SetWeightOverride command = new SetWeightOverride(
                WeightValidator.scope(draft.scope()),
                WeightValidator.weight(draft.weight()),
                FieldValidator.text("reason", draft.reason(), MAX_REASON_BYTES),
                FieldValidator.text("owner", draft.owner(), MAX_OWNER_BYTES),
                FieldValidator.number("expires_after_millis", draft.expiresAfterMillis(), 0, MAX_OVERRIDE_MILLIS));
        return submit(caller, request, command);
    }

    /** Removes the weight override with exactly this scope. */
    public CompletableFuture<CommandPosition> clearWeightOverride(
            ApiCaller caller, @Nullable RequestId request, WeightScope scope) {
        return submit(caller, request, SetWeightOverride.clear(WeightValidator.scope(scope)));
    }

    /** Replaces the quota of a namespace. A limit of 0 means that there is none. */
    public CompletableFuture<CommandPosition> setQuota(
            ApiCaller caller, @Nullable RequestId request, String namespace, long maxInstances, long maxBytes) {
        SetQuota command = new SetQuota(
                InstanceValidator.namespace("namespace", namespace),
                FieldValidator.number("max_instances", maxInstances, 0, MAX_QUOTA),
                FieldValidator.number("max_size_bytes", maxBytes, 0, MAX_QUOTA));
        return submit(caller, request, command);
    }

    /** Raises the time limit of a service's self-preservation. */
    public CompletableFuture<CommandPosition> extendHold(
            ApiCaller caller, @Nullable RequestId request, ServiceKey service, long minRemainingMillis) {
        ExtendHold command = new ExtendHold(
                InstanceValidator.service("", service),
                FieldValidator.number("min_remaining_millis", minRemainingMillis, 1_000, MAX_EXTENSION_MILLIS));
        return submit(caller, request, command);
    }

    /** Ends self-preservation for a service. */
    public CompletableFuture<CommandPosition> releaseHold(
            ApiCaller caller, @Nullable RequestId request, ServiceKey service) {
        return submit(caller, request, new ReleaseHold(InstanceValidator.service("", service)));
    }

    private CompletableFuture<CommandPosition> submit(ApiCaller caller, @Nullable RequestId request, Command command) {
        return submissions
                .submit(caller, ApiRequestKind.OVERRULE, WritePriority.LEAVE, request, command)
                .thenApply(CommandResult::position);
    }

    private boolean isVoter(ClusterMember member) {
        // During a membership change there is no committed voter set, so every configured member counts as a voter.
        return consensus
                .committedVoters()
                .map(voters -> voters.contains(member.id()))
                .orElse(true);
    }

    private CompletableFuture<MemberReport> queryMember(ClusterMember member, Predicate<String> visible) {
        boolean voter = isVoter(member);
        if (member.id().equals(consensus.nodeId())) {
            return CompletableFuture.completedFuture(
                    new MemberReport(member, voter, Optional.of(self().filterServices(visible))));
        }
        return peers.statusOf(member.id(), STATUS_TIMEOUT)
                .handle((status, failure) -> new MemberReport(
                        member, voter, Optional.ofNullable(status).map(reported -> reported.filterServices(visible))));
    }
}
