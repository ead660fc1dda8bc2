package io.serviceregistry.node.protocol.grpc;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.rpc.ErrorDetailsProto;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.grpc.reflection.v1.ServerReflectionProto;

/**
 * Makes server reflection describe the error detail types, such as {@code google.rpc.ErrorInfo}, so that grpcurl can print them.
 *
 * <p>Reflection knows only the files of the services and their imports. An import in the public schema would be a new dependency for
 * every user who generates code. So the reflection service instead declares an empty file that imports both its own schema and the details.
 */
final class ErrorDetailsReflection implements ProtoFileDescriptorSupplier {
    private ErrorDetailsReflection() {}

    /** Returns false if the node is embedded in an application whose gRPC has only {@code v1alpha} reflection. */
    static boolean isAvailable() {
        try {
            Class.forName("io.grpc.protobuf.services.ProtoReflectionServiceV1");
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** Returns the {@code v1} reflection service. If it is added to a server, {@code v1alpha} describes the error details too. */
    static ServerServiceDefinition service() {
        ServerServiceDefinition standard =
                ProtoReflectionServiceV1.newInstance().bindService();
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(
                        standard.getServiceDescriptor().getName())
                .setSchemaDescriptor(new ErrorDetailsReflection());
        standard.getServiceDescriptor().getMethods().forEach(descriptor::addMethod);
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(descriptor.build());
        standard.getMethods().forEach(service::addMethod);
        return service.build();
    }

    @Override
    public FileDescriptor getFileDescriptor() {
        FileDescriptor[] imports = {ServerReflectionProto.getDescriptor(), ErrorDetailsProto.getDescriptor()};
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder().setName("registry/reflection.proto");
        for (FileDescriptor each : imports) {
            file.addDependency(each.getName());
        }
        try {
            return FileDescriptor.buildFrom(file.build(), imports);
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException(e);
        }
    }
}
