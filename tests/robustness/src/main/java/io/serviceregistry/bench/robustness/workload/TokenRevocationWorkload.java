package io.serviceregistry.bench.robustness.workload;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.bench.cluster.GeneratedToken;
import io.serviceregistry.bench.history.proto.TokenUse;
import io.serviceregistry.bench.history.proto.TokenUse.Kind;
import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.robustness.inject.SeededShuffle;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Grants and revokes one token after another. Uses each token on every node, including faulty ones, before, during and immediately after
 * its revocation. Runs on one thread; {@link #stop} is called by another.
 */
public final class TokenRevocationWorkload implements Runnable {
    private static final String SERVICE = "revoked";
    private static final Duration DEADLINE = Duration.ofSeconds(7); // longer than most pauses
    private static final Duration ATTEMPT_DEADLINE = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final List<SingleNodeClient> nodes;
    private final String operator;
    private final HistoryRecorder history;
    private final RandomGenerator random;
    private long leaseId;
    private volatile boolean stopping;

    /**
     * @param operator a token with permission to grant and revoke tokens
     */
    public TokenRevocationWorkload(
            List<SingleNodeClient> nodes, String operator, HistoryRecorder history, RandomGenerator random) {
        this.nodes = nodes;
        this.operator = operator;
        this.history = history;
        this.random = random;
    }

    @Override
    public void run() {
        retryAsOperator(node -> node.call(
                        RegistrationServiceGrpc.getRegisterMethod(), registration("renewed"), ATTEMPT_DEADLINE)
                .thenAccept(granted -> leaseId = granted.getLeaseId()));
        for (int number = 1; !stopping; number++) {
            GeneratedToken token = new GeneratedToken(SERVICE + '-' + number);
            retryAsOperator(
                    node -> node.call(AccessServiceGrpc.getSetGrantMethod(), token.grant(SERVICE), ATTEMPT_DEADLINE));
            if (stopping) {
                return; // the token may not have been granted
            }
            useEverywhere(token);
            Polling.sleep(PAUSE);
            useEverywhere(token);
            retryAsOperator(node -> recorded(
                    newUse(token, Kind.KIND_REVOCATION, node),
                    node.call(AccessServiceGrpc.getRevokeGrantMethod(), token.revocation(), ATTEMPT_DEADLINE)));
            useEverywhere(token);
            Polling.sleep(PAUSE.multipliedBy(2));
        }
    }

    public void stop() {
        stopping = true;
    }

    /** Repeats a call with the operator's token on random nodes, until it succeeds or the workload is stopped. */
    private void retryAsOperator(Function<SingleNodeClient, CompletableFuture<?>> call) {
        while (!stopping) {
            try {
                call.apply(nodes.get(random.nextInt(nodes.size())).with(operator))
                        .join();
                return;
            } catch (CompletionException e) {
                history.failed("operator", GrpcErrorDetailsReader.reason(e));
                Polling.sleep(PAUSE);
            }
        }
    }

    private void useEverywhere(GeneratedToken token) {
        var renewal = RenewRequest.newBuilder().addLeaseIds(leaseId).build();
        var read = DiscoverRequest.newBuilder().setService(SERVICE).build();
        for (SingleNodeClient connection : SeededShuffle.shuffled(nodes, random)) {
            SingleNodeClient node = connection.with(token.text());
            use(token, Kind.KIND_RENEWAL, node, RegistrationServiceGrpc.getRenewMethod(), renewal);
            use(token, Kind.KIND_READ, node, DiscoveryServiceGrpc.getDiscoverMethod(), read);
            use(token, Kind.KIND_WRITE, node, RegistrationServiceGrpc.getRegisterMethod(), registration(node.node()));
            watch(token, node);
        }
    }

    private <Q> void use(
            GeneratedToken token, Kind kind, SingleNodeClient node, MethodDescriptor<Q, ?> method, Q request) {
        var unused = recorded(newUse(token, kind, node), node.call(method, request, DEADLINE));
    }

    private CompletableFuture<?> recorded(TokenUse.Builder use, CompletableFuture<?> call) {
        return call.whenComplete((answer, failure) -> history.tokenUsed(use, failure));
    }

    /** Opens a watch with the token. It has a deadline, so that it is recorded even if the node never closes it. */
    private void watch(GeneratedToken token, SingleNodeClient node) {
        TokenUse.Builder use = newUse(token, Kind.KIND_WATCH, node);
        ClientCalls.asyncServerStreamingCall(
                node.newCall(DiscoveryServiceGrpc.getWatchMethod(), CallOptions.DEFAULT.withDeadlineAfter(DEADLINE)),
                WatchRequest.newBuilder().addServices(SERVICE).build(),
                new StreamObserver<WatchResponse>() {
                    @Override
                    public void onNext(WatchResponse response) {
                        if (use.getKind() == Kind.KIND_WATCH) {
                            history.tokenUsed(use, null);
                            use.setKind(Kind.KIND_WATCHING).setCallNanos(history.nanos());
                        }
                    }

                    @Override
                    public void onError(Throwable failure) {
                        history.tokenUsed(use, failure);
                    }

                    @Override
                    public void onCompleted() {
                        history.tokenUsed(use, null);
                    }
                });
    }

    private TokenUse.Builder newUse(GeneratedToken token, Kind kind, SingleNodeClient node) {
        return TokenUse.newBuilder()
                .setWho(token.principal())
                .setKind(kind)
                .setNode(node.node())
                .setCallNanos(history.nanos());
    }

    private static RegisterRequest registration(String id) {
        var instance = BenchmarkInstanceData.of(new InstanceNameGenerator.Name(SERVICE, id, 0));
        instance.getLeaseBuilder().setTtlMillis(Duration.ofDays(1).toMillis());
        return RegisterRequest.newBuilder().setInstance(instance).build();
    }
}
