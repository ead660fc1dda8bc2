package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.GrantValidator;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.auth.MissingPermissionTracker;
import io.serviceregistry.node.config.section.OidcConfig;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.WritePriority;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * API operations that list and change permissions. They fail like those of {@link RegistrationOperations} and {@link DiscoveryOperations}. Thread-safe and
 * non-blocking.
 */
public final class GrantOperations {
    /** Maximum number of grants per page. This many grants of the maximum size fit into the 4 MB message limit of gRPC clients. */
    static final int MAX_PAGE_SIZE = 100;

    /** The names under which this node identifies a caller, and the user of its JWT or an empty string. */
    public record CallerIdentity(AuthorizedReadView from, List<String> names, String user) {}

    /** The settings of single sign-on, if this node has any. */
    public record SignOn(CatalogView view, Optional<OidcConfig> provider) {}

    /** A page of grants. {@code nextPageToken} is empty on the last page. */
    public record Page(AuthorizedReadView from, List<Grant> grants, String nextPageToken) {}

    /** A report of this node's callers that lack a permission. */
    public record MissingPermissionsResult(AuthorizedReadView from, MissingPermissionTracker.Report report) {}

    private final String clusterId;
    private final AuthServices auth;
    private final Optional<OidcConfig> signOn;
    private final AuthorizedCatalogReader reads;
    private final ApiCommandSubmitter submissions;

    public GrantOperations(
            String clusterId,
            AuthServices auth,
            Optional<OidcConfig> signOn,
            ConsistentViewProvider consistency,
            ApiCommandSubmitter submissions,
            AdmissionControl admission) {
        this.clusterId = clusterId;
        this.auth = auth;
        this.signOn = signOn;
        this.reads = new AuthorizedCatalogReader(consistency, admission);
        this.submissions = submissions;
    }

    /** Returns the caller's own identity and permissions. */
    public CompletableFuture<CallerIdentity> self(ApiCaller caller) {
        AdmittedRequest ticket = reads.admission().admit(caller, ApiRequestKind.LOOK);
        return reads.view(ticket, ReadConsistencyParameters.LOCAL)
                .thenApply(from -> new CallerIdentity(
                        from, ticket.identity().allNames(), ticket.identity().user()));
    }

    /** Returns where people sign in. It waits for no quorum, because operators must be able to sign in during an outage. */
    public CompletableFuture<SignOn> signOn(ApiCaller caller) {
        AdmittedRequest ticket = reads.admission().admit(caller, ApiRequestKind.LOOK);
        return reads.admission()
                .authorizeLocally(ticket)
                .thenApply(allowed -> new SignOn(reads.admission().view(), signOn));
    }

    /** Creates or replaces a permission grant. */
    public CompletableFuture<CommandPosition> set(ApiCaller caller, @Nullable RequestId request, SetGrant grant) {
        return submit(caller, request, GrantValidator.grant(grant));
    }

    /** Revokes the permission grant of a subject. */
    public CompletableFuture<CommandPosition> revoke(ApiCaller caller, @Nullable RequestId request, String who) {
        return submit(caller, request, new RevokeGrant(GrantValidator.who(who)));
    }

    /** Turns enforcement of access control on ({@code closed}) or off for the cluster. */
    public CompletableFuture<CommandPosition> setClosed(ApiCaller caller, @Nullable RequestId request, boolean closed) {
        if (!closed && auth.enforced()) {
            throw new FieldValidationException(
                    "mode", "OPEN", "CLOSED while a node has auth.mode: closed; start all nodes with open first");
        }
        return submit(caller, request, new SetClosed(closed));
    }

    /** Returns a page of grants, sorted by subject. A {@code pageSize} of 0 means the maximum. */
    public CompletableFuture<Page> page(
            ApiCaller caller, long pageSize, String pageToken, ReadConsistencyParameters read) {
        long size = FieldValidator.number("page_size", pageSize, 0, MAX_PAGE_SIZE) == 0 ? MAX_PAGE_SIZE : pageSize;
        PageTokenCodec tokens = PageTokenCodec.ofGrants(clusterId);
        String after = pageToken.isEmpty() ? "" : tokens.decode(pageToken);
        return reads.view(caller, RequiredPermission.MANAGE_GRANTS, read).thenApply(from -> {
            Collection<Grant> rest =
                    from.view().image().access().grants().tailMap(after, false).values();
            List<Grant> page = rest.stream().limit(size).toList();
            from.requireKnown(() -> !page.isEmpty());
            return new Page(
                    from,
                    page,
                    rest.size() > size ? tokens.after(page.get(page.size() - 1).principal()) : "");
        });
    }

    /** Returns the recent callers of this node that lack a permission, taking all acknowledged grants into account. */
    public CompletableFuture<MissingPermissionsResult> missingPermissions(ApiCaller caller) {
        return reads.view(caller, RequiredPermission.MANAGE_GRANTS, ReadConsistencyParameters.LINEARIZABLE)
                .thenApply(from -> new MissingPermissionsResult(
                        from,
                        auth.missingPermissions().report(from.view().image().access())));
    }

    /** Submits a command to the write queue that registrations cannot delay, because a revocation may be needed to stop a flood of them. */
    private CompletableFuture<CommandPosition> submit(ApiCaller caller, @Nullable RequestId request, Command command) {
        return submissions
                .submit(caller, ApiRequestKind.GRANT, WritePriority.LEAVE, request, command)
                .thenApply(CommandResult::position);
    }
}
