package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.message.AccessControlMapper;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.GrantValidator;
import io.serviceregistry.node.api.view.ResultPage;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.config.section.OidcConfig;
import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.GrantAuthority;
import io.serviceregistry.node.core.access.GrantCommand;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.proto.v1.AccessMode;
import io.serviceregistry.proto.v1.DescribeSignOnRequest;
import io.serviceregistry.proto.v1.DescribeSignOnResponse;
import io.serviceregistry.proto.v1.ListGrantsRequest;
import io.serviceregistry.proto.v1.ListGrantsResponse;
import io.serviceregistry.proto.v1.ListMissingRightsRequest;
import io.serviceregistry.proto.v1.ListMissingRightsResponse;
import io.serviceregistry.proto.v1.RevokeGrantRequest;
import io.serviceregistry.proto.v1.RevokeGrantResponse;
import io.serviceregistry.proto.v1.RotateTokenRequest;
import io.serviceregistry.proto.v1.RotateTokenResponse;
import io.serviceregistry.proto.v1.SetAccessModeRequest;
import io.serviceregistry.proto.v1.SetAccessModeResponse;
import io.serviceregistry.proto.v1.SetGrantRequest;
import io.serviceregistry.proto.v1.SetGrantResponse;
import io.serviceregistry.proto.v1.WhoAmIRequest;
import io.serviceregistry.proto.v1.WhoAmIResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * API operations that list and change permissions. They fail like those of {@link RegistrationOperations} and {@link DiscoveryOperations}. Thread-safe and
 * non-blocking.
 */
public final class GrantOperations {
    /** Maximum number of grants per page. This many grants of the maximum size fit into the 4 MB message limit of gRPC clients. */
    static final int MAX_PAGE_SIZE = 100;

    private final String clusterId;
    private final AuthServices auth;
    private final Optional<OidcConfig> signOn;
    private final AuthorizedCatalogReader reads;
    private final ApiCommandSubmitter submissions;
    private final ResponseHeaderMapper headers;

    public GrantOperations(
            String clusterId,
            AuthServices auth,
            Optional<OidcConfig> signOn,
            AuthorizedCatalogReader reads,
            ApiCommandSubmitter submissions,
            ResponseHeaderMapper headers) {
        this.clusterId = clusterId;
        this.auth = auth;
        this.signOn = signOn;
        this.reads = reads;
        this.submissions = submissions;
        this.headers = headers;
    }

    /** Returns the caller's own identity and permissions. */
    public CompletableFuture<Supplier<WhoAmIResponse>> whoAmI(ApiCaller caller, WhoAmIRequest request) {
        AdmittedRequest ticket = reads.admission().admit(caller, ApiRequestKind.LOOK);
        return reads.view(ticket, ReadConsistencyParameters.LOCAL)
                .thenApply(from -> () -> WhoAmIResponse.newBuilder()
                        .setHeader(headers.of(from))
                        .addAllNames(ticket.identity().allNames())
                        .setUser(ticket.identity().user())
                        .addAllRules(
                                AccessControlMapper.rules(from.permissions().rules()))
                        .setMode(
                                from.permissions().unenforced()
                                        ? AccessMode.ACCESS_MODE_OPEN
                                        : AccessMode.ACCESS_MODE_CLOSED)
                        .build());
    }

    /** Returns where people sign in. It waits for no quorum, because operators must be able to sign in during an outage. */
    public CompletableFuture<Supplier<DescribeSignOnResponse>> describeSignOn(
            ApiCaller caller, DescribeSignOnRequest request) {
        AdmittedRequest ticket = reads.admission().admit(caller, ApiRequestKind.LOOK);
        return reads.admission().authorizeLocally(ticket).thenApply(allowed -> () -> {
            var response = DescribeSignOnResponse.newBuilder()
                    .setHeader(headers.of(reads.admission().view()));
            signOn.ifPresent(oidc -> response.getProviderBuilder()
                    .setIssuer(oidc.issuer())
                    .setAudience(oidc.audience())
                    .setClientId(oidc.cliClientId())
                    .addAllScopes(oidc.scopes())
                    .addAllParameters(oidc.parameters()));
            return response.build();
        });
    }

    /** Creates or replaces a permission grant. */
    public CompletableFuture<SetGrantResponse> setGrant(ApiCaller caller, SetGrantRequest request) {
        var id = RequestFields.requestId(request.hasRequestId(), request.getRequestId());
        return submit(caller, id, GrantValidator.grant(AccessControlMapper.command(request)))
                .thenApply(result -> SetGrantResponse.newBuilder()
                        .setHeader(headers.of(result.position()))
                        .build());
    }

    /** Gives a token a new secret, or shortens the overlap of its previous ones. */
    public CompletableFuture<RotateTokenResponse> rotateToken(ApiCaller caller, RotateTokenRequest request) {
        var id = RequestFields.requestId(request.hasRequestId(), request.getRequestId());
        return submit(caller, id, GrantValidator.rotation(AccessControlMapper.command(request)))
                .thenApply(result -> RotateTokenResponse.newBuilder()
                        .setHeader(headers.of(result.position()))
                        .setUnchanged(CommandOutcome.isUnchanged(result.outcome()))
                        .build());
    }

