package io.serviceregistry.node.api.operation;

import io.serviceregistry.internal.AccessSyntax;
import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.FeatureLevelRequiredException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.NamespaceGrants;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.NodeNamespace;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.state.DeleteNamespace;
import io.serviceregistry.node.core.state.NamespaceContents;
import io.serviceregistry.node.core.view.NamespaceSelector;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.proto.v1.DeleteNamespaceRequest;
import io.serviceregistry.proto.v1.DeleteNamespaceResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The API operation that previews or deletes a namespace. Thread-safe and non-blocking. It fails like a read or like a write. */
public final class NamespaceDeleter {
    /** Bounds the size of a preview. */
    private static final int MAX_LISTED = 1_000;

    /** Bounds the size of an error, which gRPC sends in a header. */
    private static final int MAX_NAMED_IN_ERROR = 5;

    private final AuthorizedCatalogReader reads;
    private final ApiCommandSubmitter submissions;
    private final ResponseHeaderMapper headers;
    private final Executor scans;

    /** @param scans reads whole namespaces, which would delay other calls on a shared thread */
    public NamespaceDeleter(
            AuthorizedCatalogReader reads,
            ApiCommandSubmitter submissions,
            ResponseHeaderMapper headers,
            Executor scans) {
        this.reads = reads;
        this.submissions = submissions;
        this.headers = headers;
        this.scans = scans;
    }

    /** Removes the next part of a namespace, or returns its contents if the request is a dry run. */
    public CompletableFuture<DeleteNamespaceResponse> deleteNamespace(
            ApiCaller caller, DeleteNamespaceRequest request) {
        DeleteNamespace command = new DeleteNamespace(validate(request.getNamespace()), request.getForce());
        var id = RequestFields.requestId(request.hasRequestId(), request.getRequestId());
        if (request.getDryRun()) {
            return read(caller, command).thenApplyAsync(from -> preview(from, command), scans);
        }
        return submissions
                .submit(caller, ApiRequestKind.OVERRULE, WritePriority.LEAVE, id, command)
                .thenApply(result -> DeleteNamespaceResponse.newBuilder()
                        .setHeader(headers.of(result.position()))
                        .setMore(!result.outcome().equals(CommandOutcome.DONE))
                        .build())
                .exceptionallyCompose(failure -> failure.getCause() instanceof CommandRejectedException rejected
                                && rejected.reason() == RejectionReason.NAMESPACE_IN_USE
                                && rejected.detail() == DeleteNamespace.LIVE_CLIENTS
                        ? read(caller, command)
                                .handleAsync(
                                        (from, unread) -> {
                                            throw inUse(command.namespace(), from);
                                        },
                                        scans)
                        : CompletableFuture.failedFuture(failure));
    }

    private static String validate(String namespace) {
        if (InstanceValidator.namespace("namespace", namespace).equals(InstanceValidator.DEFAULT_NAMESPACE)) {
            throw new FieldValidationException(
                    "namespace", namespace, "a name other than default, which all clients without a namespace share");
        }
        if (namespace.equals(AccessRule.NODES)
                || NodeNamespace.findOwner(namespace).isPresent()) {
            throw new FieldValidationException(
                    "namespace",
                    namespace,
                    "a name that is not reserved; Consul nodes are deleted with their namespace");
        }
        return namespace;
    }

    private CompletableFuture<AuthorizedReadView> read(ApiCaller caller, DeleteNamespace command) {
        var read = ReadConsistencyParameters.LINEARIZABLE;
        return reads.view(
                reads.admission().admitRead(caller, ApiRequestKind.READ, read, ApiCommandSubmitter.needs(command)),
                read);
    }

    /** Names the live clients that a view shows, if there is one. Apply has decided, but its outcome has no room for names. */
    private static ApiException inUse(String namespace, @Nullable AuthorizedReadView from) {
        List<String> live = from == null
                ? List.of()
                : liveClients(new NamespaceContents(from.view().image(), namespace))
                        .toList();
        int unnamed = Math.max(0, live.size() - MAX_NAMED_IN_ERROR);
        String names = String.join(", ", live.subList(0, live.size() - unnamed))
                + (unnamed > 0 ? " and " + unnamed + " more" : "");
        return new ApiException(
                ErrorCode.NAMESPACE_IN_USE,
                "the namespace " + namespace + " has live clients" + (live.isEmpty() ? "" : ": " + names)
                        + "; stop them, or force the deletion",
                Map.of("namespace", namespace));
    }

