package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.xds.TestXdsClient;
import io.serviceregistry.node.protocol.xds.XdsServer;
import io.serviceregistry.node.testkit.RequiredPermission;
import io.serviceregistry.node.testkit.RequiredPermission.Verdict;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lists every gRPC method with its required permission and its admission control action. A method that is missing from the table fails the
 * build.
 */
class GrpcAuthorizationTest {
    private static final List<Row> TABLE = List.of(
            new Row("Register", RequiredPermission.REGISTER, ApiRequestKind.REGISTER),
            new Row("ImportInstance", RequiredPermission.REGISTER, ApiRequestKind.RENEW),
            new Row("Update", RequiredPermission.REGISTER, ApiRequestKind.REGISTER),
            new Row("ReportCheck", RequiredPermission.REGISTER, ApiRequestKind.REGISTER),
            new Row("Deregister", RequiredPermission.REGISTER, ApiRequestKind.REGISTER),
            new Row("Renew", RequiredPermission.RENEW, ApiRequestKind.RENEW),
            new Row("KeepAlive", RequiredPermission.RENEW, ApiRequestKind.RENEW),
            new Row("Discover", RequiredPermission.DISCOVER, ApiRequestKind.READ),
            new Row("GetInstance", RequiredPermission.DISCOVER, ApiRequestKind.READ),
            new Row("ListServices", RequiredPermission.DISCOVER, ApiRequestKind.READ),
            new Row("ListNamespaces", RequiredPermission.DISCOVER, ApiRequestKind.READ),
            new Row("ListChanges", RequiredPermission.DISCOVER, ApiRequestKind.READ),
            new Row("Watch", RequiredPermission.DISCOVER, ApiRequestKind.WATCH),
            new Row("StreamAggregatedResources", RequiredPermission.DISCOVER, ApiRequestKind.WATCH),
            new Row("Status", RequiredPermission.ANY_GRANT, ApiRequestKind.LOOK),
            new Row("ListMembers", RequiredPermission.ANY_GRANT, ApiRequestKind.LOOK),
            new Row("ListClusterEvents", RequiredPermission.ANY_GRANT, ApiRequestKind.LOOK),
            new Row("TransferLeadership", RequiredPermission.OPERATE, ApiRequestKind.MANAGE),
            new Row("AddMember", RequiredPermission.OPERATE, ApiRequestKind.MANAGE),
            new Row("RemoveMember", RequiredPermission.OPERATE, ApiRequestKind.MANAGE),
            new Row("ReplaceMember", RequiredPermission.OPERATE, ApiRequestKind.MANAGE),
            new Row("FinalizeUpgrade", RequiredPermission.OPERATE, ApiRequestKind.MANAGE),
            new Row("SetOverride", RequiredPermission.OPERATE, ApiRequestKind.OVERRULE),
            new Row("ClearOverride", RequiredPermission.OPERATE, ApiRequestKind.OVERRULE),
            new Row("SearchHistory", RequiredPermission.HISTORY, ApiRequestKind.READ),
            new Row("ListLosses", RequiredPermission.INCIDENTS, ApiRequestKind.READ),
            new Row("ListHolds", RequiredPermission.INCIDENTS, ApiRequestKind.READ),
            new Row("ExtendHold", RequiredPermission.OPERATE, ApiRequestKind.OVERRULE),
            new Row("ReleaseHold", RequiredPermission.OPERATE, ApiRequestKind.OVERRULE),
            new Row("ListOverrides", RequiredPermission.OPERATE, ApiRequestKind.READ),
            new Row("SetWeightOverride", RequiredPermission.OPERATE, ApiRequestKind.OVERRULE),
            new Row("ClearWeightOverride", RequiredPermission.OPERATE, ApiRequestKind.OVERRULE),
            new Row("ListWeightOverrides", RequiredPermission.OPERATE, ApiRequestKind.READ),
            new Row("ListConsumers", RequiredPermission.HISTORY, ApiRequestKind.LOOK),
            new Row("GetDiagnostics", RequiredPermission.OPERATE, ApiRequestKind.LOOK),
            new Row("ListHistory", RequiredPermission.HISTORY, ApiRequestKind.READ),
            new Row("Backup", RequiredPermission.ADMIN, ApiRequestKind.BACK_UP),
            new Row("OpenSession", RequiredPermission.LOCK, ApiRequestKind.LOCK),
            new Row("CloseSession", RequiredPermission.LOCK, ApiRequestKind.LOCK),
            new Row("AcquireLock", RequiredPermission.LOCK, ApiRequestKind.LOCK),
            new Row("ResumeLocks", RequiredPermission.ADMIN, ApiRequestKind.OVERRULE),
            new Row("ReleaseLock", RequiredPermission.LOCK, ApiRequestKind.LOCK),
            new Row("ListSessions", RequiredPermission.LOCK, ApiRequestKind.READ),
            new Row("GetLock", RequiredPermission.LOCK, ApiRequestKind.READ),
            new Row("WatchLock", RequiredPermission.LOCK, ApiRequestKind.READ),
            new Row("ListLocks", RequiredPermission.LOCK, ApiRequestKind.READ),
            new Row("GetKey", RequiredPermission.KV_READ, ApiRequestKind.READ),
            new Row("ListKeys", RequiredPermission.KV_READ, ApiRequestKind.READ),
            new Row("DescribeKeyStore", RequiredPermission.KV_READ, ApiRequestKind.READ),
            new Row("WatchKeys", RequiredPermission.KV_READ, ApiRequestKind.READ),
            new Row("PutKey", RequiredPermission.KV_WRITE, ApiRequestKind.WRITE_KEYS),
            new Row("DeleteKey", RequiredPermission.KV_WRITE, ApiRequestKind.WRITE_KEYS),
            new Row("Transact", RequiredPermission.KV_WRITE, ApiRequestKind.WRITE_KEYS),
            new Row("DiscoverInCluster", RequiredPermission.DISCOVER, ApiRequestKind.READ),
            new Row("ListServicesInCluster", RequiredPermission.DISCOVER, ApiRequestKind.READ),
            new Row("WatchInCluster", RequiredPermission.DISCOVER, ApiRequestKind.WATCH),
            new Row("DiscoverWithFailover", RequiredPermission.DISCOVER, ApiRequestKind.READ),
            new Row("WatchWithFailover", RequiredPermission.DISCOVER, ApiRequestKind.WATCH),
            new Row("ListRemotes", RequiredPermission.DISCOVER, ApiRequestKind.READ),
            new Row("SetRemote", RequiredPermission.ADMIN, ApiRequestKind.CHANGE_REMOTES),
            new Row("RemoveRemote", RequiredPermission.ADMIN, ApiRequestKind.CHANGE_REMOTES),
            new Row("WhoAmI", RequiredPermission.NOTHING, ApiRequestKind.LOOK),
            new Row("SetGrant", RequiredPermission.ADMIN, ApiRequestKind.GRANT),
            new Row("RevokeGrant", RequiredPermission.ADMIN, ApiRequestKind.GRANT),
            new Row("SetAccessMode", RequiredPermission.ADMIN, ApiRequestKind.GRANT),
            new Row("ListGrants", RequiredPermission.ADMIN, ApiRequestKind.READ),
            new Row("ListMissingRights", RequiredPermission.ADMIN, ApiRequestKind.READ));

