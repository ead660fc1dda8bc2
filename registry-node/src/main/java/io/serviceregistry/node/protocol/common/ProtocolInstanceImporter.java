package io.serviceregistry.node.protocol.common;

import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Registers instances from a backup together with their protocol-specific data. Thread-safe and non-blocking.
 *
 * <p>A backup is not authenticated, so its data is untrusted. The data can claim any Consul node or Eureka VIP, and a node's address
 * applies to other services. The caller therefore needs the permission to register all services of the namespace, with which it could make
 * the same claims through the protocols themselves.
 *
 * @param executor runs the validator, whose work grows with the number of services
 */
public record ProtocolInstanceImporter(ApiOperations operations, DataValidator validator, Executor executor) {

    /** The request field of the protocol-specific data. */
    public static final String DOCUMENT_FIELD = "instance.document";

    /** Validates the data of a protocol. Must be thread-safe and must not block. */
    public interface DataValidator {
        /** Returns the data to store, or throws {@link FieldValidationException} if it is invalid or conflicts with the catalog. */
        ProtocolSpecificData validate(InstanceSpec spec, CatalogView view);
    }

    /** Validates an instance, and returns a linearizable view in which the caller may read its stored version. */
    public CompletableFuture<AuthorizedReadView> preview(ApiCaller caller, InstanceSpec spec) {
        return read(caller, onNamespace(AccessVerb.REGISTER, spec), onNamespace(AccessVerb.DISCOVER, spec))
                .thenApplyAsync(
                        from -> {
                            var unused = validator.validate(spec, from.view());
                            return from;
                        },
                        executor);
    }

    /** Registers an instance in place of the lease {@code leaseId}, or only if it is absent if that is 0. */
    public CompletableFuture<RegistrationOperations.Registered> register(
            ApiCaller caller, @Nullable RequestId request, InstanceSpec spec, long leaseId) {
        RegisterInstance.Condition condition = InstanceValidator.leaseId("if_lease_id", leaseId) == 0
                ? RegisterInstance.Condition.IF_ABSENT
                : RegisterInstance.Condition.PREVIOUS_LEASE;
        RequiredPermission need = onNamespace(AccessVerb.REGISTER, spec);
        RegistrationOperations registrations = operations.registrations();
        return read(caller, need)
                .thenComposeAsync(
                        from -> {
                            InstanceSpec.Builder draft = spec.toBuilder().origin(validator.validate(spec, from.view()));
                            if (ConsulOriginFields.findNamespaceOfNode(spec).isEmpty()) {
                                return registrations.register(caller, request, draft, condition, leaseId);
                            }
                            // As in the Consul API, the caller needs no permission on the namespace that stores the
                            // nodes.
                            return registrations.registerOnBehalf(
                                    caller,
                                    "import the Consul node "
                                            + MessageEscaper.quote(spec.key().instanceId()),
                                    need,
                                    request,
                                    new RegisterInstance(draft.build(), condition, leaseId));
                        },
                        executor);
    }

    private CompletableFuture<AuthorizedReadView> read(ApiCaller caller, RequiredPermission... needs) {
        return operations.discovery().catalog().viewToWrite(caller, ReadConsistencyParameters.LINEARIZABLE, needs);
    }

    private static RequiredPermission onNamespace(AccessVerb verb, InstanceSpec spec) {
        String namespace = ConsulOriginFields.findNamespaceOfNode(spec)
                .orElse(spec.key().service().namespace());
        return RequiredPermission.of(verb, new AccessScope(namespace, AccessRule.ALL));
    }
}
