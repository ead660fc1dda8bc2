package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.rpc.ErrorInfo;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.protocol.grpc.InvalidRequestCases.Row;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiagnosticsServiceGrpc;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.QuotaServiceGrpc;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.TrafficServiceGrpc;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that every field of every request is either validated or listed as unconstrained, and that an invalid request is rejected without
 * being proposed to the log.
 */
class GrpcRequestValidationTest {
    private static final List<ServiceDescriptor> SERVICES = List.of(
            RegistrationServiceGrpc.getServiceDescriptor(),
            DiscoveryServiceGrpc.getServiceDescriptor(),
            DiagnosticsServiceGrpc.getServiceDescriptor(),
            AdminServiceGrpc.getServiceDescriptor(),
            AccessServiceGrpc.getServiceDescriptor(),
            LockServiceGrpc.getServiceDescriptor(),
            QuotaServiceGrpc.getServiceDescriptor(),
            TrafficServiceGrpc.getServiceDescriptor(),
            IncidentServiceGrpc.getServiceDescriptor(),
            KeyValueServiceGrpc.getServiceDescriptor(),
            // The other methods share their requests with DiscoveryService.
            new ServiceDescriptor(
                    FederationServiceGrpc.SERVICE_NAME,
                    FederationServiceGrpc.getListRemotesMethod(),
                    FederationServiceGrpc.getSetRemoteMethod(),
                    FederationServiceGrpc.getRemoveRemoteMethod()));
    private static final Map<String, MethodDescriptor<Message, Message>> METHODS = methods();
    private static final Set<String> WRITES = Set.of(
            "RegisterRequest",
            "RenewRequest",
            "KeepAliveRequest",
            "UpdateRequest",
            "ReportCheckRequest",
            "DeregisterRequest",
            "TransferLeadershipRequest",
            "BootstrapClusterRequest",
            "AddMemberRequest",
            "RemoveMemberRequest",
            "ReplaceMemberRequest",
            "FinalizeUpgradeRequest",
            "SetOverrideRequest",
            "ClearOverrideRequest",
            "SetWeightOverrideRequest",
            "ClearWeightOverrideRequest",
            "ReleaseHoldRequest",
            "ExtendHoldRequest",
            "SetQuotaRequest",
            "DeleteNamespaceRequest",
            "DrainRequest",
            "UndrainRequest",
            "ShiftTrafficRequest",
            "SetGrantRequest",
            "RotateTokenRequest",
            "RevokeGrantRequest",
            "SetAccessModeRequest",
            "SetRemoteRequest",
            "RemoveRemoteRequest",
            "OpenSessionRequest",
            "CloseSessionRequest",
            "AcquireLockRequest",
            "ReleaseLockRequest",
            "ResumeLocksRequest",
            "PutKeyRequest",
            "DeleteKeyRequest",
            "TransactRequest");

    private static GrpcApiFixture fixture;

    @BeforeAll
    static void open() throws Exception {
        fixture = GrpcApiFixture.open();
    }

    @AfterAll
    static void close() throws Exception {
        fixture.close();
    }

    static List<Row> rows() {
        List<Row> rows = new ArrayList<>(InvalidRequestCases.ROWS);
        METHODS.forEach((request, method) -> {
            for (FieldDescriptor field :
                    prototype(method).getDescriptorForType().getFields()) {
                rows.addAll(rowsOfMessage(request, field.getName(), field));
            }
        });
        rows.addAll(InvalidRequestCases.within("RegisterRequest", "instance.key", InvalidRequestCases.KEY_ROWS));
        rows.addAll(InvalidLockAndKeyCases.rows());
        rows.addAll(InvalidRemoteCases.ROWS);
        rows.addAll(InvalidRequestCases.ofProbesIn("RegisterRequest", "instance"));
        rows.addAll(InvalidRequestCases.ofProbesIn("UpdateRequest", "checks"));
        return rows;
    }

