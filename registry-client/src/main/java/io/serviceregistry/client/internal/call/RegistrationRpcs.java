package io.serviceregistry.client.internal.call;

import io.serviceregistry.client.RegistryException;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.UpdateResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The RPCs that an auto-renewed registration needs. Implemented by {@link RegistryRpcs}, and by a scripted fake in tests.
 *
 * <p>No method blocks. Futures complete on any thread and fail with {@link io.serviceregistry.client.RegistryException}. Each call has its
 * own deadline. To keep trying after it, repeat the call with the same request id.
 */
public interface RegistrationRpcs {

    /** Returns a new request id, stamped with a recently confirmed registry time, or unstamped if none is available. */
    CompletableFuture<RequestId> nextId();

    /** Releases a request id that will not be sent again. */
    void releaseId(RequestId id);

    /** Registers an instance, using the request id that is already set in the request. */
    CompletableFuture<RegisterResponse> registerAs(RegisterRequest request);

    /** Updates an instance, using the request id that is already set in the request. */
    CompletableFuture<UpdateResponse> updateAs(UpdateRequest request);

    /** Deregisters an instance, using a new request id. */
    CompletableFuture<DeregisterResponse> deregister(DeregisterRequest.Builder request);

    /** Returns the failure of the most recent attempt of any call, or empty if that attempt got a definitive response. */
    Optional<RegistryException> lastFailure();

    CompletableFuture<GetInstanceResponse> getInstance(GetInstanceRequest request);
}
