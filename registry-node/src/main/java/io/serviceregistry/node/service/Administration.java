package io.serviceregistry.node.service;

import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.config.ClusterConfig;
import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.ClearOverride;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.Position;
import io.serviceregistry.node.core.command.ReleaseHold;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.core.command.SetOverride;
import io.serviceregistry.node.core.model.OverrideScope;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.Lane;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * API operations for operators: status, membership, leadership and status overrides. Thread-safe and non-blocking.
 *
 * <p>Status requests are served even if the node is not ready. The other methods fail like those of {@link Registrations}.
 */
public final class Administration {
    /** The statuses that a status override may set, as shown in validation errors. */
    public static final String OVERRIDE_RULE = "DRAINING, OUT_OF_SERVICE or DOWN";

    static final int MAX_REASON_BYTES = 255;
    static final int MAX_OWNER_BYTES = 128;
    static final long MAX_OVERRIDE_MILLIS = 2_592_000_000L;

    private static final Duration ASK_MEMBER_FOR = Duration.ofSeconds(1);

    /** A cluster member and its status, which is empty if the member did not respond. */
    public record MemberReport(Member member, boolean voter, Optional<NodeStatus> status) {}

    private final Cluster cluster;
    private final ConsensusView consensus;
    private final Supplier<NodeStatus> ownStatus;
    private final PeerStatuses peers;
    private final ClusterDiary diary;
    private final ClusterControl control;
    private final Submissions submissions;
    private final AdmissionControl admission;
    private final ScheduledExecutorService timer;

    public Administration(
            Cluster cluster,
            ConsensusView consensus,
            Supplier<NodeStatus> ownStatus,
            PeerStatuses peers,
            ClusterDiary diary,
            ClusterControl control,
            Submissions submissions,
            AdmissionControl admission,
            ScheduledExecutorService timer) {
        this.cluster = cluster;
        this.consensus = consensus;
        this.ownStatus = ownStatus;
        this.peers = peers;
        this.diary = diary;
        this.control = control;
        this.submissions = submissions;
        this.admission = admission;
        this.timer = timer;
    }

    /** Returns the status of this node, without the services that the caller may not see. */
    public CompletableFuture<NodeStatus> status(Caller caller) {
        return look(caller).thenApply(shown -> self().showing(shown));
    }

    /** Returns the status of this node without authorization, for use in response headers. */
    public NodeStatus self() {
        return ownStatus.get();
    }

    /** Queries the status of every member, and returns the members sorted by id. */
    public CompletableFuture<List<MemberReport>> members(Caller caller) {
        return look(caller).thenCompose(this::askAll);
    }