    private static List<Row> rowsOfMessage(String request, String path, FieldDescriptor field) {
        if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            return List.of();
        }
        return switch (field.getMessageType().getName()) {
            case "RequestId" -> InvalidRequestCases.within(request, path, InvalidRequestCases.REQUEST_ID_ROWS);
            case "InstanceKey" -> {
                List<Row> rows =
                        new ArrayList<>(InvalidRequestCases.within(request, path, InvalidRequestCases.KEY_ROWS));
                rows.add(new Row(request, path, "!" + path, field.getRealContainingOneof() == null ? path : "scope"));
                yield rows;
            }
            case "ServiceKey" ->
                path.equals("except_services")
                        ? List.of()
                        : InvalidRequestCases.within(request, path, InvalidRequestCases.SERVICE_ROWS);
            case "Probe" -> InvalidRequestCases.within(request, path, InvalidRequestCases.PROBE_ROWS);
            case "InstanceGroup" -> InvalidRequestCases.within(request, path, InvalidRequestCases.GROUP_ROWS);
            case "ZoneKey" -> InvalidRequestCases.within(request, path, InvalidRequestCases.ZONE_ROWS);
            case "ReadOptions" -> InvalidRequestCases.within(request, path, InvalidRequestCases.READ_ROWS);
            default -> List.of();
        };
    }

    @ParameterizedTest
    @MethodSource("rows")
    void reportsTheInvalidFieldAndProposesNothing(Row row) {
        int before = fixture.log.submitted().size();
        Throwable thrown = catchThrowable(() -> call(fixture, row.request(), row.applyTo(validRequest(row.request()))));

        assertThat(thrown).isInstanceOf(StatusRuntimeException.class);
        assertThat(Status.fromThrowable(thrown).getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        ErrorInfo info = GrpcErrorDetails.info(thrown);
        assertThat(info.getDomain()).isEqualTo("registry");
        if (row.named().equals(InvalidRequestCases.PAGE_TOKEN)) {
            assertThat(info.getReason()).isEqualTo("INVALID_PAGE_TOKEN");
        } else if (row.named().equals(InvalidLockAndKeyCases.TOO_LARGE)) {
            assertThat(info.getReason()).isEqualTo("VALUE_TOO_LARGE");
        } else {
            assertThat(info.getReason()).isEqualTo("INVALID_FIELD");
            assertThat(info.getMetadataMap())
                    .containsEntry("field", row.named())
                    .containsKey("value");
            assertThat(info.getMetadataOrThrow("value")).hasSizeLessThan(110);
            assertThat(info.getMetadataOrThrow("rule")).isNotEmpty();
        }
        assertThat(info.getMetadataOrDefault("outcome", "absent"))
                .isEqualTo(WRITES.contains(row.request()) ? "not_applied" : "absent");
        assertThat(fixture.log.submitted()).hasSize(before);
        assertThat(fixture.control.transfers).isEmpty();
        assertThat(fixture.control.added).isEmpty();
        assertThat(fixture.control.removed).isEmpty();
        assertThat(fixture.control.replaced).isEmpty();
    }

    @Test
    void everyRequestFieldIsTestedOrUnconstrained() {
        Set<String> covered = rows().stream()
                .map(row -> row.request() + '.' + row.field())
                .collect(Collectors.toCollection(TreeSet::new));
        covered.addAll(InvalidRequestCases.UNCONSTRAINED);
        covered.addAll(InvalidLockAndKeyCases.UNCONSTRAINED);
        covered.addAll(InvalidRemoteCases.UNCONSTRAINED);
        Set<String> fields = new TreeSet<>();
        METHODS.forEach(
                (request, method) -> addFields(request, prototype(method).getDescriptorForType(), fields));

        assertThat(covered).containsAll(fields);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void theBaseRequestIsValid(String request) throws Exception {
        // Each test case must break exactly one rule of an otherwise valid request, or it proves nothing.
        try (GrpcApiFixture own = GrpcApiFixture.open()) {
            Throwable thrown = catchThrowable(() -> call(own, request, validRequest(request)));
            Status.Code code = thrown == null
                    ? Status.Code.OK
                    : Status.fromThrowable(thrown).getCode();
            // A valid request may still fail: the instance may not exist, the service may not be in self-preservation,
            // or the caller may not be an operator.
            assertThat(code)
                    .isIn(
                            Status.Code.OK,
                            Status.Code.NOT_FOUND,
                            Status.Code.FAILED_PRECONDITION,
                            Status.Code.UNAUTHENTICATED);
        }
    }

    static List<String> requests() {
        // The base renewal requests have no lease id, which is invalid and has its own test case.
        return METHODS.keySet().stream()
                .filter(request -> !request.equals("RenewRequest") && !request.equals("KeepAliveRequest"))
                .toList();
    }

    private static void addFields(String path, Descriptor message, Set<String> fields) {
        for (FieldDescriptor field : message.getFields()) {
            String fieldPath = path + '.' + field.getName();
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                addFields(fieldPath, field.getMessageType(), fields);
            } else {
                fields.add(fieldPath);
            }
        }
    }

    private static Message validRequest(String request) {
        Message.Builder builder = prototype(method(request)).newBuilderForType();
        try {
            TextFormat.merge(InvalidRequestCases.VALID.get(request), builder);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(request, e);
        }
        return builder.build();
    }

    private static void call(GrpcApiFixture fixture, String request, Message message) {
        MethodDescriptor<Message, Message> method = method(request);
        if (method.getType() == MethodDescriptor.MethodType.UNARY) {
            ClientCalls.blockingUnaryCall(fixture.channel, method, CallOptions.DEFAULT, message);
            return;
        }
        if (method.getType() == MethodDescriptor.MethodType.SERVER_STREAMING) {
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS);
            ClientCalls.blockingServerStreamingCall(fixture.channel, method, options, message)
                    .next();
            return;
        }
        CompletableFuture<Void> ended = new CompletableFuture<>();
        StreamObserver<Message> requests = ClientCalls.asyncBidiStreamingCall(
                fixture.channel.newCall(method, CallOptions.DEFAULT), new StreamObserver<>() {
                    @Override
                    public void onNext(Message response) {}

                    @Override
                    public void onError(Throwable failure) {
                        ended.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        ended.complete(null);
                    }
                });
        requests.onNext(message);
        try {
            ended.orTimeout(10, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw (StatusRuntimeException) e.getCause();
        }
    }

    private static MethodDescriptor<Message, Message> method(String request) {
        return Objects.requireNonNull(METHODS.get(request), request);
    }

    private static Message prototype(MethodDescriptor<Message, Message> method) {
        return ((PrototypeMarshaller<Message>) method.getRequestMarshaller()).getMessagePrototype();
    }

    @SuppressWarnings("unchecked") // every request and response is a Message
    private static Map<String, MethodDescriptor<Message, Message>> methods() {
        Map<String, MethodDescriptor<Message, Message>> methods = new LinkedHashMap<>();
        SERVICES.forEach(service -> service.getMethods().forEach(method -> {
            MethodDescriptor<Message, Message> typed = (MethodDescriptor<Message, Message>) method;
            methods.put(prototype(typed).getDescriptorForType().getName(), typed);
        }));
        return methods;
    }
}
