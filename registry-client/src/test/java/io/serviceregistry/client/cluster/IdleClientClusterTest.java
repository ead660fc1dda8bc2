package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.internal.ClientEnvironment;
import io.serviceregistry.client.internal.concurrent.DaemonScheduler;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.WatchResponse;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Test;

/** Tests what a real node sends to a client that only renews and watches. */
class IdleClientClusterTest {
    private final Queue<Object> received = new ConcurrentLinkedQueue<>();

    @Test
    void renewalResponsesKeepTheWatchesAndTheMemberListCurrent(@Shared SharedThreeNodeCluster cluster) {
        try (DaemonScheduler loop = new DaemonScheduler("idle");
                RegistryClient client = recordingEnvironment(loop)
                        .provideTo(RegistryClient.builder()
                                .addresses(cluster.nodes().addresses())::build)) {
            client.keepRegistered(InstanceSpec.of(InstanceKey.of("idle", "1"))
                            .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(6))))
                    .awaitRegistered(WAIT_TIMEOUT);
            InstanceWatch watch = client.watch(WatchQuery.of("idle"));
            await().atMost(WAIT_TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(received(KeepAliveResponse.class)).anyMatch(KeepAliveResponse::hasBookmarks));

            long revision = cluster.client()
                    .register(InstanceSpec.of(InstanceKey.of("unwatched", "1")))
                    .header()
                    .revision();

            await().atMost(WAIT_TIMEOUT)
                    .untilAsserted(() -> assertThat(watch.current().revision()).isGreaterThanOrEqualTo(revision));
            assertThat(received(WatchResponse.class))
                    .noneMatch(response -> response.getBookmark().getRevision() >= revision);
            long version = await().atMost(WAIT_TIMEOUT)
                    .until(() -> received(ListMembersResponse.class), list -> !list.isEmpty())
                    .get(0)
                    .getMembersVersion();
            assertThat(received(KeepAliveResponse.class))
                    .extracting(KeepAliveResponse::getMembersVersion)
                    .contains(version);
            assertThat(version).isNotZero();
        }
    }

    private <T> List<T> received(Class<T> type) {
        return received.stream().filter(type::isInstance).map(type::cast).toList();
    }

    private ClientEnvironment recordingEnvironment(DaemonScheduler loop) {
        Executor pool = ForkJoinPool.commonPool();
        return new ClientEnvironment(
                loop,
                loop,
                loop,
                new ListenerNotifier(loop::execute, pool),
                pool,
                channel -> channel.intercept(new ResponseRecorder()),
                () -> {},
                () -> {});
    }

    private final class ResponseRecorder implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    super.start(
                            new SimpleForwardingClientCallListener<>(listener) {
                                @Override
                                public void onMessage(R message) {
                                    received.add(message);
                                    super.onMessage(message);
                                }
                            },
                            headers);
                }
            };
        }
    }
}
