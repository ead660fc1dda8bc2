package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.LockClaimRecord;
import io.serviceregistry.proto.v1.GetKeyResponse;
import io.serviceregistry.proto.v1.GetLockResponse;
import io.serviceregistry.proto.v1.KeyEntry;
import io.serviceregistry.proto.v1.WatchKeysResponse;
import java.util.List;
import java.util.Optional;

/** Models the responses to reads of locks and keys. They have no header, and are not limited in size or filtered by permissions. */
public final class LockAndKeyReadModel {
    private final ModelState state;
    private final KeyValueModel keys;

    public LockAndKeyReadModel(RegistryModel model) {
        this.state = model.state;
        this.keys = new KeyValueModel(state);
    }

    public GetLockResponse getLock(ModelName lock) {
        GetLockResponse.Builder response = GetLockResponse.newBuilder();
        List<LockClaimRecord> queue = state.isSuspended(lock) ? List.of() : state.queue(lock);
        if (!queue.isEmpty() && queue.get(0).getToken() != 0) {
            LockClaimRecord holder = queue.get(0);
            response.getLockBuilder()
                    .setName(lock.name())
                    .setSessionId(holder.getSessionId())
                    .setValue(holder.getValue())
                    .setToken(holder.getToken())
                    .setModifiedRevision(holder.getModifiedRevision())
                    .setAcquiredAtUnixMillis(holder.getGrantedAtUnixMillis())
                    .setWaiters(queue.size() - 1);
        }
        return response.build();
    }

    public GetKeyResponse getKey(ModelName key) {
        GetKeyResponse.Builder response = GetKeyResponse.newBuilder().setRevision(keys.revision());
        find(key).ifPresent(response::setEntry);
        return response.build();
    }

    public WatchKeysResponse watchKeys(ModelName prefix, long afterRevision) {
        Optional<List<ModelName>> changes = keys.changesAfter(prefix, afterRevision);
        WatchKeysResponse.Builder response =
                WatchKeysResponse.newBuilder().setRevision(keys.revision()).setResync(changes.isEmpty());
        for (ModelName key : changes.orElse(List.of())) {
            find(key).ifPresentOrElse(response::addWritten, () -> response.addDeleted(key.name()));
        }
        return response.build();
    }

    private Optional<KeyEntry> find(ModelName key) {
        return Optional.ofNullable(state.keys.get(key))
                .map(row -> KeyEntry.newBuilder()
                        .setKey(key.name())
                        .setValue(row.getValue())
                        .setFlags(row.getFlags())
                        .setCreatedRevision(row.getCreatedRevision())
                        .setModifiedRevision(row.getModifiedRevision())
                        .setSessionId(row.getSessionId())
                        .build());
    }
}
