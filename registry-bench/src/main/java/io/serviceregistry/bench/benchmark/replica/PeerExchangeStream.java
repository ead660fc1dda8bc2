package io.serviceregistry.bench.benchmark.replica;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.proto.peer.v1.ExchangeError;
import io.serviceregistry.proto.peer.v1.ExchangeRequest;
import io.serviceregistry.proto.peer.v1.ExchangeResponse;
import io.serviceregistry.proto.peer.v1.PeerServiceGrpc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The {@code Exchange} stream to one voter. If it breaks, the next request opens a new one. Used only on its channel's event loop. */
final class PeerExchangeStream implements StreamObserver<ExchangeResponse> {
    private final Channel channel;
    private final Map<Long, CompletableFuture<ExchangeResponse>> pending = new HashMap<>();
    private @Nullable StreamObserver<ExchangeRequest> requests;
    private long lastId;

    PeerExchangeStream(Channel channel) {
        this.channel = channel;
    }

    /** Sends a request. The future never fails: a broken stream gives a response with an error. */
    CompletableFuture<ExchangeResponse> send(ExchangeRequest.Builder request) {
        if (requests == null) {
            requests = PeerServiceGrpc.newStub(channel).exchange(this);
        }
        CompletableFuture<ExchangeResponse> response = new CompletableFuture<>();
        pending.put(++lastId, response);
        requests.onNext(request.setId(lastId).build());
        return response;
    }

    @Override
    public void onNext(ExchangeResponse response) {
        Objects.requireNonNull(pending.remove(response.getId())).complete(response);
    }

    @Override
    public void onError(Throwable failure) {
        ExchangeResponse error = ExchangeResponse.newBuilder()
                .setError(ExchangeError.newBuilder().setDescription(failure.toString()))
                .build();
        List<CompletableFuture<ExchangeResponse>> failed = List.copyOf(pending.values());
        pending.clear();
        requests = null;
        failed.forEach(response -> response.complete(error));
    }

    @Override
    public void onCompleted() {
        onError(new IllegalStateException("the voter has ended the stream"));
    }
}
