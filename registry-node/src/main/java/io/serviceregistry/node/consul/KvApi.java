package io.serviceregistry.node.consul;

import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.consul.Operation.Way;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Consul's endpoints for the KV store, transactions, sessions and events. The registry itself stores none of this data. */
interface KvApi {
    CompletableFuture<HttpResponse> read(Call call);

    CompletableFuture<HttpResponse> write(Call call);

    default Stream<Operation> operations() {
        return Stream.of(
                        Stream.of("kv/", "session/info/", "session/node/", "session/list", "event/list")
                                .map(path -> Operation.read(path, this::read)),
                        Stream.of("kv/", "txn", "session/create", "session/renew/", "session/destroy/", "event/fire/")
                                .map(path -> new Operation(Way.PUT, path, this::write)),
                        Stream.of(new Operation(Way.DELETE, "kv/", this::write)))
                .flatMap(operations -> operations);
    }
}
