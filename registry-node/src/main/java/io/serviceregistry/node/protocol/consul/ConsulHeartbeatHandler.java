package io.serviceregistry.node.protocol.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.protocol.common.ConditionalWrites;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulCheckDefinition;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Handles updates of Consul TTL checks. An update renews the instance's lease, and changes the catalog only if the result has changed. For
 * a check that {@code TtlCheckTimers} expire, it restarts the timer instead, which always changes the catalog.
 */
record ConsulHeartbeatHandler(
        ConsulWriteRetrier retrier,
        RegistrationOperations registrations,
        ConsulNodeHandler nodes,
        DeferredCheckOutputs deferred) {
    /**
     * Minimum interval between updates that change only a check's output, like Consul's {@code check_update_interval}. Otherwise an output
     * that contains a timestamp would wake every watcher at every heartbeat.
     */
    private static final long OUTPUT_INTERVAL_MILLIS = 300_000;

    private static final String SERVICE_CHECK_PREFIX = "service:";

    CompletableFuture<Void> setStatus(ConsulRequest call, CheckStatus status) {
        return heartbeat(call, status, call.parameter("note"));
    }

    CompletableFuture<Void> update(ConsulRequest call) {
        ConsulJsonObject body = call.body();
        return heartbeat(call, ConsulCheckDefinition.status(body.text("Status")), body.output());
    }

    private CompletableFuture<Void> heartbeat(ConsulRequest call, CheckStatus status, String output) {
        return retrier.write(call, authorized -> {
            ConsulInstance listing = find(authorized, call.node().name(), call.name());
            ApiCaller caller = listing.isNodeRecord() ? ConsulNodeHandler.onBehalfOf(call) : call.caller();
            String truncated = ConsulCheckDefinition.truncate(output);
            Optional<ConsulInstanceData.CheckLabel> timed = listing.document().checks().stream()
                    .filter(label -> label.id().equals(call.name()) && label.hasTimer())
                    .filter(label -> listing.findCheck(label).isPresent())
                    .findAny();
            // Write the status before renewing, so that an expired instance that returns unhealthy never appears
            // healthy.
            CompletableFuture<?> written = timed.isPresent()
                    ? registrations.update(caller, null, listing.checkUpdate(timed.get(), status, truncated))
                    : report(call, caller, authorized, listing, status, truncated)
                            .thenCompose(reported -> ConditionalWrites.renew(registrations, caller, listing.leaseId()));
            boolean changesNode = listing.isNodeRecord()
                    && listing.checks().stream()
                            .anyMatch(check -> check.label().id().equals(call.name()) && check.status() != status);
            return changesNode ? written.thenCompose(done -> nodes.sync(listing.node())) : written;
        });
    }

    /**
     * Returns the instance that a check belongs to. An instance that the bridge copied is reported as unknown, so that its client registers
     * it with the registry.
     */
    private static ConsulInstance find(AuthorizedConsulCatalog authorized, String node, String checkId) {
        return authorized
                .findByCheck(node, checkId)
                .or(() -> checkId.startsWith(SERVICE_CHECK_PREFIX)
                        ? authorized
                                .find(node, checkId.substring(SERVICE_CHECK_PREFIX.length()))
                                .filter(listing -> !listing.isConsulRegistered())
                        : Optional.empty())
                .filter(listing -> !listing.document().copied())
                .orElseThrow(() -> ConsulApiException.unknown("check", checkId));
    }

    private CompletableFuture<?> report(
            ConsulRequest call,
            ApiCaller caller,
            AuthorizedConsulCatalog authorized,
            ConsulInstance listing,
            CheckStatus status,
            String output) {
        Optional<ConsulInstanceData.CheckLabel> label = listing.document().checks().stream()
                .filter(each -> each.id().equals(call.name()))
                .findAny();
        if (label.isPresent() && !label.get().type().equals(ConsulInstanceData.CheckLabel.TTL)) {
            throw ConsulApiException.invalid("CheckID " + MessageEscaper.quote(call.name())
                    + " does not have associated TTL: only a check that was registered with a TTL can be updated");
        }
        HealthCheck check = label.flatMap(listing::findCheck).orElse(null);
        if (check == null) {
            if (status != CheckStatus.PASSING) {
                throw ConsulApiException.invalid("The checks of " + MessageEscaper.quote(listing.id())
                        + " were defined through another API: only the status passing is supported");
            }
            return completedFuture(true);
        }
        // A check's first output is stored at once, unless it is only the note of a passing heartbeat.
        boolean passingNote = status == CheckStatus.PASSING && call.has("note");
        boolean due = (check.output().isEmpty() && !passingNote)
                || authorized.readView().state().timeMillis()
                                - listing.view().instance().modifiedAtMillis()
                        >= OUTPUT_INTERVAL_MILLIS;
        if (check.status() == status && (!due || check.output().equals(output))) {
            deferred.put(listing, call.name(), check.output(), output);
            return completedFuture(true);
        }
        return registrations.reportCheck(
                caller, null, new ReportCheck(listing.key(), listing.leaseId(), check.name(), status, output, null));
    }
}
