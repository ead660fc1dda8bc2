package io.serviceregistry.node.protocol.consul.kv;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.node.api.operation.KeyValueOperations;
import io.serviceregistry.node.api.validation.LockAndKeyValidator;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kv.ByteValue;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyOperation.Type;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.NamespaceSelector;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulIndexes;
import io.serviceregistry.node.protocol.consul.model.ConsulReadOptions;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.SharedResponseCache;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Serves {@code /v1/kv}. The {@code X-Consul-Index} of a read is the {@linkplain ConsulIndexes index} of the last write or deletion of its key or prefix, so a write
 * elsewhere in the store neither wakes a blocking query nor changes its index. Thread-safe and non-blocking.
 */
record ConsulKeyHandler(
        KeyValueOperations keys, ConsulCatalogCache catalogs, ConsulKeyWriter writer, ConsulKvResponses responses) {
    private static final Pattern SLASHES = Pattern.compile("/{2,}");

    /** Identifies the requests that can share a list. {@code generation} changes whenever the state is replaced. */
    private record ListKey(
            long generation,
            QualifiedName prefix,
            boolean keysOnly,
            String separator,
            Optional<List<AccessRule>> rules) {}

    CompletableFuture<HttpResponse> serve(ConsulRequest call) {
        QualifiedName key = key(call);
        HttpMethod method = call.request().method();
        boolean prefix =
                (method != HttpMethod.PUT && call.has("recurse")) || (method == HttpMethod.GET && call.has("keys"));
        if (key.name().isEmpty() && !prefix) {
            throw ConsulApiException.invalid("Missing key name");
        }
        if (method == HttpMethod.GET) {
            return prefix ? list(call, key) : get(call, key);
        }
        return (method == HttpMethod.PUT ? put(call, key.name()) : delete(call, key.name()))
                .thenApply(ConsulKvResponses::small);
    }

    private CompletableFuture<HttpResponse> get(ConsulRequest call, QualifiedName key) {
        ConsulReadOptions options = ConsulReadOptions.of(call);
        Predicate<CatalogView> isChanged = view -> {
            ConsulIndexes indexes = ConsulIndexes.of(view);
            return indexes.isForeign(options, view.keys().revision())
                    || indexes.toIndex(view.keys().keyRevision(key)) > options.index();
        };
        return keys.get(
                        call.caller(),
                        key,
                        options.consistency(),
                        responses.waitFor(call, options, ChangeTopic.key(key), isChanged))
                .thenCompose(result -> {
                    ConsulIndexes indexes = ConsulIndexes.of(result.from().view());
                    long index = indexes.toIndex(result.from().view().keys().keyRevision(key));
                    KeyValue entry = result.entry().orElse(null);
                    ResponseHeadersBuilder headers = responses.headers(
                            entry == null ? HttpStatus.NOT_FOUND : HttpStatus.OK, call, result.from(), index);
                    if (entry == null) {
                        return completedFuture(
                                HttpResponse.of(headers.build())); // Spring Cloud Consul fails on a 404 that has a body
                    }
                    long bytes = ConsulKvResponses.estimate(1, entry.size());
                    if (!call.has("raw")) {
                        return ConsulKvResponses.sendJson(
                                call,
                                responses.lookups(),
                                bytes,
                                headers,
                                ConsulKvResponses.array(Stream.of(ConsulKvResponses.entry(entry, indexes))));
                    }
                    // A browser must not run a stored value with this node's origin.
                    headers.contentType(MediaType.PLAIN_TEXT_UTF_8)
                            .add("X-Content-Type-Options", "nosniff")
                            .add("Content-Security-Policy", "sandbox");
                    return ConsulKvResponses.send(
                            call,
                            responses.lookups(),
                            bytes,
                            headers.build(),
                            out -> out.write(entry.value().array()));
                });
    }

    private CompletableFuture<HttpResponse> list(ConsulRequest call, QualifiedName prefix) {
        ConsulReadOptions options = ConsulReadOptions.of(call);
        boolean everywhere = NamespaceSelector.isAll(prefix.namespace());
        Predicate<CatalogView> isChanged = view -> {
            ConsulIndexes indexes = ConsulIndexes.of(view);
            long revision = view.keys().revision();
            long known = Math.min(indexes.toRevision(options.index()), revision);
            return indexes.isForeign(options, revision)
                    || (everywhere ? known < revision : !view.keys().isUnchangedSince(prefix, known));
        };
        // Consul also accepts its former misspelling.
        String separator = call.has("separator") ? call.parameter("separator") : call.parameter("seperator");
        long generation = catalogs.generation();
        return keys.view(
                        call.caller(),
                        prefix.namespace(),
                        options.consistency(),
                        responses.waitFor(
                                call,
                                options,
                                everywhere ? ChangeTopic.ALL_KEYS : ChangeTopic.keyPrefix(prefix),
                                isChanged))
                .thenCompose(from -> {
                    boolean filtered = !from.permissions()
                            .allows(RequiredPermission.of(AccessVerb.KV_READ, AccessScope.ofPrefix(prefix)));
                    ListKey key = new ListKey(
                            generation,
                            prefix,
                            call.has("keys"),
                            separator,
                            filtered ? Optional.of(from.permissions().rules()) : Optional.empty());
                    KeyValueImage store = from.view().keys();
                    long count = withPrefix(store, prefix)
                            .mapToLong(Collection::size)
                            .sum();
                    long bytes = ConsulKvResponses.estimate(
                            count,
                            key.keysOnly() || count == 0
                                    ? 0
                                    : store.bytes() * count / store.entries().size());
                    return responses
                            .shared(call, key, store.revision(), bytes, () -> content(key, from))
                            .thenCompose(shared -> {
                                ResponseHeadersBuilder headers = responses.headers(
                                        shared.headers().status(),
                                        call,
                                        from,
                                        shared.headers().getLong("X-Consul-Index", 1));
                                if (filtered) {
                                    headers.add("X-Consul-Results-Filtered-By-ACLs", "true");
                                }
                                return shared.body().length() == 0
                                        ? completedFuture(HttpResponse.of(headers.build()))
                                        : MemoryLimitedResponses.sendShared(
                                                call.context(),
                                                headers.contentType(MediaType.JSON)
                                                        .build(),
                                                shared.body());
                            });
                });
    }

    private static SharedResponseCache.Content content(ListKey list, AuthorizedReadView from) {
        KeyValueImage store = from.view().keys();
        ConsulIndexes indexes = ConsulIndexes.of(from.view());
        boolean everywhere = NamespaceSelector.isAll(list.prefix().namespace());
        List<KeyValue> entries = withPrefix(store, list.prefix())
                .flatMap(Collection::stream)
                .filter(entry -> KeyValueOperations.mayRead(from, entry.key()))
                .toList();
        boolean missing =
                entries.isEmpty() && !(list.keysOnly() && list.prefix().name().isEmpty());
        Stream<?> elements = list.keysOnly()
                ? entries.stream()
                        .map(entry -> upToSeparator(entry.key().name(), list))
                        .distinct()
                : entries.stream().map(entry -> {
                    ObjectNode json = ConsulKvResponses.entry(entry, indexes);
                    return everywhere ? json.put("Namespace", entry.key().namespace()) : json;
                });
        return new SharedResponseCache.Content(
                store.revision(),
                ResponseHeaders.builder(missing ? HttpStatus.NOT_FOUND : HttpStatus.OK)
                        .addLong(
                                "X-Consul-Index",
                                indexes.toIndex(everywhere ? store.revision() : store.prefixRevision(list.prefix())))
                        .build(),
                missing ? out -> {} : ConsulKvResponses.json(ConsulKvResponses.array(elements)));
    }

    /** Returns the entries with a prefix in each namespace that it selects. */
    private static Stream<Collection<KeyValue>> withPrefix(KeyValueImage store, QualifiedName prefix) {
        Stream<String> namespaces = NamespaceSelector.isAll(prefix.namespace())
                ? store.namespacesAfter("").filter(each -> NamespaceSelector.covers(prefix.namespace(), each))
                : Stream.of(prefix.namespace());
        return namespaces.map(
                each -> store.withPrefix(new QualifiedName(each, prefix.name())).values());
    }

    private static String upToSeparator(String key, ListKey list) {
        int at = list.separator().isEmpty()
                ? -1
                : key.indexOf(list.separator(), list.prefix().name().length());
        return at < 0 ? key : key.substring(0, at + list.separator().length());
    }

    private CompletableFuture<Boolean> put(ConsulRequest call, String key) {
        requireAtMostOne(call, "cas", "acquire", "release");
        int size = call.request().content().length();
        if (size > LockAndKeyValidator.MAX_TRANSACTION_BYTES) {
            throw new ConsulApiException(
                    413,
                    "Request body(" + size + " bytes) too large: kv.max-value-size is at most "
                            + LockAndKeyValidator.MAX_TRANSACTION_BYTES + " bytes");
        }
        ByteValue value = ByteValue.wrap(call.request().content().array());
        long flags = call.has("flags") ? unsigned(call, "flags") : 0;
        if (!call.has("acquire") && !call.has("release")) {
            KeyOperation set = new KeyOperation(Type.SET, key, value, flags, 0);
            return call.has("cas")
                    ? tryWrite(call, KeyOperation.of(Type.CHECK_REVISION, key, expectedRevision(call, key)), set)
                    : tryWrite(call, set);
        }
        String session = call.parameter(call.has("acquire") ? "acquire" : "release");
        if (session.isEmpty()) {
            throw new ConsulApiException(500, "missing session");
        }
        return tryWrite(
                        call,
                        new KeyOperation(
                                call.has("acquire") ? Type.ACQUIRE : Type.RELEASE,
                                key,
                                value,
                                flags,
                                ConsulSession.id(session)))
                .exceptionallyCompose(failure -> failedFuture(
                        ConsulKeyWriter.findRejection(failure, RejectionReason.SESSION_NOT_FOUND)
                                        .isPresent()
                                ? new ConsulApiException(500, ConsulSession.invalidSession(session))
                                : failure));
    }

    private CompletableFuture<Boolean> delete(ConsulRequest call, String key) {
        requireAtMostOne(call, "cas", "recurse");
        KeyOperation delete = KeyOperation.of(call.has("recurse") ? Type.DELETE_PREFIX : Type.DELETE, key, 0);
        if (!call.has("cas")) {
            return tryWrite(call, delete);
        }
        long revision = expectedRevision(call, key);
        // Consul reports success for any index if the key does not exist.
        return tryWrite(call, KeyOperation.of(Type.CHECK_REVISION, key, revision), delete)
                .thenCompose(deleted -> deleted || revision == 0
                        ? completedFuture(deleted)
                        : tryWrite(call, KeyOperation.of(Type.CHECK_REVISION, key, 0), delete));
    }

    /** The local state suffices, because only a key that is unchanged since a restore is looked up, and apply checks the revision. */
    private long expectedRevision(ConsulRequest call, String key) {
        CatalogView view = keys.localView();
        return ConsulIndexes.of(view)
                .expectedRevision(
                        unsigned(call, "cas"), view.keys().entries().get(new QualifiedName(catalogs.namespace(), key)));
    }

    /** Applies a transaction, and returns false if one of its conditions does not hold. */
    private CompletableFuture<Boolean> tryWrite(ConsulRequest call, KeyOperation... operations) {
        return writer.write(call, catalogs.namespace(), List.of(operations))
                .thenApply(revision -> true)
                .exceptionallyCompose(
                        failure -> ConsulKeyWriter.findRejection(failure, RejectionReason.CONDITION_FAILED)
                                        .isPresent()
                                ? completedFuture(false)
                                : failedFuture(failure));
    }

    /** Returns the requested key or prefix. Consul redirects a path with repeated slashes to the path with single ones. */
    private QualifiedName key(ConsulRequest call) {
        String name = SLASHES.matcher('/' + call.name()).replaceAll("/").substring(1);
        return new QualifiedName(
                catalogs.namespace(),
                LockAndKeyValidator.prefix("key", new QualifiedName("default", name))
                        .name());
    }

    private static void requireAtMostOne(ConsulRequest call, String... parameters) {
        List<String> given = Stream.of(parameters).filter(call::has).toList();
        if (given.size() > 1) {
            throw ConsulApiException.invalid("Conflicting flags: " + String.join(" and ", given));
        }
    }

    private static long unsigned(ConsulRequest call, String parameter) {
        return ConsulTransaction.unsigned('?' + parameter, call.parameter(parameter));
    }
}
