package io.serviceregistry.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.service.Action;
import io.serviceregistry.node.testkit.Right;
import io.serviceregistry.node.testkit.Right.Verdict;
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
class GateTest {
    private static final List<Row> TABLE = List.of(
            new Row("Register", Right.REGISTER, Action.REGISTER),
            new Row("Update", Right.REGISTER, Action.REGISTER),
            new Row("ReportCheck", Right.REGISTER, Action.REGISTER),
            new Row("Deregister", Right.REGISTER, Action.REGISTER),
            new Row("Renew", Right.REGISTER, Action.RENEW),
            new Row("KeepAlive", Right.REGISTER, Action.RENEW),
            new Row("Discover", Right.DISCOVER, Action.READ),
            new Row("GetInstance", Right.DISCOVER, Action.READ),
            new Row("ListServices", Right.DISCOVER, Action.READ),
            new Row("ListNamespaces", Right.DISCOVER, Action.READ),
            new Row("ListChanges", Right.DISCOVER, Action.READ),
            new Row("Watch", Right.DISCOVER, Action.WATCH),
            new Row("Status", Right.ANY_GRANT, Action.LOOK),
            new Row("ListMembers", Right.ANY_GRANT, Action.LOOK),
            new Row("ListClusterEvents", Right.ANY_GRANT, Action.LOOK),
            new Row("TransferLeadership", Right.OPERATE, Action.MANAGE),
            new Row("AddMember", Right.OPERATE, Action.MANAGE),
            new Row("RemoveMember", Right.OPERATE, Action.MANAGE),
            new Row("ReplaceMember", Right.OPERATE, Action.MANAGE),
            new Row("SetOverride", Right.OPERATE, Action.OVERRULE),
            new Row("ClearOverride", Right.OPERATE, Action.OVERRULE),
            new Row("ReleaseHold", Right.OPERATE, Action.OVERRULE),
            new Row("ListOverrides", Right.OPERATE, Action.READ),
            new Row("ListHistory", Right.OPERATE, Action.READ),
            new Row("Backup", Right.ADMIN, Action.BACK_UP),
            new Row("WhoAmI", Right.NOTHING, Action.LOOK),
            new Row("SetGrant", Right.ADMIN, Action.GRANT),
            new Row("RevokeGrant", Right.ADMIN, Action.GRANT),
            new Row("SetAccessMode", Right.ADMIN, Action.GRANT),
            new Row("ListGrants", Right.ADMIN, Action.READ),
            new Row("ListMissingRights", Right.ADMIN, Action.READ));

    private static TestedDoor door;

    record Row(String method, Right right, Action action) {}

    @BeforeAll
    static void open() throws Exception {
        door = TestedDoor.open();
        door.operate(new SetClosed(true));
        Right.grants().forEach(door::operate);
    }

    @AfterAll
    static void close() throws Exception {
        door.close();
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
    void itIsDoneForWhoHasItsRightAndForNobodyElse(Row row) throws Exception {
        var method = methods()
                .filter(each -> row.method().equals(each.getBareMethodName()))
                .findAny()
                .orElseThrow();
        for (Map.Entry<String, Verdict> caller : row.right().verdicts().entrySet()) {
            int before = effects();
            door.asked.clear();

            assertThat(call(method, caller.getKey())).as(caller.getKey()).isEqualTo(caller.getValue());

            assertThat(door.asked.element().action()).isEqualTo(row.action());
            assertThat(door.asked.element().caller().address()).isEqualTo("127.0.0.1");
            if (caller.getValue() != Verdict.LET_IN) {
                assertThat(effects()).isEqualTo(before);
            }
        }
    }

    private static int effects() {
        return door.log.submitted().size()
                + door.control.added.size()
                + door.control.removed.size()
                + door.control.replaced.size()
                + door.control.transfers.size();
    }

    private static Stream<MethodDescriptor<?, ?>> methods() {
        return door.services.stream()
                .flatMap(service -> service.bindService().getServiceDescriptor().getMethods().stream());
    }

    /** Calls the method, and derives the authorization result from its first response or its final status. */
    private static <Q, A> Verdict call(MethodDescriptor<Q, A> method, String token) throws Exception {
        CompletableFuture<String> reason = new CompletableFuture<>();
        ClientCall<Q, A> call = door.channel(token).newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(A answer) {
                        reason.complete(
                                answer instanceof KeepAliveResponse renewed && !renewed.hasHeader()
                                        ? Failures.name(renewed.getError())
                                        : "OK");
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        reason.complete(status.getCode().name());
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(good(method));
        call.halfClose();
        String said = reason.get(1, TimeUnit.MINUTES);
        call.cancel("enough", null);
        return switch (said) {
            case "UNAUTHENTICATED" -> Verdict.UNAUTHENTICATED;
            case "PERMISSION_DENIED" -> Verdict.DENIED;
            case "OK", "NOT_FOUND", "FAILED_PRECONDITION" -> Verdict.LET_IN;
            default -> throw new AssertionError(said);
        };
    }

    private static <Q> Q good(MethodDescriptor<Q, ?> method) throws Exception {
        Message.Builder request = ((Message) method.parseRequest(InputStream.nullInputStream())).toBuilder();
        String name = request.getDescriptorForType().getName();
        String text = name.equals("RenewRequest") || name.equals("KeepAliveRequest")
                ? "lease_ids: 1"
                : Objects.requireNonNull(WrongRequests.GOOD.get(name), name);
        // a distinct id avoids deduplication
        TextFormat.merge(text.replace("client_id: 'c'", "client_id: '" + name + "'"), request);
        return method.parseRequest(request.build().toByteString().newInput());
    }
}