    private DeleteNamespaceResponse preview(AuthorizedReadView from, DeleteNamespace command) {
        from.requireWaitingCaller();
        if (from.view().featureLevel() < command.requiredLevel()) {
            throw new FeatureLevelRequiredException(
                    command.requiredLevel(), from.view().featureLevel());
        }
        String namespace = command.namespace();
        NamespaceContents contents = new NamespaceContents(from.view().image(), namespace);
        if (contents.isDeleted(command.force())) {
            throw new ApiException(ErrorCode.NAMESPACE_NOT_FOUND, RejectionReason.NAMESPACE_NOT_FOUND.message(0));
        }
        boolean seesGrants = from.permissions().allows(RequiredPermission.MANAGE_GRANTS);
        if (!seesGrants && contents.grants().findAny().isPresent()) {
            throw AuthorizationException.missingPermission(
                    Objects.requireNonNull(from.ticket()).identity(), RequiredPermission.MANAGE_GRANTS.toString());
        }
        NamespaceGrants grants = new NamespaceGrants(namespace);
        Predicate<Grant> revoked = grants::revokes;
        Predicate<AccessRule> coversByPrefix = rule -> !grants.owns(rule)
                && !rule.namespace().equals(AccessRule.ALL)
                && AccessSyntax.matches(rule.namespace(), namespace);
        var response = DeleteNamespaceResponse.newBuilder().setHeader(headers.of(from));
        response.getContentsBuilder()
                .setServices(contents.services(namespace).size())
                .setInstances((int) from.view().quotas().usageOf(namespace).instances())
                .setConsulNodes((int) from.view()
                        .quotas()
                        .usageOf(NodeNamespace.of(namespace))
                        .instances())
                .setOverrides(contents.countOverrides())
                .setKeys(contents.countKeys())
                .setSessions((int) contents.sessions().count())
                .setHistoryRecords((int) contents.history().count())
                .setQuota(contents.hasQuota())
                .setClosed(contents.isClosed())
                .setLiveClients((int) liveClients(contents).count())
                .addAllLiveClientNames(listed(liveClients(contents)))
                .addAllRevokedGrants(listed(contents.grants().filter(revoked).map(Grant::principal)))
                .addAllRemovedRules(rules(contents.grants().filter(revoked.negate()), grants::owns))
                .addAllKeptRules(rules(
                        contents.image().access().grants().values().stream()
                                .filter(grant -> seesGrants && !revoked.test(grant)),
                        coversByPrefix))
                .addAllKeptDrains(listed(contents.image().overrides().values().stream()
                        .filter(drain -> NamespaceSelector.isAll(drain.scope().namespace())
                                && drain.exceptions().stream()
                                        .anyMatch(service -> service.namespace().equals(namespace)))
                        .map(drain -> drain.scope().toString())))
                .addAllKeptLinks(listed(from.view().federation().remotes().stream()
                        .filter(remote -> remote.namespaces().contains(namespace))
                        .map(RemoteCluster::name)));
        return response.build();
    }

    private static Stream<String> liveClients(NamespaceContents contents) {
        return Stream.concat(
                contents.instances()
                        .filter(NamespaceContents::isLive)
                        .map(Instance::key)
                        .map(key -> key.service().namespace().equals(contents.namespace())
                                ? "instance " + key
                                : "Consul node " + key.instanceId()),
                contents.liveSessions()
                        .map(session -> "session " + session.id() + " ("
                                + session.spec().name().name() + ')'));
    }

    private static List<String> rules(Stream<Grant> grants, Predicate<AccessRule> selected) {
        return listed(grants.flatMap(grant -> grant.rules().stream()
                .filter(selected)
                .flatMap(rule -> rule.verbs().stream()
                        .map(verb -> RequiredPermission.of(verb, new AccessScope(rule.namespace(), rule.service()))))
                .map(permission -> grant.principal() + ' ' + permission.asRule())));
    }

    private static List<String> listed(Stream<String> names) {
        return names.limit(MAX_LISTED).toList();
    }
}
