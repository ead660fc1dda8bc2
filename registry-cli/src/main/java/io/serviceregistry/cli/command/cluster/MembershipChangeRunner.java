package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.NodeRole;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Requests a membership change, retries it until it completes, and prints the members' log indexes in the meantime. */
final class MembershipChangeRunner {
    private static final Duration INTERVAL = Duration.ofMillis(300);

    /** Overall timeout if {@code --timeout} is not set. Long, because a new node must first receive the entire state. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);

    /** Minimum remaining time for a retry. A shorter attempt would only replace the last error with a timeout. */
    private static final Duration MIN_RETRY = Duration.ofSeconds(1);

    /** Timeout for listing the members. A node waits one second for unresponsive members before it returns the list. */
    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(3);

    /**
     * How long rejections are retried after an attempt that may have invited the node. An invited node closes its ports before it starts
     * as a member, and the leader rejects a request for a node that it cannot reach.
     */
    private static final Duration JOIN_TIME = Duration.ofSeconds(30);

    private final CliInvocationContext session;
    private final PollingDeadline overall;
    private PollingDeadline withoutLeader;
    private String printed = "";

    /** The state that the member must reach for the change to be complete. */
    enum Goal {
        VOTES,
        REMOVED,
        REPLACED
    }

    MembershipChangeRunner(CliInvocationContext session) {
        this.session = session;
        this.overall = PollingDeadline.of(session.clock(), session.options().timeoutOr(DEFAULT_TIMEOUT), INTERVAL);
        this.withoutLeader = newCallDeadline();
    }

    /** Returns the member's last log index, or a dash if the member did not report its status. */
    static String logIndex(Member member) {
        return !member.hasStatus() || RejectedMembers.findReason(member).isPresent()
                ? "-"
                : Long.toString(member.getStatus().getHeader().getLogIndex());
    }

    /**
     * Requests a change until it is done. Changes are idempotent, so the request is repeated after a leadership transfer or a timeout.
     *
     * @throws RegistryException if the change is rejected, if the time limit has passed, or if no leader was seen for the timeout of a call
     */
    void run(String node, Goal goal, Function<AdminCalls, CompletableFuture<?>> change) {
        RegistryException indeterminate = null;
        PollingDeadline joining = null;
        Duration deadline = session.options().timeout();
        while (true) {
            // Each attempt needs its own client, because a client has one deadline for all its calls.
            try (RegistryClient client = session.connectWithDeadline(deadline)) {
                RegistryException failure = await(change.apply(AdminCalls.of(client)), client, node);
                if (failure == null) {
                    return;
                }
                if (failure.outcome() == Outcome.INDETERMINATE) {
                    indeterminate = failure;
                    joining = goal == Goal.REMOVED ? null : PollingDeadline.of(session.clock(), JOIN_TIME, INTERVAL);
                }
                if (indeterminate != null && isDone(client, node, goal)) {
                    return;
                }
                boolean mayBeJoining = failure.reason() == ErrorReason.MEMBERSHIP_REFUSED
                        && joining != null
                        && joining.remaining().compareTo(MIN_RETRY) >= 0;
                if (!isRetryable(failure) && !mayBeJoining) {
                    throw failure;
                }
                boolean inTime = overall.pause();
                deadline = min(session.options().timeout(), overall.remaining());
                if (!inTime
                        || min(overall.remaining(), withoutLeader.remaining()).compareTo(MIN_RETRY) < 0) {
                    // After an indeterminate attempt, the exit code must not claim that nothing was applied.
                    throw indeterminate == null ? failure : indeterminate;
                }
            }
        }
    }

    /** Prints the progress until the call completes. Returns its failure, or null if it succeeded. */
    private @Nullable RegistryException await(CompletableFuture<?> call, RegistryClient client, String node) {
        CompletableFuture<?> done = call.handle((response, failure) -> true);
        while (!done.isDone()) {
            CompletableFuture<List<Member>> members = members(client);
            CompletableFuture.anyOf(done, members).join();
            report(node, members.getNow(List.of()));
            if (!done.isDone() && !overall.pause()) {
                break;
            }
        }
        try {
            call.join();
            return null;
        } catch (CompletionException e) {
            if (e.getCause() instanceof RegistryException failure) {
                return failure;
            }
            throw e;
        }
    }

    private static boolean isDone(RegistryClient client, String node, Goal goal) {
        List<Member> known = members(client).join();
        Optional<Member> voter = known.stream()
                .filter(member -> member.getNodeId().equals(node) && member.getVoter())
                .findAny();
        return switch (goal) {
            case VOTES -> voter.isPresent();
            case REMOVED -> !known.isEmpty() && voter.isEmpty();
            // A member with an empty data directory is also listed as a voter until it is removed, but reports no
            // status.
            case REPLACED ->
                voter.filter(Member::hasStatus).isPresent()
                        && voter.flatMap(RejectedMembers::findReason).isEmpty();
        };
    }

    /** Fetches the members. The future completes with an empty list if no node responds. */
    private static CompletableFuture<List<Member>> members(RegistryClient client) {
        return AdminCalls.of(client)
                .callAsync(AdminServiceGrpc.getListMembersMethod())
                .thenApply(ListMembersResponse::getMembersList)
                .exceptionally(failure -> List.of())
                .completeOnTimeout(List.of(), LIST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void report(String node, List<Member> members) {
        if (members.isEmpty()) {
            return;
        }
        if (members.stream()
                .map(Member::getStatus)
                .anyMatch(status -> status.getHeader().getRole() == NodeRole.NODE_ROLE_LEADER)) {
            withoutLeader = newCallDeadline();
        }
        String line = members.stream()
                .map(member -> member.getNodeId() + ' ' + logIndex(member))
                .collect(Collectors.joining(", ", node + ": log indexes: ", ""));
        if (!line.equals(printed) && !session.isJson()) {
            session.terminal().notice(line);
        }
        printed = line;
    }

    private PollingDeadline newCallDeadline() {
        return PollingDeadline.of(session.clock(), session.options().timeout(), INTERVAL);
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) <= 0 ? a : b;
    }

    private static boolean isRetryable(RegistryException failure) {
        return switch (failure.reason()) {
            case NO_LEADER, INDETERMINATE, NOT_READY, NO_QUORUM, STOPPING, OVERLOADED, DEADLINE_PASSED, UNREACHABLE ->
                true;
            default -> false;
        };
    }
}
