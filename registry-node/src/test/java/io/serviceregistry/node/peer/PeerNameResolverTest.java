package io.serviceregistry.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import io.serviceregistry.internal.HostNameResolver;
import io.serviceregistry.node.config.value.HostPort;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests the results that the resolver passes to a gRPC channel. Any exception would disable the channel permanently. */
class PeerNameResolverTest {
    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final List<StatusOr<List<EquivalentAddressGroup>>> results = new ArrayList<>();
    private final SynchronizationContext channel = new SynchronizationContext((thread, thrown) -> {
        throw new AssertionError("the channel panics", thrown);
    });
    private boolean isOutOfThreads;

    @Test
    void threadExhaustionIsReportedAsAFailedLookup() {
        isOutOfThreads = true;
        var destination = new HostNameResolver.Destination("127.0.1.7", 7701, "peer", false);
        NameResolver resolver = HostNameResolver.of(destination, HostPort.HOSTS)
                .newNameResolver(URI.create(HostNameResolver.target(destination)), args());
        channel.execute(() -> resolver.start(new Listener()));
        assertThat(results)
                .singleElement()
                .satisfies(failed -> assertThat(failed.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
        isOutOfThreads = false;
        channel.execute(resolver::refresh);
        threads.remove().run();
        assertThat(results)
                .hasSize(2)
                .last()
                .satisfies(found -> assertThat(found.hasValue()).isTrue());
        isOutOfThreads = true;
        channel.execute(resolver::refresh);
        assertThat(results)
                .as("what was found before")
                .hasSize(3)
                .last()
                .satisfies(found -> assertThat(found.hasValue()).isTrue());
    }

    private NameResolver.Args args() {
        return NameResolver.Args.newBuilder()
                .setDefaultPort(1)
                .setProxyDetector(address -> null)
                .setSynchronizationContext(channel)
                .setServiceConfigParser(new NameResolver.ServiceConfigParser() {
                    @Override
                    public NameResolver.ConfigOrError parseServiceConfig(Map<String, ?> config) {
                        throw new AssertionError("there is none");
                    }
                })
                .setOffloadExecutor(this::startThread)
                .build();
    }

    private void startThread(Runnable task) {
        if (isOutOfThreads) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        threads.add(task);
    }

    private final class Listener extends NameResolver.Listener2 {
        @Override
        public void onResult(NameResolver.ResolutionResult result) {
            results.add(result.getAddressesOrError());
        }

        @Override
        public Status onResult2(NameResolver.ResolutionResult result) {
            onResult(result);
            return Status.OK;
        }

        @Override
        public void onError(Status error) {
            results.add(StatusOr.fromStatus(error));
        }
    }
}
