package io.serviceregistry.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.apache.ratis.thirdparty.io.grpc.SynchronizationContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the resolver reports failures as results, because an exception would break the gRPC channel permanently. */
class MemberNameResolverTest {
    private final MemberResolverProvider names = new MemberResolverProvider(member -> Optional.of("127.0.1.8:7601"));
    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final List<StatusOr<List<EquivalentAddressGroup>>> results = new ArrayList<>();
    private final SynchronizationContext channel = new SynchronizationContext((thread, thrown) -> {
        throw new AssertionError("the channel panics", thrown);
    });
    private boolean isOutOfThreads;

    @AfterEach
    void close() {
        names.close();
    }

    @Test
    void survivesAFailureToStartALookupThread() {
        isOutOfThreads = true;
        NameResolver resolver = new MemberNameResolver(names, "n2", args());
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
