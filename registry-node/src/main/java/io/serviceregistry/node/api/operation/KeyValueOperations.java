package io.serviceregistry.node.api.operation;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.LockAndKeyValidator;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.ResultPage;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyRevision;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.node.replication.WritePriority;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * API operations on the key-value store. They fail like those of {@link RegistrationOperations} and {@link DiscoveryOperations}, and throw
 * {@link ApiException} with {@code KV_DISABLED} if the store is disabled. Thread-safe and non-blocking.
 */
public final class KeyValueOperations {
    /** Maximum size of a page or of a batch of changes. Half of the 4 MB message limit of gRPC clients. */
    static final int MAX_RESPONSE_BYTES = 2 << 20;

    /** Maximum value size of a Consul unlock that bypasses the rate limit, so that a full write queue cannot keep a lock held. */
    private static final int MAX_PRIORITY_RELEASE_BYTES = 1_024;

    /** Estimated size of the numeric fields of an entry in a response. */
    private static final int ENTRY_BYTES = 60;

    /** The position of a write, the revision of the store after it, and whether it is known to have changed no key. */
    public record Written(CommandPosition position, long revision, boolean unchanged) {}

    /** A key, if it exists, and the view from which it was read. */
    public record KeyResult(AuthorizedReadView from, Optional<KeyValue> entry) {}

    /**
     * The changes of keys after a revision.
     *
     * @param revision the revision up to which changes are included
     * @param resync true if the changes are unknown, so that the caller must list the keys again
     */
    public record KeyChanges(
            AuthorizedReadView from, List<KeyValue> written, List<String> deleted, long revision, boolean resync) {}

    private final String clusterId;
    private final boolean enabled;
    private final ApiCommandSubmitter submissions;
    private final BlockingReader reads;

    public KeyValueOperations(
            String clusterId, boolean enabled, ApiCommandSubmitter submissions, BlockingReader reads) {
        this.clusterId = clusterId;
        this.enabled = enabled;
        this.submissions = submissions;
        this.reads = reads;
    }

    public boolean isEnabled() {
        return enabled;
    }

    /** Applies conditions and writes in order, either all or none. */
    public CompletableFuture<Written> transact(
            ApiCaller caller, @Nullable RequestId request, String namespace, List<KeyOperation> operations) {
        requireEnabled();
        for (KeyOperation operation : operations) {
            if (operation.value().size() > LockAndKeyValidator.MAX_TRANSACTION_BYTES) {
                return rejectOversized(caller, new QualifiedName(namespace, operation.key()));
            }
        }
        KeyTransaction command = LockAndKeyValidator.transaction(namespace, operations);
        KeyOperation first = operations.get(0);
        boolean release = operations.size() == 1
                && first.type() == KeyOperation.Type.RELEASE
                && first.value().size() <= MAX_PRIORITY_RELEASE_BYTES
                && isAttached(command, first);
        return submissions
                .submit(
                        caller,
                        ApiRequestKind.WRITE_KEYS,
                        release ? WritePriority.LEAVE : WritePriority.KEY_VALUE,
                        request,
                        command)
                .thenApply(result -> new Written(
                        result.position(),
                        RegistrationOperations.updated(result).modifiedRevision(),
                        CommandOutcome.isUnchanged(result.outcome())));
    }

    /** Returns one key, after the wait if there is one. */
    public CompletableFuture<KeyResult> get(
            ApiCaller caller, QualifiedName name, ReadConsistencyParameters read, BlockingReader.@Nullable Wait wait) {
        requireEnabled();
        QualifiedName key = LockAndKeyValidator.key("key", name);
        return reads.view(caller, RequiredPermission.onName(AccessVerb.KV_READ, key), read, wait)
                .thenApply(from -> new KeyResult(
                        from, Optional.ofNullable(from.view().keys().entries().get(key))));
    }

