package io.serviceregistry.node.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.core.command.Rejection;
import io.serviceregistry.node.core.command.ReportCheck;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.service.Registrations;
import io.serviceregistry.node.service.RejectedException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Handles updates of Consul TTL checks. An update renews the instance's lease, and changes the catalog only if the result has changed. For
 * a check that {@link TtlTimers} expire, it restarts the timer instead, which always changes the catalog.
 */
record Heartbeats(Attempts attempts, Registrations registrations) {
    /**
     * Minimum interval between updates that change only a check's output, like Consul's {@code check_update_interval}. Otherwise an output
     * that contains a timestamp would wake every watcher at every heartbeat.
     */
    private static final long OUTPUT_EVERY_MILLIS = 300_000;

    private static final String OF_SERVICE = "service:";

    CompletableFuture<Void> say(Call call, CheckStatus status) {
        return beat(call, status, call.parameter("note"));
    }

    CompletableFuture<Void> update(Call call) {
        Fields body = call.body();
        return beat(call, Definition.status(body.text("Status")), body.text("Output"));
    }

    private CompletableFuture<Void> beat(Call call, CheckStatus status, String output) {
        return attempts.write(call, seen -> {
            Listing listing = find(seen, call.node().name(), call.name());
            Optional<Document.Label> timed = listing.document().checks().stream()
                    .filter(label -> label.id().equals(call.name()) && label.hasTimer())
                    .filter(label -> listing.findCheck(label).isPresent())
                    .findAny();
            if (timed.isPresent()) {
                return registrations.update(
                        call.caller(), null, listing.reported(timed.get(), status, Definition.shortened(output)));
            }
            // Write the status before renewing, so that an expired instance that returns unhealthy never appears
            // healthy.
            return report(call, seen, listing, status, Definition.shortened(output))
                    .thenCompose(reported -> renew(call, listing));
        });
    }

    /**
     * Returns the instance that a check belongs to. An instance that the bridge copied is reported as unknown, so that its client registers
     * it with the registry.
     */
    private static Listing find(Seen seen, String node, String checkId) {
        return seen.findByCheck(node, checkId)
                .or(() -> checkId.startsWith(OF_SERVICE)
                        ? seen.find(node, checkId.substring(OF_SERVICE.length()))
                                .filter(listing -> !listing.isOfThisDoor())
                        : Optional.empty())
                .filter(listing -> !listing.document().copied())
                .orElseThrow(() -> Refusal.unknown("check", checkId));
    }

    private CompletableFuture<?> report(Call call, Seen seen, Listing listing, CheckStatus status, String output) {
        Optional<Document.Label> label = listing.document().checks().stream()
                .filter(each -> each.id().equals(call.name()))
                .findAny();
        if (label.isPresent() && !label.get().type().equals(Document.Label.TTL)) {
            throw Refusal.invalid("CheckID " + Quoted.of(call.name()) + " does not have associated TTL");
        }
        Check check = label.flatMap(listing::findCheck).orElse(null);
        if (check == null) {
            if (status != CheckStatus.PASSING) {
                throw Refusal.invalid("The checks of " + Quoted.of(listing.id())
                        + " were defined through another API: only the status passing is supported");
            }
            return completedFuture(true);
        }
        boolean due =
                seen.from().state().timeMillis() - listing.view().instance().modifiedAtMillis() >= OUTPUT_EVERY_MILLIS;
        if (check.status() == status && (!due || check.output().equals(output))) {
            return completedFuture(true);
        }
        return registrations.reportCheck(
                call.caller(),
                null,
                new ReportCheck(listing.key(), listing.leaseId(), check.name(), status, output, null));
    }

    private CompletableFuture<Void> renew(Call call, Listing listing) {
        return registrations
                .renew(call.caller(), new long[] {listing.leaseId()})
                .thenAccept(renewed -> {
                    if (!renewed.exceptions().unknown().isEmpty()
                            || !renewed.exceptions().replaced().isEmpty()) {
                        throw new RejectedException(
                                renewed.position(), Rejection.LEASE_UNKNOWN, 0); // the retry determines the cause
                    }
                });
    }
}
