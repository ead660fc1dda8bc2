package io.serviceregistry.node.consul;

import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.consul.Operation.Way;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Consul's KV store with its transactions, sessions and events. The registry stores none of them. */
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