    /** Returns a page of the keys with a prefix that the caller may read. Values count against its size unless {@code keysOnly}. */
    public CompletableFuture<ResultPage<KeyValue>> list(
            ApiCaller caller,
            QualifiedName names,
            boolean keysOnly,
            long pageSize,
            String pageToken,
            ReadConsistencyParameters read) {
        QualifiedName prefix = LockAndKeyValidator.prefix("prefix", names);
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens = PageTokenCodec.ofPrefix("keys", clusterId, prefix);
        QualifiedName after =
                new QualifiedName(prefix.namespace(), pageToken.isEmpty() ? "" : tokens.decode(pageToken));
        return view(caller, prefix.namespace(), read, null).thenApply(from -> {
            Stream<KeyValue> entries = from.view().keys().withPrefix(prefix).tailMap(after, false).values().stream()
                    .filter(entry -> mayRead(from, entry.key()));
            AtomicLong bytes = new AtomicLong();
            Predicate<KeyValue> fits =
                    entry -> keysOnly || bytes.addAndGet(responseBytes(entry.key(), entry)) <= MAX_RESPONSE_BYTES;
            return ResultPage.of(
                    from, entries, size, fits, entry -> tokens.after(entry.key().name()));
        });
    }

    /** Returns a page of this cluster's namespaces that have keys, and in which the caller may read keys. */
    public CompletableFuture<ResultPage<String>> namespaces(ApiCaller caller, long pageSize, String pageToken) {
        requireEnabled();
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens = PageTokenCodec.ofNamespaces(clusterId);
        String after = pageToken.isEmpty() ? "" : tokens.decode(pageToken);
        RequiredPermission anyKey = RequiredPermission.of(AccessVerb.KV_READ, AccessScope.ANY_SERVICE);
        return reads.view(caller, anyKey, ReadConsistencyParameters.LINEARIZABLE, null)
                .thenApply(from -> {
                    Stream<String> namespaces = from.view()
                            .keys()
                            .namespacesAfter(after)
                            .filter(namespace -> from.permissions().allows(toList(namespace)))
                            .filter(namespace ->
                                    from.view().federation().homeOf(namespace).isEmpty());
                    return ResultPage.of(from, namespaces, size, namespace -> true, tokens::after);
                });
    }

    /** Returns the changes after a revision of the keys with a prefix that the caller may read. Waits if there are none yet. */
    public CompletableFuture<KeyChanges> watch(
            ApiCaller caller, QualifiedName names, long afterRevision, Duration wait, CompletionStage<?> cancelled) {
        QualifiedName prefix = LockAndKeyValidator.prefix("prefix", names);
        FieldValidator.number("after_revision", afterRevision, 1, Long.MAX_VALUE);
        BlockingReader.Wait changed = new BlockingReader.Wait(
                ChangeTopic.keyPrefix(prefix),
                view -> !view.keys().isUnchangedSince(prefix, afterRevision),
                caller.timeoutAtMost(wait),
                cancelled);
        return view(caller, prefix.namespace(), ReadConsistencyParameters.LINEARIZABLE, changed)
                .thenApply(from -> changes(from, prefix, afterRevision));
    }

    /** Returns a view to a caller that may read any key of a namespace. Results must be filtered with {@link #mayRead}. */
    public CompletableFuture<AuthorizedReadView> view(
            ApiCaller caller, String namespace, ReadConsistencyParameters read, BlockingReader.@Nullable Wait wait) {
        requireEnabled();
        return reads.view(caller, toList(namespace), read, wait);
    }

    /** Returns this node's state without authorizing anyone, to derive the conditions of a write from. */
    public CatalogView localView() {
        return reads.localView();
    }

    /** Returns true if the caller of a view may read a key. */
    public static boolean mayRead(AuthorizedReadView from, QualifiedName key) {
        return from.permissions().allows(RequiredPermission.onName(AccessVerb.KV_READ, key));
    }

