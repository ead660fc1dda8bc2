package io.serviceregistry.node.sync.eureka;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.view.NamespaceView;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ConditionalWrites;
import io.serviceregistry.node.protocol.eureka.EurekaContext;
import io.serviceregistry.node.protocol.eureka.EurekaInstanceStore;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstance;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstanceParser;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports the instances that a Eureka server has and the registry lacks; the server itself would replicate each only after its next
 * heartbeat. The server's list may be 30 seconds old, so the import neither replaces instances nor restores recently removed ones. Blocking
 * and single-use.
 */
final class EurekaInitialImport {
    private static final Logger LOG = LoggerFactory.getLogger(EurekaInitialImport.class);
    private static final int BATCH_SIZE = 250;

    /** Tolerance in the lease expiry test for the age of the server's list and for clock skew. */
    private static final long SLACK_MILLIS = 60_000;

    private final EurekaContext context;
    private final List<EurekaInstance> pending = new ArrayList<>();

    EurekaInitialImport(EurekaContext context) {
        this.context = context;
    }

    void importFrom(EurekaPeerClient peer) throws IOException {
        peer.fetch(this::add);
        register();
    }

    private void add(JsonNode json) {
        try {
            EurekaInstance instance = EurekaInstanceParser.parse(json);
            // A Eureka server in self-preservation also lists instances whose leases have expired.
            boolean alive = context.clock().wallMillis() - instance.renewedMillis()
                    < instance.ttl().toMillis() + SLACK_MILLIS;
            if (alive && !instance.wasSentBy(context.clusterId())) {
                pending.add(instance.asReplicated());
            }
        } catch (FieldValidationException e) {
            logSkipped(json.path("instanceId").asText(), e);
        }
        if (pending.size() == BATCH_SIZE) {
            register();
        }
    }

    private void register() {
        NamespaceView view = context.view();
        Set<EurekaListEntry.Name> recentlyChanged =
                EurekaContext.recentlyChanged(view).keySet();
        List<CompletableFuture<HttpStatus>> writes = new ArrayList<>();
        for (EurekaInstance instance : pending) {
            EurekaInstanceStore stored = context.stored(instance);
            try {
                if (view.from().view().find(stored.key()).isEmpty()
                        && !recentlyChanged.contains(EurekaListEntry.Name.of(stored.key()))) {
                    writes.add(stored.register(null, instance)
                            .exceptionallyCompose(failure -> skipIfRejected(instance, failure)));
                }
            } catch (FieldValidationException e) {
                logSkipped(instance.id(), e);
            }
        }
        pending.clear();
        EurekaContext.await(CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new)));
    }

    /** Skips an instance that the registry rejects, for example because its service is full, so that the others are still imported. */
    private static CompletableFuture<HttpStatus> skipIfRejected(EurekaInstance instance, Throwable failure) {
        if (!(ApiErrors.cause(failure) instanceof CommandRejectedException rejected)) {
            return failedFuture(failure);
        }
        if (!ConditionalWrites.isConflict(rejected)) {
            logSkipped(instance.id(), rejected);
        }
        return completedFuture(HttpStatus.OK);
    }

    private static void logSkipped(String id, RuntimeException cause) {
        LOG.warn("Failed to import instance {} from Eureka: {}", MessageEscaper.quote(id), cause.getMessage());
    }
}
