package io.serviceregistry.node.protocol.consul;

import io.serviceregistry.node.api.operation.OverrideOperations;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.protocol.common.ConditionalWrites;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.model.CheckRestarts;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulCheckDefinition;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulRegistration;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Implements Consul's maintenance mode by setting the instance's own status to {@code OUT_OF_SERVICE}. A status override would require the
 * operate permission, and would survive the deregistration that ends maintenance in Consul. Node maintenance is stored in the Consul node if
 * the caller has the permission for it, and is applied to each of its instances.
 */
record ConsulMaintenanceHandler(
        ConsulWriteRetrier retrier,
        RegistrationOperations registrations,
        OverrideOperations overrides,
        ConsulNodeHandler nodes) {
    CompletableFuture<Void> setForService(ConsulRequest call) {
        String reason = reason(call);
        return retrier.write(call, authorized -> {
            ConsulInstance listing = ConsulRegistrationHandler.requireService(
                    authorized, call.node().name(), call.name());
            CompletableFuture<?> set = set(
                    call.caller(),
                    listing,
                    new ConsulInstanceData.Maintenance(
                            reason, listing.maintenance().ofNode()));
            StatusOverride override = listing.view().override();
            // A status override on the instance also appears as maintenance, so disabling maintenance clears it if the
            // caller has the permission.
            if (!reason.isEmpty()
                    || override == null
                    || override.scope().isWide()
                    || !authorized.may(AccessVerb.OPERATE, listing)) {
                return set;
            }
            return set.thenCompose(done -> overrides.clearStatus(call.caller(), null, override.scope()));
        });
    }

    CompletableFuture<Void> setForNode(ConsulRequest call) {
        String reason = reason(call);
        String name = call.node().name();
        return retrier.write(call, authorized -> {
            // Any service can inherit the node's maintenance mode, so the permission for the node ends it for all of
            // them.
            boolean endsForAll = reason.isEmpty() && authorized.mayWriteNode(name);
            List<ConsulInstance> listings = endsForAll
                    ? authorized
                            .catalog()
                            .ofNode(name)
                            .filter(each -> each.followsNode()
                                    && !each.maintenance().ofNode().isEmpty())
                            .toList()
                    : authorized.requireWritableNode(call, name).toList();
            Supplier<CompletableFuture<?>> setServices = () -> ConsulWriteRetrier.sequentially(
                    listings.stream(), each -> setOfNodeOrRetry(call, authorized, each, reason));
            ConsulRegistration node = ConsulNodeHandler.current(authorized, call.node());
            boolean wasStored = !node.maintenance().equals(ConsulInstanceData.Maintenance.NONE);
            if (!authorized.mayWriteNode(name) && !wasStored && (!listings.isEmpty() || reason.isEmpty())) {
                return setServices.get();
            }
            Supplier<CompletableFuture<?>> setNode = () -> nodes.put(
                    call, authorized, node.with(new ConsulInstanceData.Maintenance(reason, "")), CheckRestarts.NONE);
            // In this order, the services are OUT_OF_SERVICE for as long as the node is in maintenance, and never DOWN.
            return reason.isEmpty() || wasStored
                    ? setNode.get().thenCompose(done -> setServices.get())
                    : setServices.get().thenCompose(done -> setNode.get());
        });
    }

    /** Retries only this service after a conflict. If all were retried, a node with many changing checks could conflict every time. */
    private CompletableFuture<Void> setOfNodeOrRetry(
            ConsulRequest call, AuthorizedConsulCatalog authorized, ConsulInstance listing, String reason) {
        return setOfNode(call, authorized, listing, reason)
                .exceptionallyCompose(failure -> ConditionalWrites.isConflict(failure)
                        ? retrier.write(
                                call,
                                current -> ConsulWriteRetrier.sequentially(
                                        current.catalog()
                                                .ofNode(call.node().name())
                                                .filter(each -> each.key().equals(listing.key())),
                                        each -> setOfNode(call, current, each, reason)))
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Void> setOfNode(
            ConsulRequest call, AuthorizedConsulCatalog authorized, ConsulInstance listing, String reason) {
        ApiCaller caller =
                authorized.may(AccessVerb.REGISTER, listing) ? call.caller() : ConsulNodeHandler.onBehalfOf(call);
        return set(
                        caller,
                        listing,
                        new ConsulInstanceData.Maintenance(listing.maintenance().ofService(), reason))
                .thenRun(() -> {});
    }

    private CompletableFuture<?> set(
            ApiCaller caller, ConsulInstance listing, ConsulInstanceData.Maintenance maintenance) {
        listing.requireNotCopied();
        return registrations.update(
                caller,
                null,
                new UpdateInstance(
                        listing.key(),
                        listing.leaseId(),
                        listing.view().instance().modifiedRevision(),
                        maintenance.equals(listing.maintenance())
                                ? listing.spec().status()
                                : maintenance.status(),
                        null,
                        null,
                        UpdateInstance.KEEP_WEIGHT,
                        listing.isConsulRegistered()
                                ? listing.document().with(maintenance).toOrigin()
                                : null));
    }

    /** Returns the requested maintenance reason, or an empty string if the request disables maintenance. */
    private static String reason(ConsulRequest call) {
        if (call.parameter("enable").isEmpty()) {
            throw ConsulApiException.invalid("Missing value for enable (expected: ?enable=true or ?enable=false)");
        }
        String given = ConsulCheckDefinition.truncate(call.parameter("reason"));
        if (!call.flag("enable")) {
            return "";
        }
        return given.isEmpty() ? "Maintenance mode is enabled, but no reason was provided." : given;
    }
}
