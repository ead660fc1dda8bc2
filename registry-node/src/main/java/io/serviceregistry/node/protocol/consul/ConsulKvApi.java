package io.serviceregistry.node.protocol.consul;

import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.protocol.consul.ConsulOperation.Methods;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Consul's endpoints for the KV store, transactions, sessions and events. The registry itself stores none of this data. */
interface ConsulKvApi {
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