    /** Revokes the permission grant of a subject. */
    public CompletableFuture<RevokeGrantResponse> revokeGrant(ApiCaller caller, RevokeGrantRequest request) {
        var id = RequestFields.requestId(request.hasRequestId(), request.getRequestId());
        return submit(caller, id, new RevokeGrant(GrantValidator.who(request.getWho()), request.getIfEtag()))
                .thenApply(result -> RevokeGrantResponse.newBuilder()
                        .setHeader(headers.of(result.position()))
                        .build());
    }

    /** Turns enforcement of access control on or off for the cluster. */
    public CompletableFuture<SetAccessModeResponse> setAccessMode(ApiCaller caller, SetAccessModeRequest request) {
        boolean closed = AccessControlMapper.closed(request);
        if (!closed && auth.enforced()) {
            throw new FieldValidationException(
                    "mode", "OPEN", "CLOSED while a node has auth.mode: closed; start all nodes with open first");
        }
        var id = RequestFields.requestId(request.hasRequestId(), request.getRequestId());
        return submit(caller, id, new SetClosed(closed))
                .thenApply(result -> SetAccessModeResponse.newBuilder()
                        .setHeader(headers.of(result.position()))
                        .build());
    }

    /** Returns a page of the grants that the caller may see, sorted by subject. A page size of 0 means the maximum. */
    public CompletableFuture<Supplier<ListGrantsResponse>> listGrants(ApiCaller caller, ListGrantsRequest request) {
        var read = RequestFields.read(request.getRead());
        FieldValidator.number("page_size", Integer.toUnsignedLong(request.getPageSize()), 0, MAX_PAGE_SIZE);
        int size = request.getPageSize() == 0 ? MAX_PAGE_SIZE : request.getPageSize();
        PageTokenCodec tokens = PageTokenCodec.ofGrants(clusterId);
        String after = request.getPageToken().isEmpty() ? "" : tokens.decode(request.getPageToken());
        return reads.view(caller, RequiredPermission.MANAGE_ANY_GRANT, read).thenApply(from -> {
            AccessPolicy policy = from.view().image().access();
            GrantAuthority authority = new GrantAuthority(policy, from.permissions());
            Stream<Grant> rest = policy.grants().tailMap(after, false).values().stream()
                    .filter(grant -> authority.canSee(grant.principal()));
            ResultPage<Grant> page = ResultPage.first(from, rest, size, grant -> tokens.after(grant.principal()));
            return () -> ListGrantsResponse.newBuilder()
                    .setHeader(headers.of(from))
                    .addAllGrants(page.map(grant ->
                            AccessControlMapper.grant(grant, from.view().image().featureLevel())))
                    .setNextPageToken(page.nextPageToken())
                    .build();
        });
    }

    /** Returns the recent callers of this node that lack a permission, taking all acknowledged grants into account. */
    public CompletableFuture<Supplier<ListMissingRightsResponse>> listMissingRights(
            ApiCaller caller, ListMissingRightsRequest request) {
        return reads.view(caller, RequiredPermission.MANAGE_GRANTS, ReadConsistencyParameters.LINEARIZABLE)
                .thenApply(from -> {
                    var report =
                            auth.missingPermissions().report(from.view().image().access());
                    return () -> ListMissingRightsResponse.newBuilder()
                            .setHeader(headers.of(from))
                            .addAllMissing(report.missing().stream()
                                    .map(AccessControlMapper::missing)
                                    .toList())
                            .setIncomplete(report.incomplete())
                            .build();
                });
    }

    /** Submits a command to the write queue that registrations cannot delay, because a revocation may be needed to stop a flood of them. */
    private CompletableFuture<CommandResult> submit(ApiCaller caller, @Nullable RequestId id, Command command) {
        return submissions.submit(
                caller, ApiRequestKind.GRANT, WritePriority.LEAVE, id, command, ticket -> authorize(ticket, command));
    }

    /** Keeps a denied change out of the log, and explains the denial. Apply decides again, against the state that it changes. */
    private CompletableFuture<?> authorize(AdmittedRequest ticket, Command command) {
        AdmissionControl admission = reads.admission();
        return admission.authorizeInAdvance(ticket).thenCompose(allowed -> {
            if (!(command instanceof GrantCommand change)
                    || findDenial(ticket, change, admission.view()).isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            return admission
                    .confirmedView(ticket, ticket.caller().timeout())
                    .thenAccept(view -> findDenial(ticket, change, view).ifPresent(denial -> {
                        throw AuthorizationException.missingPermission(ticket.identity(), denial.missing())
                                .because(denial.reason());
                    }));
        });
    }

    private static Optional<GrantAuthority.Denial> findDenial(
            AdmittedRequest ticket, GrantCommand command, CatalogView view) {
        return new GrantAuthority(view.image().access(), ticket.require(view))
                .findDenial(command, view.image().timeMillis());
    }
}
