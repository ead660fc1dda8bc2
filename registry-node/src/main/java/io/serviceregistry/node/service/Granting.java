package io.serviceregistry.node.service;

import io.serviceregistry.node.auth.Auth;
import io.serviceregistry.node.auth.MissingRights;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.Position;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.core.command.RevokeGrant;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.command.SetGrant;
import io.serviceregistry.node.replication.Lane;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * API operations that list and change permissions. They fail like those of {@link Registrations} and {@link Discovery}. Thread-safe and
 * non-blocking.
 */
public final class Granting {
    /** Maximum number of grants per page. This many grants of the maximum size fit into the 4 MB message limit of gRPC clients. */
    static final int MAX_PAGE_SIZE = 100;

    /** The names under which this node identifies a caller. */
    public record Self(ReadView from, List<String> names) {}

    /** A page of grants. {@code nextPageToken} is empty on the last page. */
    public record Page(ReadView from, List<Grant> grants, String nextPageToken) {}

    /** A report of this node's callers that lack a permission. */
    public record Lacks(ReadView from, MissingRights.Report report) {}

    private final String clusterId;
    private final Auth auth;
    private final Reads reads;
    private final Submissions submissions;

    public Granting(
            String clusterId,
            Auth auth,
            ReadConsistency consistency,
            Submissions submissions,
            AdmissionControl admission) {
        this.clusterId = clusterId;
        this.auth = auth;
        this.reads = new Reads(consistency, admission);
        this.submissions = submissions;
    }

    /** Returns the caller's own identity and permissions. */
    public CompletableFuture<Self> self(Caller caller) {
        Pass pass = reads.admission().admit(caller, Action.LOOK);
        return reads.view(pass, ReadOptions.LOCAL)
                .thenApply(from -> new Self(from, pass.identity().allNames()));
    }

    /** Creates or replaces a permission grant. */
    public CompletableFuture<Position> set(Caller caller, @Nullable RequestId request, SetGrant grant) {
        return submit(caller, request, GrantRules.grant(grant));
    }

    /** Revokes the permission grant of a subject. */
    public CompletableFuture<Position> revoke(Caller caller, @Nullable RequestId request, String who) {
        return submit(caller, request, new RevokeGrant(GrantRules.who(who)));
    }

    /** Turns enforcement of access control on ({@code closed}) or off for the cluster. */
    public CompletableFuture<Position> setClosed(Caller caller, @Nullable RequestId request, boolean closed) {
        if (!closed && auth.closed()) {
            throw new InvalidFieldException(
                    "mode", "OPEN", "CLOSED while a node has auth.mode: closed; start all nodes with open first");
        }
        return submit(caller, request, new SetClosed(closed));
    }

    /** Returns a page of grants, sorted by subject. A {@code pageSize} of 0 means the maximum. */
    public CompletableFuture<Page> page(Caller caller, long pageSize, String pageToken, ReadOptions read) {
        long size = FieldRules.number("page_size", pageSize, 0, MAX_PAGE_SIZE) == 0 ? MAX_PAGE_SIZE : pageSize;
        PageTokens tokens = PageTokens.ofGrants(clusterId);
        String after = pageToken.isEmpty() ? "" : tokens.read(pageToken);
        return reads.view(caller, Need.TO_GRANT, read).thenApply(from -> {
            Collection<Grant> rest =
                    from.view().image().access().grants().tailMap(after, false).values();
            List<Grant> page = rest.stream().limit(size).toList();
            from.requireKnown(() -> !page.isEmpty());
            return new Page(
                    from,
                    page,
                    rest.size() > size ? tokens.after(page.get(page.size() - 1).who()) : "");
        });
    }

    /** Returns the recent callers of this node that lack a permission, taking all acknowledged grants into account. */
    public CompletableFuture<Lacks> lacks(Caller caller) {
        return reads.view(caller, Need.TO_GRANT, ReadOptions.LINEARIZABLE)
                .thenApply(from -> new Lacks(
                        from, auth.missingRights().report(from.view().image().access())));
    }

    /** Submits a command to the write queue that registrations cannot delay, because a revocation may be needed to stop a flood of them. */
    private CompletableFuture<Position> submit(Caller caller, @Nullable RequestId request, Command command) {
        RequestId checked = request == null ? null : InstanceRules.request("request_id", request);
        return submissions
                .submit(caller, Action.GRANT, Lane.LEAVE, checked, command)
                .thenApply(Result::position);
    }
}
