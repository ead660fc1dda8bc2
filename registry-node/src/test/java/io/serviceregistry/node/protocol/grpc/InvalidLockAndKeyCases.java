package io.serviceregistry.node.protocol.grpc;

import io.serviceregistry.node.protocol.grpc.InvalidRequestCases.Row;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Invalid values for the requests of locks and keys, in the notation of {@link InvalidRequestCases}. A row may name several requests. */
final class InvalidLockAndKeyCases {
    /** Request fields that accept any value. */
    static final Set<String> UNCONSTRAINED = Set.of(
            "CloseSessionRequest.if_etag",
            "ListSessionsRequest.session_id",
            "ListSessionsRequest.with_holdings",
            "WatchLockRequest.known_revision",
            "ListKeysRequest.keys_only",
            "PutKeyRequest.flags",
            "PutKeyRequest.if_revision",
            "DeleteKeyRequest.prefix",
            "TransactRequest.deletions.prefix",
            "TransactRequest.writes.flags");

    private static final String ROWS = """
            OpenSession CloseSession ListSessions AcquireLock ReleaseLock GetLock WatchLock ListLocks | namespace | namespace: 'a b' | namespace
            GetKey ListKeys WatchKeys PutKey DeleteKey Transact | namespace | namespace: 'a b' | namespace
            OpenSession AcquireLock ReleaseLock GetLock WatchLock | name | !name | name
            OpenSession AcquireLock ReleaseLock GetLock WatchLock | name | name: '@513@' | name
            OpenSession AcquireLock ReleaseLock GetLock WatchLock | name | name: '\\000' | name
            GetKey PutKey DeleteKey | key | !key | key
            GetKey PutKey DeleteKey | key | key: '@1025@' | key
            GetKey PutKey DeleteKey | key | key: '\\000' | key
            GetKey PutKey DeleteKey | key | key: 'a\\357\\277\\277' | key
            ListSessions ListLocks ListKeys WatchKeys | prefix | prefix: '@1025@' | prefix
            ListLocks ListKeys WatchKeys | prefix | prefix: 'a\\000' | prefix
            ListSessions ListLocks ListKeys DescribeKeyStore | page_size | page_size: 1001 | page_size
            ListSessions ListLocks ListKeys DescribeKeyStore | page_token | page_token: 'x' | page token
            ListSessions GetLock ListLocks GetKey ListKeys | read.consistency | read { consistency: CONSISTENCY_AT_LEAST } | read.consistency
            CloseSession AcquireLock ReleaseLock | session_id | !session_id | session_id
            CloseSession AcquireLock ReleaseLock PutKey | session_id | session_id: 18446744073709551615 | session_id
            AcquireLock WatchLock WatchKeys | wait_millis | wait_millis: 18446744073709551615 | wait_millis
            OpenSession | ttl_millis | ttl_millis: 999 | ttl_millis
            OpenSession | ttl_millis | ttl_millis: 86400001 | ttl_millis
            AcquireLock | value | value: '@513@' | value
            WatchKeys | after_revision | !after_revision | after_revision
            WatchKeys | after_revision | after_revision: 18446744073709551615 | after_revision
            PutKey | value | value: '@524289@' | too large
            DeleteKey | if_revision | if_revision: 1 prefix: true | if_revision
            Transact | writes | !writes | writes
            Transact | writes | *64(writes { key: 'k#' })* | conditions, deletions and writes
            Transact | writes.key | writes { key: '' } | key
            Transact | writes.value | *2(writes { key: 'k#' value: '@262145@' })* | value
            Transact | writes.session_id | writes { key: 'b' session_id: 18446744073709551615 } | session_id
            Transact | deletions.key | deletions { key: '' } | key
            Transact | conditions.key | conditions { key: '@1025@' } | key
            Transact | conditions.lock | conditions { lock: '@1025@' token: 1 } | lock
            Transact | conditions.token | conditions { lock: 'a' } | conditions[0]
            Transact | conditions.revision | conditions { lock: 'a' token: 1 revision: 1 } | conditions[0]
            """;

    /** Marks the cases that expect {@code VALUE_TOO_LARGE} instead of {@code INVALID_FIELD}. */
    static final String TOO_LARGE = "too large";

    private InvalidLockAndKeyCases() {}

    static List<Row> rows() {
        return ROWS.lines()
                .map(InvalidRequestCases::row)
                .flatMap(row -> Stream.of(row.request().split(" "))
                        .map(method -> new Row(method + "Request", row.field(), row.text(), row.named())))
                .toList();
    }
}