    /**
     * Returns a hash of the rules by which {@link #mayRead} filters the keys with a prefix, or 0 if the caller may read the whole namespace.
     * Changes continue a list only if both have the same tag.
     */
    public static long resumeTag(AuthorizedReadView from, QualifiedName prefix) {
        List<String> patterns = from.permissions()
                .patterns(
                        AccessVerb.KV_READ,
                        LockAndKeyValidator.prefix("prefix", prefix).namespace());
        if (patterns.contains(AccessRule.ALL)) {
            return 0;
        }
        Fingerprint hash = new Fingerprint(0);
        patterns.forEach(hash::add);
        return hash.value();
    }

    /** Returns an upper bound on the encoded size of a key in a response. {@code entry} is null for a deleted key. */
    public static int responseBytes(QualifiedName key, @Nullable KeyValue entry) {
        return ENTRY_BYTES
                + key.name().getBytes(StandardCharsets.UTF_8).length
                + (entry == null ? 0 : entry.value().size());
    }

    private static RequiredPermission toList(String namespace) {
        return RequiredPermission.of(AccessVerb.KV_READ, AccessScope.ofList(namespace));
    }

    private static KeyChanges changes(AuthorizedReadView from, QualifiedName prefix, long afterRevision) {
        KeyValueImage keys = from.view().keys();
        KeyChanges resync = new KeyChanges(from, List.of(), List.of(), keys.revision(), true);
        if (!keys.knowsChangesAfter(prefix, afterRevision)) {
            return resync;
        }
        List<KeyRevision> changes = new ArrayList<>();
        long revision = keys.revision();
        long bytes = 0;
        for (Iterator<KeyRevision> rest = keys.changesAfter(prefix, afterRevision)
                        .filter(change -> mayRead(from, change.key()))
                        .iterator();
                rest.hasNext(); ) {
            KeyRevision change = rest.next();
            bytes += responseBytes(change.key(), keys.entries().get(change.key()));
            if (bytes > MAX_RESPONSE_BYTES) {
                changes.removeIf(partial -> partial.revision() == change.revision());
                if (changes.isEmpty()) {
                    return resync; // one deletion of a large prefix
                }
                revision = change.revision() - 1;
                break;
            }
            changes.add(change);
        }
        return new KeyChanges(
                from,
                changes.stream()
                        .flatMap(change -> Stream.ofNullable(keys.entries().get(change.key())))
                        .toList(),
                changes.stream()
                        .map(KeyRevision::key)
                        .filter(key -> !keys.entries().containsKey(key))
                        .map(QualifiedName::name)
                        .toList(),
                revision,
                false);
    }

    private boolean isAttached(KeyTransaction command, KeyOperation release) {
        KeyValue entry = reads.localView().keys().entries().get(new QualifiedName(command.namespace(), release.key()));
        return entry != null && entry.sessionId() != 0 && entry.sessionId() == release.sessionId();
    }

    /**
     * Rejects a value that is too large to be proposed in the same way as apply rejects a smaller one that exceeds the limit. Authorizes the
     * caller first, because the error has the position of the log.
     */
    private CompletableFuture<Written> rejectOversized(ApiCaller caller, QualifiedName name) {
        RequiredPermission need = RequiredPermission.onName(AccessVerb.KV_WRITE, LockAndKeyValidator.key("key", name));
        return reads.view(caller, need, ReadConsistencyParameters.LOCAL, null).thenApply(from -> {
            StateVersion state = from.state();
            throw new CommandRejectedException(
                    new CommandPosition(state.revision(), state.logIndex(), 0, state.timeMillis()),
                    RejectionReason.VALUE_TOO_LARGE,
                    from.view().keys().scalars().limits().maxValueBytes());
        });
    }

    public void requireEnabled() {
        if (!enabled) {
            throw new ApiException(
                    ErrorCode.KV_DISABLED, "the key-value store is disabled: set kv.enabled: true on every node");
        }
    }
}
