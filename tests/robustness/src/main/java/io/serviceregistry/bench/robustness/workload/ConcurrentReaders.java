package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.history.proto.Operation;
import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
import io.serviceregistry.bench.robustness.history.HistoryWriter;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.ServiceSummary;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;

/**
 * Sends many concurrent linearizable reads of the workload's services to one node, some with deadlines that outlast most pauses. When the
 * node is paused, some reads are therefore in progress and more are queued. Confined to one thread; responses arrive on others.
 */
public final class ConcurrentReaders {
    private static final int MAX_OUTSTANDING = 600; // below the node's limit of calls per connection
    private static final Duration SHORT_DEADLINE = Duration.ofMillis(500);
    private static final Duration LONG_DEADLINE = Duration.ofSeconds(7); // longer than most pauses
    private static final int PAGE = 1_000;

    private final SingleNodeClient calls;
    private final List<ContendedServiceNames> services;
    private final HistoryRecorder history;
    private final RandomGenerator random;
    private final Semaphore permits = new Semaphore(MAX_OUTSTANDING);

    public ConcurrentReaders(
            SingleNodeClient calls,
            List<ContendedServiceNames> services,
            HistoryRecorder history,
            RandomGenerator random) {
        this.calls = calls;
        this.services = services;
        this.history = history;
        this.random = random;
    }

    /** Sends one read, unless too many are in flight. */
    public void read() {
        read(random.nextInt(4) == 0 ? LONG_DEADLINE : SHORT_DEADLINE);
    }

    /** Sends many reads at once, all with the long deadline. */
    public void burst(int count) {
        for (int i = 0; i < count; i++) {
            read(LONG_DEADLINE);
        }
    }

    public boolean isIdle() {
        return permits.availablePermits() == MAX_OUTSTANDING;
    }

    private void read(Duration deadline) {
        if (calls.isInUse() && permits.tryAcquire()) {
            String service = services.get(random.nextInt(services.size())).any(history.nanos(), random);
            var unused = discover(service, ReadOptions.getDefaultInstance(), deadline)
                    .whenComplete((response, failure) -> permits.release());
        }
    }

    private CompletableFuture<DiscoverResponse> discover(String service, ReadOptions read, Duration deadline) {
        DiscoverRequest request = DiscoverRequest.newBuilder()
                .setService(service)
                .setFilter(InstanceFilter.INSTANCE_FILTER_ALL)
                .setRead(read)
                .build();
        Operation.Builder operation = Operation.newBuilder()
                .setClient(HistoryWriter.NO_CLIENT)
                .setNode(calls.node())
                .setAttempts(1)
                .setCallNanos(history.nanos())
                .setDiscover(request.toByteString());
        return calls.call(DiscoveryServiceGrpc.getDiscoverMethod(), request, deadline)
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        history.succeeded(operation, response.getHeader(), response);
                    } else {
                        history.failed("read", GrpcErrorDetailsReader.reason(failure));
                    }
                });
    }

    /** Reads every service from the node at or after the last acknowledged revision, so that the checkers also verify its local state. */
    public void readEverything() {
        if (!calls.isInUse()) {
            return;
        }
        ReadOptions latest = ReadOptions.newBuilder()
                .setConsistency(Consistency.CONSISTENCY_AT_LEAST)
                .setMinRevision(history.lastRevision())
                .build();
        String page = "";
        do {
            ListServicesRequest request = ListServicesRequest.newBuilder()
                    .setPageSize(PAGE)
                    .setPageToken(page)
                    .setRead(latest)
                    .build();
            ListServicesResponse all = calls.call(DiscoveryServiceGrpc.getListServicesMethod(), request, LONG_DEADLINE)
                    .join();
            for (ServiceSummary service : all.getServicesList()) {
                var unused =
                        discover(service.getService(), latest, LONG_DEADLINE).join();
            }
            page = all.getNextPageToken();
        } while (!page.isEmpty());
    }
}
