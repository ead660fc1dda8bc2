package io.serviceregistry.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.serviceregistry.client.internal.call.RetryClassifier.RetryClass;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.BackupImportServiceGrpc;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DiagnosticsServiceGrpc;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.ImportInstanceRequest;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.ListGrantsRequest;
import io.serviceregistry.proto.v1.QuotaServiceGrpc;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.TrafficServiceGrpc;
import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetryClassifierTest {

    private static final List<MethodDescriptor<?, ?>> ADMINISTRATIVE_METHODS = Stream.of(
                    AccessServiceGrpc.getServiceDescriptor(),
                    AdminServiceGrpc.getServiceDescriptor(),
                    BackupImportServiceGrpc.getServiceDescriptor(),
                    DiagnosticsServiceGrpc.getServiceDescriptor(),
                    FederationServiceGrpc.getServiceDescriptor(),
                    IncidentServiceGrpc.getServiceDescriptor(),
                    QuotaServiceGrpc.getServiceDescriptor(),
                    TrafficServiceGrpc.getServiceDescriptor())
            .<MethodDescriptor<?, ?>>flatMap(service -> service.getMethods().stream())
            .filter(method -> method.getType() == MethodDescriptor.MethodType.UNARY)
            .toList();

    @Test
    void everyAdministrativeMethodHasAClassAndAHeader() {
        assertThat(ADMINISTRATIVE_METHODS).allSatisfy(method -> {
            Message request = emptyRequest(method);
            assertThat(RetryClassifier.classify(method, request).needsId())
                    .isEqualTo(request.getDescriptorForType().findFieldByName("request_id") != null);
            assertThat(RetryClassifier.header((Message) method.parseResponse(InputStream.nullInputStream())))
                    .isNotNull();
        });
    }

    @Test
    void onlyWritesThatCouldTakeEffectTwiceAreNotRepeated() {
        assertThat(ADMINISTRATIVE_METHODS)
                .filteredOn(method ->
                        RetryClassifier.classify(method, emptyRequest(method)).safety() == CallRetrySafety.SINGLE_WRITE)
                .extracting(MethodDescriptor::getBareMethodName)
                .containsExactlyInAnyOrder("RemoveMember", "ReplaceMember", "TransferLeadership");
    }

    @Test
    void aDryRunIsAReadWithoutARequestId() {
        var dryRun = ImportInstanceRequest.newBuilder().setDryRun(true).build();
        assertThat(RetryClassifier.classify(BackupImportServiceGrpc.getImportInstanceMethod(), dryRun))
                .isEqualTo(new RetryClass(CallRetrySafety.READ, false, true, false));
    }

    @Test
    void onlyALinearizableReadProvesThatItsNodeIsUpToDate() {
        var method = AccessServiceGrpc.getListGrantsMethod();
        var local = ListGrantsRequest.newBuilder()
                .setRead(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_LOCAL))
                .build();
        assertThat(RetryClassifier.classify(method, local).upToDate()).isFalse();
        assertThat(RetryClassifier.classify(method, emptyRequest(method)).upToDate())
                .isTrue();
    }

    @Test
    void rejectsAMethodWhoseClassIsUnknown() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RetryClassifier.classify(
                        RegistrationServiceGrpc.getRenewMethod(), RenewRequest.getDefaultInstance()))
                .withMessageContaining("RegistrationService/Renew");
    }

    private static Message emptyRequest(MethodDescriptor<?, ?> method) {
        return (Message) method.parseRequest(InputStream.nullInputStream());
    }
}
