package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;

/** Replaces a method of a gRPC service with one that sends pre-encoded responses in the same wire format. */
final class PreEncodedMethods {
    private PreEncodedMethods() {}

    /**
     * Returns a copy of the service definition with one method replaced.
     *
     * @param method the method to replace; clients and server reflection still see its original name and schema
     * @param responses marshals responses to bytes that parse as the method's declared response type
     */
    static <Q, R> ServerServiceDefinition replace(
            ServerServiceDefinition service,
            MethodDescriptor<Q, ?> method,
            Marshaller<R> responses,
            ServerCallHandler<Q, R> implementation) {
        MethodDescriptor<Q, R> encoded =
                method.toBuilder(method.getRequestMarshaller(), responses).build();
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(
                        service.getServiceDescriptor().getName())
                .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
        service.getMethods().stream()
                .map(ServerMethodDefinition::getMethodDescriptor)
                .map(each -> isNamed(each, method) ? encoded : each)
                .forEach(descriptor::addMethod);
        ServerServiceDefinition.Builder replaced = ServerServiceDefinition.builder(descriptor.build());
        for (ServerMethodDefinition<?, ?> each : service.getMethods()) {
            if (isNamed(each.getMethodDescriptor(), method)) {
                replaced.addMethod(encoded, implementation);
            } else {
                replaced.addMethod(each);
            }
        }
        return replaced.build();
    }

    private static boolean isNamed(MethodDescriptor<?, ?> one, MethodDescriptor<?, ?> other) {
        return one.getFullMethodName().equals(other.getFullMethodName());
    }
}