    private static GrpcApiFixture fixture;

    record Row(String method, RequiredPermission right, ApiRequestKind action) {}

    @BeforeAll
    static void open() throws Exception {
        fixture = GrpcApiFixture.open();
        fixture.applyAsOperator(new SetClosed(true));
        RequiredPermission.grants().forEach(fixture::applyAsOperator);
    }

    @AfterAll
    static void close() throws Exception {
        fixture.close();
    }

    static List<Row> table() {
        return TABLE;
    }

    @Test
    void everyMethodIsInTheTable() {
        assertThat(methods().map(MethodDescriptor::getBareMethodName))
                .containsExactlyInAnyOrderElementsOf(
                        TABLE.stream().map(Row::method).toList());
    }

    @ParameterizedTest
    @MethodSource("table")
    void allowsOnlyCallersWithTheRequiredPermission(Row row) throws Exception {
        var method = methods()
                .filter(each -> row.method().equals(each.getBareMethodName()))
                .findAny()
                .orElseThrow();
        for (Map.Entry<String, Verdict> caller : row.right().verdicts().entrySet()) {
            int before = effects();
            fixture.admissions.clear();

            assertThat(call(method, caller.getKey())).as(caller.getKey()).isEqualTo(caller.getValue());

            assertThat(fixture.admissions.element().action()).isEqualTo(row.action());
            assertThat(fixture.admissions.element().caller().address()).isEqualTo("127.0.0.1");
            if (caller.getValue() != Verdict.ALLOWED) {
                assertThat(effects()).isEqualTo(before);
            }
        }
    }

    private static int effects() {
        return fixture.log.submitted().size()
                + fixture.control.added.size()
                + fixture.control.removed.size()
                + fixture.control.replaced.size()
                + fixture.control.transfers.size();
    }

    private static Stream<MethodDescriptor<?, ?>> methods() {
        return fixture.allServices.stream()
                .flatMap(service -> service.bindService().getServiceDescriptor().getMethods().stream());
    }

    /** Calls the method, and derives the authorization result from its first response or its final status. */
    private static <Q, A> Verdict call(MethodDescriptor<Q, A> method, String token) throws Exception {
        CompletableFuture<String> reason = new CompletableFuture<>();
        ClientCall<Q, A> call = fixture.channel(token).newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(A answer) {
                        reason.complete(
                                answer instanceof KeepAliveResponse renewed && !renewed.hasHeader()
                                        ? ApiErrors.name(renewed.getError())
                                        : "OK");
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        reason.complete(status.getCode().name());
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(validRequest(method));
        call.halfClose();
        String outcome = reason.get(1, TimeUnit.MINUTES);
        call.cancel("enough", null);
        return switch (outcome) {
            case "UNAUTHENTICATED" -> Verdict.UNAUTHENTICATED;
            case "PERMISSION_DENIED" -> Verdict.DENIED;
            case "OK", "NOT_FOUND", "FAILED_PRECONDITION" -> Verdict.ALLOWED;
            default -> throw new AssertionError(outcome);
        };
    }

    private static <Q> Q validRequest(MethodDescriptor<Q, ?> method) throws Exception {
        if (method.getFullMethodName().equals(XdsServer.METHOD)) {
            return method.parseRequest(TestXdsClient.wildcardRequest().newInput());
        }
        Message.Builder request = ((Message) method.parseRequest(InputStream.nullInputStream())).toBuilder();
        String name = request.getDescriptorForType().getName();
        String text = name.equals("RenewRequest") || name.equals("KeepAliveRequest")
                ? "lease_ids: 1"
                : Objects.requireNonNull(InvalidRequestCases.VALID.get(name), name);
        // a distinct id avoids deduplication
        TextFormat.merge(text.replace("client_id: 'c'", "client_id: '" + name + "'"), request);
        if (method.getFullMethodName().endsWith("InCluster")) {
            TextFormat.merge("cluster: 'west'", request);
        }
        return method.parseRequest(request.build().toByteString().newInput());
    }
}
