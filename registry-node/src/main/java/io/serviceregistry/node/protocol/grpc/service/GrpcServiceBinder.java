package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Assembles a gRPC service from API operations that take its requests and return its responses. Every method of the service must be bound. */
final class GrpcServiceBinder implements BindableService {
    private final ServerServiceDefinition.Builder methods;

    GrpcServiceBinder(ServiceDescriptor service) {
        this.methods = ServerServiceDefinition.builder(service);
    }

    /** Binds a read. Its result builds the response, which happens only once response memory has been reserved. */
    <Q, R> GrpcServiceBinder read(
            MethodDescriptor<Q, R> method, BiFunction<ApiCaller, Q, CompletableFuture<Supplier<R>>> operation) {
        return bind(
                method,
                ServerCalls.asyncUnaryCall((request, observer) ->
                        UnaryResponder.read(observer, caller -> operation.apply(caller, request), Supplier::get)));
    }

    /** Binds an operation that may change the state. */
    <Q, R> GrpcServiceBinder write(
            MethodDescriptor<Q, R> method, BiFunction<ApiCaller, Q, CompletableFuture<R>> operation) {
        return bind(
                method,
                ServerCalls.asyncUnaryCall((request, observer) -> UnaryResponder.write(
                        observer, caller -> operation.apply(caller, request), response -> response)));
    }

    <Q, R> GrpcServiceBinder bind(MethodDescriptor<Q, R> method, ServerCallHandler<Q, R> handler) {
        methods.addMethod(method, handler);
        return this;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return methods.build();
    }
}
