package io.serviceregistry.client.internal.kv;

import io.serviceregistry.client.internal.call.BlockingCalls;
import io.serviceregistry.client.internal.call.CallRetrySafety;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.call.RegistryRpcs;
import io.serviceregistry.client.internal.route.HomeRouter;
import io.serviceregistry.client.kv.StoredKey;
import io.serviceregistry.proto.v1.KeyEntry;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.ListKeysRequest;
import io.serviceregistry.proto.v1.ListKeysResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.WatchKeysRequest;
import io.serviceregistry.proto.v1.WatchKeysResponse;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * An immutable copy of the keys with a prefix at one revision. Its methods block, and throw {@link CancellationException} once
 * {@code cancelled} completes.
 */
record KeyReplica(
        KeyReplica.Source source, SortedMap<String, StoredKey> entries, KeyReplica.Origin origin, long revision) {
    private static final int MAX_PAGE_SIZE = 1_000;

    /** The keys to copy. */
    record Source(HomeRouter router, String namespace, String prefix, CompletableFuture<?> cancelled) {
        private <R> R await(Function<RegistryRpcs, CompletableFuture<R>> call) {
            return BlockingCalls.joinUnless(router.call(namespace, call), cancelled)
                    .orElseThrow(CancellationException::new);
        }
    }

    /** The cluster that sent the keys, and the tag of the permissions that filtered them. A revision is valid only with both. */
    record Origin(ClusterIdentity cluster, long resumeTag) {
        static Origin of(ResponseHeader header) {
            return new Origin(ClusterIdentity.of(header), header.getResumeTag());
        }

        boolean continues(Origin earlier) {
            return cluster.continues(earlier.cluster) && resumeTag == earlier.resumeTag;
        }
    }

    /** Lists the keys. If the pages reflect different revisions, applies the changes between them, so that no transaction is split. */
    static KeyReplica load(Source source) {
        while (true) {
            var request = ListKeysRequest.newBuilder()
                    .setNamespace(source.namespace())
                    .setPrefix(source.prefix())
                    .setPageSize(MAX_PAGE_SIZE);
            SortedMap<String, StoredKey> entries = new TreeMap<>();
            long first = 0;
            long last;
            Set<Origin> origins = new HashSet<>();
            do {
                ListKeysResponse page = source.await(calls -> calls.linearizableRead(
                        KeyValueServiceGrpc.getListKeysMethod(), request.build(), ListKeysResponse::getHeader));
                page.getEntriesList().forEach(entry -> entries.put(entry.getKey(), storedKey(entry)));
                last = page.getRevision();
                origins.add(Origin.of(page.getHeader()));
                first = first == 0 ? last : first;
                request.setPageToken(page.getNextPageToken());
            } while (!request.getPageToken().isEmpty());
            if (origins.size() > 1) {
                continue; // the home or the permissions have changed between two pages
            }
            Optional<KeyReplica> replica = Optional.of(new KeyReplica(
                    source,
                    Collections.unmodifiableSortedMap(entries),
                    origins.iterator().next(),
                    first));
            while (replica.isPresent() && replica.get().revision() < last) {
                replica = replica.get().poll(1);
            }
            if (replica.isPresent()) {
                return replica.get();
            }
        }
    }

    /** Waits for changes, and returns the copy after them. Returns empty if the keys must be listed again. */
    Optional<KeyReplica> poll(long waitMillis) {
        WatchKeysRequest request = WatchKeysRequest.newBuilder()
                .setNamespace(source.namespace())
                .setPrefix(source.prefix())
                .setAfterRevision(revision)
                .setWaitMillis(waitMillis)
                .build();
        WatchKeysResponse changes = source.await(calls -> calls.longPoll(
                KeyValueServiceGrpc.getWatchKeysMethod(),
                request,
                CallRetrySafety.READ,
                waitMillis,
                WatchKeysResponse::getHeader));
        if (changes.getResync() || !Origin.of(changes.getHeader()).continues(origin)) {
            return Optional.empty();
        }
        if (changes.getWrittenCount() + changes.getDeletedCount() == 0) {
            return Optional.of(new KeyReplica(source, entries, origin, changes.getRevision()));
        }
        SortedMap<String, StoredKey> next = new TreeMap<>(entries);
        changes.getDeletedList().forEach(next::remove);
        changes.getWrittenList().forEach(entry -> next.put(entry.getKey(), storedKey(entry)));
        return Optional.of(
                new KeyReplica(source, Collections.unmodifiableSortedMap(next), origin, changes.getRevision()));
    }

    static StoredKey storedKey(KeyEntry entry) {
        return new StoredKey(
                entry.getKey(),
                entry.getValue().toByteArray(),
                entry.getFlags(),
                entry.getCreatedRevision(),
                entry.getModifiedRevision(),
                entry.getSessionId());
    }
}
