package io.serviceregistry.node.eureka;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.service.InvalidFieldException;
import io.serviceregistry.node.service.NamespaceView;
import io.serviceregistry.node.service.RejectedException;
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
final class FirstCopy {
    private static final Logger LOG = LoggerFactory.getLogger(FirstCopy.class);
    private static final int AT_A_TIME = 250;

    /** Tolerance in the lease expiry test for the age of the server's list and for clock skew. */
    private static final long SLACK_MILLIS = 60_000;

    private final LocalSide local;
    private final List<EurekaInstance> read = new ArrayList<>();

    FirstCopy(LocalSide local) {
        this.local = local;
    }

    void from(EurekaPeer peer) throws IOException {
        peer.fetch(this::take);
        register();
    }

    private void take(JsonNode json) {
        try {
            EurekaInstance instance = InstanceReader.read(json);
            // A Eureka server in self-preservation also lists instances whose leases have expired.
            boolean alive = local.clock().wallMillis() - instance.renewedMillis()
                    < instance.ttl().toMillis() + SLACK_MILLIS;
            if (alive && !instance.wasSentBy(local.clusterId())) {
                read.add(instance.replicated());
            }
        } catch (InvalidFieldException e) {
            leftOut(json.path("instanceId").asText(), e);
        }
        if (read.size() == AT_A_TIME) {
            register();
        }
    }

    private void register() {
        NamespaceView view = local.view();
        Set<Listed.Name> lately = LocalSide.former(view).keySet();
        List<CompletableFuture<HttpStatus>> writes = new ArrayList<>();
        for (EurekaInstance instance : read) {
            StoredInstance stored = local.stored(instance);
            try {
                if (view.from().view().find(stored.key()).isEmpty() && !lately.contains(Listed.Name.of(stored.key()))) {
                    writes.add(stored.register(null, instance)
                            .exceptionallyCompose(failure -> passOver(instance, failure)));
                }
            } catch (InvalidFieldException e) {
                leftOut(instance.id(), e);
            }
        }
        read.clear();
        LocalSide.result(CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new)));
    }

    /** Skips an instance that the registry rejects, for example because its service is full, so that the others are still imported. */
    private static CompletableFuture<HttpStatus> passOver(EurekaInstance instance, Throwable failure) {
        if (!(Failures.cause(failure) instanceof RejectedException rejected)) {
            return failedFuture(failure);
        }
        if (!StoredInstance.isOvertaken(rejected)) {
            leftOut(instance.id(), rejected);
        }
        return completedFuture(HttpStatus.OK);
    }

    private static void leftOut(String id, RuntimeException why) {
        LOG.warn("Failed to import instance {} from Eureka: {}", Quoted.of(id), why.getMessage());
    }
}
