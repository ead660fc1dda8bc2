package io.serviceregistry.node.protocol.xds;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.testkit.RequestScope;
import io.serviceregistry.node.testkit.RequestScope.Response;
import io.serviceregistry.node.testkit.RequiredPermission;
import io.serviceregistry.node.testkit.RequiredPermission.Verdict;
import io.serviceregistry.node.testkit.TeamData;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests each type of resource with a token for one service. A new type is tested without a change here. */
class XdsAuthorizationTest {
    private static GrpcApiFixture fixture;
    private static TeamData data;

    @BeforeAll
    static void open() throws Exception {
        fixture = GrpcApiFixture.open();
        data = new TeamData(fixture, team -> {});
    }

    @AfterAll
    static void close() throws Exception {
        fixture.close();
    }

    @ParameterizedTest
    @EnumSource
    void sendsOnlyTheResourcesOfTheTokensService(XdsResourceType type) throws Exception {
        for (String option : List.of("", "~cluster=west", "~failover")) {
            RequestScope.NAMED.verify(
                    RequiredPermission.DISCOVER,
                    "$service~ns=$ns" + option,
                    data,
                    (token, name) -> subscribe(token, type, name));
        }
    }

    @ParameterizedTest
    @CsvSource({"CLUSTER, *", "ROUTES, ~services"})
    void aWildcardListsOnlyTheTokensService(XdsResourceType type, String wildcard) throws Exception {
        RequestScope.LIST.verify(
                RequiredPermission.DISCOVER, wildcard, data, (token, name) -> subscribe(token, type, name));
    }

    /** Returns the resources of the first response. xDS denies a name by omitting its resource, and reporting an error for it. */
    private static Response subscribe(String token, XdsResourceType type, String name) throws Exception {
        CompletableFuture<ByteString> first = new CompletableFuture<>();
        ClientCall<ByteString, ByteString> call =
                fixture.channel(token).newCall(TestXdsClient.METHOD, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(ByteString response) {
                        first.complete(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        first.completeExceptionally(status.asException());
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(XdsMessageWriter.message()
                .add(XdsField.REQUEST_TYPE, type.url())
                .add(XdsField.REQUEST_NAMES, name)
                .toByteString());
        ByteString response = first.get(1, TimeUnit.MINUTES);
        call.cancel("enough", null);
        fixture.awaitNoWatches();
        UnknownFieldSet fields = UnknownFieldSet.parseFrom(response);
        boolean sent = fields.hasField(XdsField.RESPONSE_RESOURCES.number());
        return new Response(sent ? Verdict.ALLOWED : Verdict.DENIED, sent, response.toStringUtf8());
    }
}
