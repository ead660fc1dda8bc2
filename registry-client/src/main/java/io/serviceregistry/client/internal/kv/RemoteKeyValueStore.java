package io.serviceregistry.client.internal.kv;

import com.google.protobuf.ByteString;
import io.serviceregistry.client.internal.call.BlockingCalls;
import io.serviceregistry.client.internal.call.RegistryRpcs;
import io.serviceregistry.client.internal.lock.CoordinationContext;
import io.serviceregistry.client.internal.route.HomeRouter;
import io.serviceregistry.client.kv.KeyStoreDescription;
import io.serviceregistry.client.kv.KeyValueStore;
import io.serviceregistry.client.kv.KeyValueTransaction;
import io.serviceregistry.client.kv.KeyWatch;
import io.serviceregistry.client.kv.StoredKey;
import io.serviceregistry.client.lock.RegistrySession;
import io.serviceregistry.proto.v1.DescribeKeyStoreRequest;
import io.serviceregistry.proto.v1.DescribeKeyStoreResponse;
import io.serviceregistry.proto.v1.GetKeyRequest;
import io.serviceregistry.proto.v1.GetKeyResponse;
import io.serviceregistry.proto.v1.KeyCondition;
import io.serviceregistry.proto.v1.KeyDeletion;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.KeyWrite;
import io.serviceregistry.proto.v1.TransactRequest;
import io.serviceregistry.proto.v1.TransactResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Implements {@link KeyValueStore} with the RPCs of KeyValueService. Has no state of its own. */
public final class RemoteKeyValueStore implements KeyValueStore {
    private static final int NAMESPACES_PER_PAGE = 1_000;

    private final CoordinationContext context;
    private final String namespace;

    public RemoteKeyValueStore(CoordinationContext context, String namespace) {
        this.context = context;
        this.namespace = Objects.requireNonNull(namespace, "namespace");
    }

    /** Reads all pages of the description of a cluster's store. */
    public static KeyStoreDescription describe(RegistryRpcs calls) {
        var request = DescribeKeyStoreRequest.newBuilder().setPageSize(NAMESPACES_PER_PAGE);
        List<String> namespaces = new ArrayList<>();
        DescribeKeyStoreResponse page;
        do {
            page = BlockingCalls.join(
                    calls.linearizableRead(
                            KeyValueServiceGrpc.getDescribeKeyStoreMethod(),
                            request.build(),
                            DescribeKeyStoreResponse::getHeader),
                    false);
            namespaces.addAll(page.getNamespacesList());
            request.setPageToken(page.getNextPageToken());
        } while (!page.getNextPageToken().isEmpty());
        return new KeyStoreDescription(page.getMaxValueBytes(), namespaces);
    }

    @Override
    public Optional<StoredKey> get(String key) {
        GetKeyRequest request =
                GetKeyRequest.newBuilder().setNamespace(namespace).setKey(key).build();
        GetKeyResponse response = BlockingCalls.join(
                router().call(
                                namespace,
                                calls -> calls.linearizableRead(
                                        KeyValueServiceGrpc.getGetKeyMethod(), request, GetKeyResponse::getHeader)),
                false);
        return response.hasEntry() ? Optional.of(KeyReplica.storedKey(response.getEntry())) : Optional.empty();
    }

    @Override
    public List<StoredKey> list(String prefix) {
        return List.copyOf(
                KeyReplica.load(new KeyReplica.Source(router(), namespace, prefix, new CompletableFuture<>()))
                        .entries()
                        .values());
    }

    @Override
    public KeyWatch watch(String prefix, KeyWatch.Listener listener) {
        context.requireOpen();
        return new KeyWatchLoop(context, namespace, prefix, listener).start();
    }

    @Override
    public KeyValueTransaction transaction() {
        return new TransactionBuilder();
    }

    private HomeRouter router() {
        context.requireOpen();
        return context.router();
    }

    /** Builds a request. The registry applies deletions before writes, so a deletion drops the earlier writes that it covers. */
    private final class TransactionBuilder implements KeyValueTransaction {
        private final TransactRequest.Builder request =
                TransactRequest.newBuilder().setNamespace(namespace);
        private final List<KeyWrite> writes = new ArrayList<>();

        @Override
        public KeyValueTransaction ifRevision(String key, long modifiedRevision) {
            request.addConditions(KeyCondition.newBuilder().setKey(key).setRevision(modifiedRevision));
            return this;
        }

        @Override
        public KeyValueTransaction ifHeld(String lock, long token) {
            request.addConditions(KeyCondition.newBuilder().setLock(lock).setToken(token));
            return this;
        }

        @Override
        public KeyValueTransaction put(String key, byte[] value, long flags) {
            writes.add(write(key, value).setFlags(flags).build());
            return this;
        }

        @Override
        public KeyValueTransaction putEphemeral(String key, byte[] value, RegistrySession session) {
            writes.add(write(key, value).setSessionId(session.id()).build());
            return this;
        }

        @Override
        public KeyValueTransaction delete(String key) {
            request.addDeletions(KeyDeletion.newBuilder().setKey(key));
            writes.removeIf(write -> write.getKey().equals(key));
            return this;
        }

        @Override
        public KeyValueTransaction deletePrefix(String prefix) {
            request.addDeletions(KeyDeletion.newBuilder().setKey(prefix).setPrefix(true));
            writes.removeIf(write -> write.getKey().startsWith(prefix));
            return this;
        }

        @Override
        public long commit() {
            TransactRequest.Builder complete = request.clone().addAllWrites(writes);
            return BlockingCalls.join(
                            router().call(
                                            namespace,
                                            calls -> calls.writeWithId(
                                                    KeyValueServiceGrpc.getTransactMethod(),
                                                    id -> complete.setRequestId(id)
                                                            .build(),
                                                    TransactResponse::getHeader)),
                            true)
                    .getRevision();
        }

        private static KeyWrite.Builder write(String key, byte[] value) {
            return KeyWrite.newBuilder().setKey(key).setValue(ByteString.copyFrom(value));
        }
    }
}
