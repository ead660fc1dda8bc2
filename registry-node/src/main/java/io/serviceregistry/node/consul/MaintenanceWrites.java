package io.serviceregistry.node.consul;

import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.model.StatusOverride;
import io.serviceregistry.node.service.Administration;
import io.serviceregistry.node.service.InstanceUpdate;
import io.serviceregistry.node.service.Registrations;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Implements Consul's maintenance mode by setting the instance's own status to {@code OUT_OF_SERVICE}. A status override would require the
 * operate permission, and would survive the deregistration that ends maintenance in Consul. Node maintenance is applied to each instance of
 * the Consul node.
 */
record MaintenanceWrites(Attempts attempts, Registrations registrations, Administration administration) {
    CompletableFuture<Void> ofService(Call call) {
        String reason = reason(call);
        return attempts.write(call, seen -> {
            Listing listing = ServiceWrites.service(seen, call.node().name(), call.name());
            CompletableFuture<?> set = set(
                    call,
                    listing,
                    new Document.Maintenance(reason, listing.maintenance().ofNode()));
            StatusOverride override = listing.view().override();
            // A status override on the instance also appears as maintenance, so disabling maintenance clears it if the
            // caller has the permission.
            if (!reason.isEmpty()
                    || override == null
                    || override.scope().isWide()
                    || !seen.may(Verb.OPERATE, listing)) {
                return set;
            }
            return set.thenCompose(done -> administration.clearOverride(call.caller(), null, override.scope()));
        });
    }

    CompletableFuture<Void> ofNode(Call call) {
        String reason = reason(call);
        return attempts.write(call, seen -> {
            List<Listing> listings = seen.wholeNode(call, call.node().name()).toList();
            if (listings.isEmpty() && !reason.isEmpty()) {
                throw Refusal.invalid("The node " + Quoted.of(call.node().name())
                        + " has no services; maintenance of an empty node is not supported");
            }
            return Attempts.each(
                    listings.stream(),
                    each -> set(
                            call,
                            each,
                            new Document.Maintenance(each.maintenance().ofService(), reason)));
        });
    }

    private CompletableFuture<?> set(Call call, Listing listing, Document.Maintenance maintenance) {
        listing.requireOriginal();
        return registrations.update(
                call.caller(),
                null,
                new InstanceUpdate(
                        listing.key(),
                        listing.leaseId(),
                        listing.view().instance().modifiedRevision(),
                        maintenance.equals(listing.maintenance())
                                ? listing.spec().status()
                                : maintenance.status(),
                        null,
                        null,
                        null,
                        listing.isOfThisDoor()
                                ? listing.document().with(maintenance).toOrigin()
                                : null));
    }

    /** Returns the requested maintenance reason, or an empty string if the request disables maintenance. */
    private static String reason(Call call) {
        if (call.parameter("enable").isEmpty()) {
            throw Refusal.invalid("Missing value for enable");
        }
        String given = Definition.shortened(call.parameter("reason"));
        if (!call.flag("enable")) {
            return "";
        }
        return given.isEmpty() ? "Maintenance mode is enabled, but no reason was provided." : given;
    }
}
