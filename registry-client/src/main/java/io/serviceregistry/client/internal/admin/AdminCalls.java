package io.serviceregistry.client.internal.admin;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.internal.ClientRuntime;
import io.serviceregistry.client.internal.backup.BackupDamagedException;
import io.serviceregistry.client.internal.backup.BackupProgress;
import io.serviceregistry.client.internal.backup.BackupSummary;
import io.serviceregistry.client.internal.call.BlockingCalls;
import io.serviceregistry.client.internal.call.CallRetrySafety;
import io.serviceregistry.client.internal.call.RetryClassifier;
import io.serviceregistry.client.internal.model.ClientRequestMapper;
import io.serviceregistry.client.internal.model.ClientResponseMapper;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The administrative API, which sends a message of the public schema with the connections, credentials, retries and failover of a
 * {@link RegistryClient}. A write gets its request id here, and {@link RetryClassifier} decides whether a call may be repeated.
 *
 * <pre>{@code
 * StatusResponse status = AdminCalls.of(client).at("registry-1:7400").call(AdminServiceGrpc.getStatusMethod());
 * }</pre>
 *
 * <p>Immutable and thread-safe. Calls fail with the same exceptions as those of the client.
 */
public final class AdminCalls {

    /** Reads a private field, because an accessor would be part of the API for applications. */
    private static final VarHandle RUNTIME = runtimeField();

    private final ClientRuntime runtime;
    private final String namespace;
    private final @Nullable String address;

    private AdminCalls(ClientRuntime runtime, String namespace, @Nullable String address) {
        this.runtime = runtime;
        this.namespace = namespace;
        this.address = address;
    }

    /** Returns the calls to any node of the cluster that the client was configured with. */
    public static AdminCalls of(RegistryClient client) {
        return new AdminCalls((ClientRuntime) RUNTIME.get(client), "", null);
    }

    /** Returns the calls to the home cluster of a namespace. An empty name stands for all namespaces, and selects the configured cluster. */
    public AdminCalls inHomeOf(String namespace) {
        return new AdminCalls(runtime, namespace, null);
    }

    /** Returns the calls to the one node at "host:port", which need not be one of the configured addresses. */
    public AdminCalls at(String address) {
        return new AdminCalls(runtime, "", address);
    }

    /** Sends a request, and waits for the response. */
    public <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request) {
        boolean write = RetryClassifier.classify(method, request).safety() != CallRetrySafety.READ;
        return BlockingCalls.join(callAsync(method, request), write);
    }

    /** Sends a request in which no field is set, and waits for the response. */
    public <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method) {
        return call(method, emptyRequest(method));
    }

    /** Sends a request. Never blocks. */
    public <Q extends Message, R extends Message> CompletableFuture<R> callAsync(
            MethodDescriptor<Q, R> method, Q request) {
        runtime.requireOpen();
        return namespace.isEmpty()
                ? runtime.calls().call(method, request, address)
                : runtime.router().call(namespace, calls -> calls.call(method, request, null));
    }

    /** Sends a request in which no field is set. Never blocks. */
    public <Q extends Message, R extends Message> CompletableFuture<R> callAsync(MethodDescriptor<Q, R> method) {
        return callAsync(method, emptyRequest(method));
    }

    /**
     * Downloads a backup of the configured cluster at one log index, and overwrites an existing file with it. If the sending node fails, or
     * sends nothing for as long as the call deadline, the download restarts from another node. The total duration is not limited.
     *
     * <p>On return, the file is complete, verified and fsynced. After an exception its content is undefined.
     *
     * @throws BackupDamagedException if the downloaded backup fails verification
     * @throws IOException if the file does not exist or cannot be written
     */
    public BackupSummary backup(Path file, ReadOptions read, BackupProgress progress) throws IOException {
        return runtime.backup(file, read, progress);
    }

    /** Converts read options to the {@code read} field of a request. */
    public static io.serviceregistry.proto.v1.ReadOptions readOptions(ReadOptions read) {
        return ClientRequestMapper.read(read);
    }

    /** Converts the header of a response to the type that the client's own results have. */
    public static AnswerHeader header(ResponseHeader header) {
        return ClientResponseMapper.header(header);
    }

    private static <Q> Q emptyRequest(MethodDescriptor<Q, ?> method) {
        return method.parseRequest(InputStream.nullInputStream());
    }

    private static VarHandle runtimeField() {
        try {
            return MethodHandles.privateLookupIn(RegistryClient.class, MethodHandles.lookup())
                    .findVarHandle(RegistryClient.class, "runtime", ClientRuntime.class);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("RegistryClient has no field 'runtime'", e);
        }
    }
}
