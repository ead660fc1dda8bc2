package io.serviceregistry.node.protocol.consul;

import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.protocol.consul.ConsulOperation.Methods;
import io.serviceregistry.node.protocol.consul.kv.ConsulKvStore;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Consul's endpoints for the KV store, transactions, sessions and events. */
interface ConsulKvApi {
    /** Returns the endpoints on the registry's own keys and sessions. */
    static ConsulKvApi of(ConsulKvStore store) {
        return new ConsulKvApi() {
            @Override
            public CompletableFuture<HttpResponse> read(ConsulRequest call) {
                return store.serve(call);
            }

            @Override
            public CompletableFuture<HttpResponse> write(ConsulRequest call) {
                return store.serve(call);
            }
        };
    }

    CompletableFuture<HttpResponse> read(ConsulRequest call);

    CompletableFuture<HttpResponse> write(ConsulRequest call);

    default Stream<ConsulOperation> operations() {
        return Stream.of(
                        Stream.of("kv/", "session/info/", "session/node/", "session/list", "event/list")
                                .map(path -> ConsulOperation.read(path, this::read)),
                        Stream.of("kv/", "txn", "session/create", "session/renew/", "session/destroy/", "event/fire/")
                                .map(path -> new ConsulOperation(Methods.PUT, path, this::write)),
                        Stream.of(new ConsulOperation(Methods.DELETE, "kv/", this::write)))
                .flatMap(operations -> operations);
    }
}
