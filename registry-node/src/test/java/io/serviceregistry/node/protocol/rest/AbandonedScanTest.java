package io.serviceregistry.node.protocol.rest;

import static io.serviceregistry.node.testkit.ErrorConditions.errorCode;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.search.CatalogSearchScan;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.ExplainTrafficRequest;
import io.serviceregistry.proto.v1.ReadOptions;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that work which may read the whole catalog ends when its caller leaves. */
class AbandonedScanTest {
    private final RestServerFixture rest = RestServerFixture.open();
    private final GrpcApiFixture node = rest.node;

    AbandonedScanTest() throws Exception {
        rest.register("p1");
        node.admissions.clear();
        node.barrier = new CompletableFuture<>();
    }

    @AfterEach
    void close() throws Exception {
        node.barrier.complete(node.log.views().current());
        rest.close();
    }

    @Test
    void endsWhenAnHttpClientDisconnects() throws Exception {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), rest.port());
        String request = "GET " + RestServerFixture.PAYMENTS + "/explanation HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(US_ASCII));

        assertScansEndAfter(socket);
    }

    @Test
    void endsWhenAGrpcClientCancels() throws Exception {
        var call = DiscoveryServiceGrpc.newFutureStub(node.channel("any"))
                .discover(DiscoverRequest.newBuilder().setService("payments").build());

        assertScansEndAfter(() -> call.cancel(true));
    }

    private void assertScansEndAfter(AutoCloseable leave) throws Exception {
        await().until(() -> !node.admissions.isEmpty());
        ApiCaller caller = node.admissions.element().caller();
        assertThat(explain(caller)).isCompleted();
        AuthorizedReadView from = node.useCases
                .discovery()
                .catalog()
                .view(
                        caller,
                        ReadConsistencyParameters.LOCAL,
                        RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.ANY_SERVICE))
                .join();
        CatalogSearchScan search = new CatalogSearchScan(from, 10, node.clock);
        assertThat(search.hosts("", false).examined()).isOne();

        leave.close();

        await().untilAsserted(() -> assertThatThrownBy(explain(caller)::join)
                .cause()
                .has(errorCode(ErrorCode.OVERLOADED))
                .hasMessageStartingWith("the request ended before"));
        assertThatThrownBy(() -> search.hosts("", false))
                .has(errorCode(ErrorCode.OVERLOADED))
                .hasMessageStartingWith("the request ended before");
    }

    private CompletableFuture<?> explain(ApiCaller caller) {
        return node.useCases
                .explainer()
                .explainTraffic(
                        caller,
                        ExplainTrafficRequest.newBuilder()
                                .setService("payments")
                                .setRead(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_LOCAL))
                                .build());
    }
}