    private CompletableFuture<List<MemberReport>> askAll(Predicate<String> shown) {
        List<CompletableFuture<MemberReport>> asked = cluster.members().stream()
                .sorted(Comparator.comparing(Member::id))
                .map(member -> ask(member, shown))
                .toList();
        return CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]))
                .thenApply(all -> asked.stream().map(CompletableFuture::join).toList());
    }

    /** Returns the cluster events that this node has observed since it started, newest first. */
    public CompletableFuture<List<ClusterEvent>> events(Caller caller) {
        return look(caller)
                .thenApply(shown -> diary.events().stream()
                        .filter(event -> event.heldService().isEmpty() || shown.test(event.heldService()))
                        .toList());
    }

    /** Authorizes a status request. Returns a filter for the services ({@code namespace/service}) that the caller may see. */
    private CompletableFuture<Predicate<String>> look(Caller caller) {
        return admission
                .judgeLocally(admission.admit(caller, Action.LOOK, Need.ANY_GRANT))
                .thenApply(rights -> held -> {
                    String[] names = held.split("/", 2);
                    ServiceKey service = new ServiceKey(names[0], names[1]);
                    return rights.show(service) || rights.allow(Need.of(Verb.OPERATE, service));
                });
    }

    /** Returns the current time of the wall clock that timestamps cluster events. */
    public long wallMillis() {
        return diary.wallMillis();
    }

    /** Transfers leadership to the given member, or to any other member if {@code nodeId} is empty. */
    public CompletableFuture<Void> transferLeadership(Caller caller, Optional<String> nodeId) {
        return manage(
                caller,
                "transfer leadership" + nodeId.map(id -> " to " + Quoted.of(id)).orElse(""),
                "timed out waiting for the leadership transfer",
                () -> {
                    // Validated only after authorization, because the error lists the cluster members.
                    if (nodeId.isPresent() && cluster.find(nodeId.get()).isEmpty()) {
                        List<String> ids =
                                cluster.members().stream().map(Member::id).toList();
                        throw new InvalidFieldException("node_id", nodeId.get(), "one of the members " + ids);
                    }
                    return control.transferLeadership(nodeId);
                });
    }

    /** Adds a member to the cluster. The change may still complete after the request times out. */
    public CompletableFuture<Void> addMember(Caller caller, Member member) {
        return manage(
                caller,
                "add member " + member.id(),
                "timed out waiting for the node to catch up; it may still be added",
                () -> control.add(member));
    }

    /** Removes a member from the cluster. The change may still complete after the request times out. */
    public CompletableFuture<Void> removeMember(Caller caller, String nodeId) {
        if (!ClusterConfig.isId(nodeId)) {
            throw new InvalidFieldException("node_id", nodeId, ClusterConfig.ID_RULE);
        }
        return manage(
                caller,
                "remove member " + nodeId,
                "timed out removing the node; it may still be removed",
                () -> control.remove(nodeId));
    }

    /** Replaces a member's lost disk. The replacement continues after the caller's deadline. */
    public CompletableFuture<Void> replaceMember(Caller caller, String nodeId) {
        if (!ClusterConfig.isId(nodeId)) {
            throw new InvalidFieldException("node_id", nodeId, ClusterConfig.ID_RULE);
        }
        return manage(
                caller,
                "replace member " + nodeId,
                "the node was not replaced in time; repeat the request to resume",
                () -> control.replace(nodeId));
    }

    private CompletableFuture<Void> manage(
            Caller caller, String what, String otherwise, Supplier<CompletableFuture<Void>> change) {
        Pass pass = admission.admit(caller, Action.MANAGE, Need.of(Verb.OPERATE, Scope.EVERYTHING));
        CompletableFuture<Void> changed =
                admission.judgeLinearizably(pass).thenCompose(allowed -> within(caller, otherwise, change.get()));
        return admission.audit(pass, () -> what).of(changed, done -> OptionalLong.empty());
    }

    private CompletableFuture<Void> within(Caller caller, String otherwise, CompletableFuture<Void> change) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        var deadline = timer.schedule(
                () -> answer.completeExceptionally(new IndeterminateOutcomeException(otherwise)),
                caller.budget().toNanos(),
                TimeUnit.NANOSECONDS);
        var unused = change.whenComplete((done, failure) -> {
            deadline.cancel(false);
            if (failure == null) {
                answer.complete(null);
            } else {
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }

    /** Sets or replaces a status override, even if no instance is registered in its scope. An expiry of 0 means never. */
    public CompletableFuture<Position> setOverride(
            Caller caller,
            @Nullable RequestId request,
            OverrideScope scope,
            Status status,
            String reason,
            String owner,
            long expiresAfterMillis) {
        if (status != Status.DRAINING && status != Status.OUT_OF_SERVICE && status != Status.DOWN) {
            throw new InvalidFieldException("status", status.name(), OVERRIDE_RULE);
        }
        SetOverride command = new SetOverride(
                InstanceRules.scope(scope),
                status,
                FieldRules.text("reason", reason, MAX_REASON_BYTES),
                FieldRules.text("owner", owner, MAX_OWNER_BYTES),
                FieldRules.number("expires_after_millis", expiresAfterMillis, 0, MAX_OVERRIDE_MILLIS));
        return submit(caller, request, command);
    }

    /** Removes the status override of an instance, service or zone. */
    public CompletableFuture<Position> clearOverride(Caller caller, @Nullable RequestId request, OverrideScope scope) {
        return submit(caller, request, new ClearOverride(InstanceRules.scope(scope)));
    }

    /** Ends self-preservation for a service. */
    public CompletableFuture<Position> releaseHold(Caller caller, @Nullable RequestId request, ServiceKey service) {
        return submit(caller, request, new ReleaseHold(InstanceRules.service("", service)));
    }

    private CompletableFuture<Position> submit(Caller caller, @Nullable RequestId request, Command command) {
        RequestId checked = request == null ? null : InstanceRules.request("request_id", request);
        return submissions
                .submit(caller, Action.OVERRULE, Lane.LEAVE, checked, command)
                .thenApply(Result::position);
    }

    private CompletableFuture<MemberReport> ask(Member member, Predicate<String> shown) {
        // During a membership change there is no committed voter set, so every configured member counts as a voter.
        boolean voter = consensus
                .committedVoters()
                .map(voters -> voters.contains(member.id()))
                .orElse(true);
        if (member.id().equals(consensus.nodeId())) {
            return CompletableFuture.completedFuture(
                    new MemberReport(member, voter, Optional.of(self().showing(shown))));
        }
        return peers.statusOf(member.id(), ASK_MEMBER_FOR)
                .handle((status, failure) -> new MemberReport(
                        member, voter, Optional.ofNullable(status).map(said -> said.showing(shown))));
    }
}
