package io.serviceregistry.node.protocol.rest;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.RequestMetricsDecorator;
import io.serviceregistry.node.protocol.http.SharedResponseCache;
import io.serviceregistry.proto.v1.Access;
import io.serviceregistry.proto.v1.Admin;
import io.serviceregistry.proto.v1.Diagnostics;
import io.serviceregistry.proto.v1.Discovery;
import io.serviceregistry.proto.v1.Federation;
import io.serviceregistry.proto.v1.Incidents;
import io.serviceregistry.proto.v1.Kv;
import io.serviceregistry.proto.v1.Locks;
import io.serviceregistry.proto.v1.Quotas;
import io.serviceregistry.proto.v1.Registration;
import io.serviceregistry.proto.v1.Traffic;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes of the REST API, derived from the HTTP annotations of the protobuf schema. */
public final class RestRoutes implements HttpRoutes {
    static final List<ServiceDescriptor> SERVICES = Stream.of(
                    Registration.getDescriptor(),
                    Discovery.getDescriptor(),
                    Admin.getDescriptor(),
                    Diagnostics.getDescriptor(),
                    Access.getDescriptor(),
                    Incidents.getDescriptor(),
                    Quotas.getDescriptor(),
                    Traffic.getDescriptor(),
                    Locks.getDescriptor(),
                    Kv.getDescriptor(),
                    Federation.getDescriptor())
            .flatMap(file -> file.getServices().stream())
            .toList();

    private final ApiMethodInvoker calls;
    private final String clusterId;
    private final Executor executor;
    private final RandomGenerator random;
    private final ResponseJsonPrinter printer = new ResponseJsonPrinter(SERVICES);
    private final LookupJsonCache lookups = new LookupJsonCache(printer);
    private final CompressedCatalogReads compressed;
    private @Nullable CompletableFuture<HttpData> openApi;

    /**
     * @param executor serializes responses to JSON; must not be blocked by other work
     * @param random adds jitter to the reconnect delays of watch clients; must be thread-safe
     */
    public RestRoutes(ApiMethodInvoker calls, String clusterId, Executor executor, RandomGenerator random) {
        this.calls = calls;
        this.clusterId = clusterId;
        this.executor = executor;
        this.random = random;
        this.compressed = new CompressedCatalogReads(new SharedResponseCache(executor), printer);
    }

    /** Returns all HTTP bindings of all methods of the public API. */
    static List<RestBinding> bindings() {
        return SERVICES.stream()
                .flatMap(service -> RestBinding.of(service).stream())
                .toList();
    }

    @Override
    public void addTo(ServerBuilder server) {

        server.route()
                .get("/openapi.json")
                .build((ctx, request) -> HttpResponse.of(openApi(ctx.blockingTaskExecutor())
                        .thenApply(document -> HttpResponse.of(HttpStatus.OK, MediaType.JSON, document))));
        for (RestBinding binding : bindings()) {
            server.route()
                    .methods(binding.http())
                    .path(pattern(binding.path().routePattern()))
                    .build(service(binding));
        }
    }

    /** Returns the OpenAPI document. It is built on the first request, off the event loop, because that takes about 100 ms. */
    private synchronized CompletableFuture<HttpData> openApi(Executor builder) {
        if (openApi == null) {
            openApi = CompletableFuture.supplyAsync(
                    () -> HttpData.ofUtf8(new OpenApiDocument(bindings()).toString()), builder);
        }
        return openApi;
    }

    /** Returns the handler of a binding. Its metrics use the name of the gRPC method, as they do for gRPC. */
    private HttpService service(RestBinding binding) {
        HttpService service = handler(binding);
        String name = binding.method().getName();
        return (ctx, request) -> {
            RequestMetricsDecorator.setOperation(ctx, name);
            return service.serve(ctx, request);
        };
    }

    private HttpService handler(RestBinding binding) {
        RestRequestReader reader = new RestRequestReader(binding);
        if (!binding.method().isServerStreaming()) {
            return new UnaryRestHandler(binding, reader, calls, printer, lookups, compressed, clusterId, executor);
        }
        RestWatchHandler watches = new RestWatchHandler(binding, reader, calls, printer);
        return binding.isLongPoll()
                ? (ctx, request) -> watches.poll(ctx, request, clusterId)
                : (ctx, request) -> watches.stream(ctx, request, random.nextDouble());
    }

    /** Marks a path without variables as exact, so that Armeria does not treat a colon in it as a variable. */
    private static String pattern(String shape) {
        return shape.contains("{") ? shape : "exact:" + shape;
    }
}
