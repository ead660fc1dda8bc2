package io.serviceregistry.node.protocol.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Test cases with an invalid value for every field of every request of the public API.
 *
 * <p>A row has four columns: the request type, the field under test, the Protobuf text that is merged into a valid request, and the field
 * path that the error must report. In the text, {@code @5@} expands to five letters, {@code *3(x #)*} to three copies of x with {@code #}
 * replaced by 0..2, and {@code !a.b} clears a field.
 */
final class InvalidRequestCases {
    /** One invalid request, and the field path that its error must report. */
    record Row(String request, String field, String text, String named) {
        /** Returns the invalid request, derived from the given valid one. */
        Message applyTo(Message valid) {
            Message.Builder builder = valid.toBuilder();
            if (text.startsWith("!")) {
                clear(builder, text.substring(1));
                return builder.build();
            }
            try {
                TextFormat.merge(expanded(text), builder);
            } catch (TextFormat.ParseException e) {
                throw new AssertionError(this.toString(), e);
            }
            return builder.build();
        }
    }

    /** Marks the cases that expect {@code INVALID_PAGE_TOKEN} instead of {@code INVALID_FIELD}. */
    static final String PAGE_TOKEN = "page token";

    /** Request fields that accept any value. */
    static final Set<String> UNCONSTRAINED = Set.of(
            // A reason is cleaned and cut instead, so that it never prevents a deregistration.
            "DeregisterRequest.reason",
            "DeregisterRequest.crashed",
            "ListMembersRequest.without_status",
            "RevokeGrantRequest.if_etag",
            "DeleteNamespaceRequest.dry_run",
            "DeleteNamespaceRequest.force",
            "DrainRequest.dry_run",
            "DrainRequest.if_available",
            "DrainRequest.if_etag",
            "UndrainRequest.if_etag",
            "ClearWeightOverrideRequest.if_etag",
            "ReleaseHoldRequest.if_available",
            "PreviewClearRequest.weight",
            "ShiftTrafficRequest.dry_run",
            "ShiftTrafficRequest.if_available",
            "ShiftTrafficRequest.if_etag",
            "WatchRequest.bookmark_sharing.group_id",
            "WatchRequest.bookmark_sharing.watch_id",
            "WatchRequest.resume.founding_id",
            "WatchRequest.resume.resume_tag",
            "KeepAliveRequest.bookmark_group_id",
            "KeepAliveRequest.correlation_id",
            "DiscoverRequest.without_lease_state",
            "RegisterRequest.instance.checks.since_millis",
            "RegisterRequest.instance.checks.probe.skip_verify",
            "UpdateRequest.checks.checks.since_millis",
            "UpdateRequest.checks.checks.probe.skip_verify",
            "ReportCheckRequest.probe.skip_verify");

    static final Map<String, String> VALID = Map.ofEntries(
            Map.entry("RegisterRequest", "request_id { client_id: 'c' sequence: 1 } instance { " + key() + " }"),
            Map.entry("RenewRequest", ""),
            Map.entry("BackupRequest", ""),
            Map.entry("ImportInstanceRequest", "instance { spec { key { service: 'imported' instance_id: 'a' } } }"),
            Map.entry("KeepAliveRequest", ""),
            Map.entry("UpdateRequest", "request_id { client_id: 'c' sequence: 1 } weight: 1 " + key()),
            Map.entry(
                    "ReportCheckRequest",
                    "request_id { client_id: 'c' sequence: 1 } name: 'a' status: CHECK_STATUS_PASSING " + key()),
            Map.entry("DeregisterRequest", "request_id { client_id: 'c' sequence: 1 } " + key()),
            Map.entry("DiscoverRequest", "service: 'payments'"),
            Map.entry("GetInstanceRequest", key()),
            Map.entry("ListServicesRequest", ""),
            Map.entry("ListNamespacesRequest", ""),
            Map.entry("ListChangesRequest", ""),
            Map.entry("WatchRequest", "services: 'payments' resume { cluster_id: 'local' }"),
            Map.entry("StatusRequest", ""),
            Map.entry("ListMembersRequest", ""),
            Map.entry("ListClusterEventsRequest", ""),
            Map.entry("TransferLeadershipRequest", ""),
            Map.entry(
                    "AddMemberRequest",
                    "node_id: 'n4' grpc_address: 'h:1' peer_address: 'h:2' raft_address: 'h:3' http_address: 'h:4'"),
            Map.entry("RemoveMemberRequest", "node_id: 'n2'"),
            Map.entry("BootstrapClusterRequest", ""),
            Map.entry("FinalizeUpgradeRequest", ""),
            Map.entry("ReplaceMemberRequest", "node_id: 'n2'"),
            Map.entry(
                    "SetOverrideRequest",
                    "request_id { client_id: 'c' sequence: 1 } status: EFFECTIVE_STATUS_DOWN " + key()),
            Map.entry("ClearOverrideRequest", "request_id { client_id: 'c' sequence: 1 } " + key()),
            Map.entry("ListOverridesRequest", ""),
            Map.entry(
                    "SetWeightOverrideRequest",
                    "request_id { client_id: 'c' sequence: 1 } service: 'payments' weight: 5"),
            Map.entry("ClearWeightOverrideRequest", "request_id { client_id: 'c' sequence: 1 } service: 'payments'"),
            Map.entry("ListWeightOverridesRequest", ""),
            Map.entry("SearchHistoryRequest", ""),
            Map.entry("ListLossesRequest", ""),
            Map.entry("ListHoldsRequest", ""),
            Map.entry("ExplainTrafficRequest", "service: 'payments'"),
            Map.entry(
                    "ExtendHoldRequest",
                    "request_id { client_id: 'c' sequence: 1 } service: 'payments' min_remaining_millis: 1000"),
            Map.entry("DeleteNamespaceRequest", "request_id { client_id: 'c' sequence: 1 } namespace: 'shop'"),
            Map.entry("SetQuotaRequest", "request_id { client_id: 'c' sequence: 1 } max_instances: 5"),
            Map.entry(
                    "DrainRequest",
                    "request_id { client_id: 'c' sequence: 1 } group { namespace: 'default' zone: 'a' }"),
            Map.entry("PreviewClearRequest", "group { zone: 'a' }"),
            Map.entry("UndrainRequest", "request_id { client_id: 'c' sequence: 1 } group { zone: 'a' }"),
            Map.entry(
                    "ShiftTrafficRequest",
                    "request_id { client_id: 'c' sequence: 1 } service: 'payments' selector: 'a' share_percent: 5"),
            Map.entry("ListUsageRequest", ""),
            Map.entry("WhoAmIRequest", ""),
            Map.entry("DescribeSignOnRequest", ""),
            Map.entry("SetGrantRequest", "request_id { client_id: 'c' sequence: 1 } who: 'jwt:ana'"),
            Map.entry(
                    "RotateTokenRequest", "request_id { client_id: 'c' sequence: 1 } who: 'token:a' overlap_millis: 0"),
            Map.entry("RevokeGrantRequest", "request_id { client_id: 'c' sequence: 1 } who: 'jwt:ana'"),
            Map.entry("ListGrantsRequest", ""),
            Map.entry("SetAccessModeRequest", "request_id { client_id: 'c' sequence: 1 } mode: ACCESS_MODE_CLOSED"),
            Map.entry("OpenSessionRequest", "request_id { client_id: 'c' sequence: 1 } name: 'a'"),
            Map.entry("CloseSessionRequest", "request_id { client_id: 'c' sequence: 1 } session_id: 99"),
            Map.entry("AcquireLockRequest", "request_id { client_id: 'c' sequence: 1 } name: 'a' session_id: 99"),
            Map.entry("ResumeLocksRequest", "request_id { client_id: 'c' sequence: 1 }"),
            Map.entry("ReleaseLockRequest", "request_id { client_id: 'c' sequence: 1 } name: 'a' session_id: 99"),
            Map.entry("ListSessionsRequest", ""),
            Map.entry("GetLockRequest", "name: 'a'"),
            Map.entry("WatchLockRequest", "name: 'a' known_revision: 5"),
            Map.entry("ListLocksRequest", ""),
            Map.entry("GetKeyRequest", "key: 'a'"),
            Map.entry("ListKeysRequest", ""),
            Map.entry("DescribeKeyStoreRequest", ""),
            Map.entry("WatchKeysRequest", "after_revision: 999"),
            Map.entry("PutKeyRequest", "request_id { client_id: 'c' sequence: 1 } key: 'a'"),
            Map.entry("DeleteKeyRequest", "request_id { client_id: 'c' sequence: 1 } key: 'a'"),
            Map.entry("TransactRequest", "request_id { client_id: 'c' sequence: 1 } writes { key: 'a' }"),
            Map.entry("ListMissingRightsRequest", ""),
            Map.entry("GetDiagnosticsRequest", ""),
            Map.entry("ListTopCallersRequest", ""),
            Map.entry("ListConsumersRequest", "service: 'payments'"),
            Map.entry("ListRemotesRequest", ""),
            Map.entry(
                    "SetRemoteRequest",
                    "request_id { client_id: 'c' sequence: 1 } remote { name: 'west' addresses: 'h:1' namespaces: 'a' }"),
            Map.entry("RemoveRemoteRequest", "request_id { client_id: 'c' sequence: 1 } name: 'north'"),
            Map.entry("ListHistoryRequest", "service: 'payments'"),
            Map.entry("ReleaseHoldRequest", "request_id { client_id: 'c' sequence: 1 } service: 'payments'"));

    static final List<Row> ROWS = """
            RegisterRequest | instance | !instance | instance
            RegisterRequest | instance.key | !instance.key | instance.key
            RegisterRequest | instance.endpoints.name | instance { endpoints { name: 'a b' uri: 'http://h:1' } } | instance.endpoints[0].name
            RegisterRequest | instance.endpoints.name | instance { endpoints { name: '@65@' uri: 'http://h:1' } } | instance.endpoints[0].name
            RegisterRequest | instance.endpoints.name | instance { *2(endpoints { name: 'a' uri: 'http://h:1' })* } | instance.endpoints[1].name
            RegisterRequest | instance.endpoints.uri | instance { endpoints { uri: 'http://h:1' } endpoints { uri: 'h:1' } } | instance.endpoints[1].uri
            RegisterRequest | instance.endpoints.uri | instance { endpoints { uri: 'http://h:1/@2048@' } } | instance.endpoints[0].uri
            RegisterRequest | instance.endpoints | instance { *17(endpoints { uri: 'http://h:1' })* } | instance.endpoints
            RegisterRequest | instance.metadata.key | instance { metadata { key: 'a b' value: '' } } | instance.metadata.key
            RegisterRequest | instance.metadata.key | instance { metadata { key: '' value: '' } } | instance.metadata.key
            RegisterRequest | instance.metadata.key | instance { metadata { key: '@129@' value: '' } } | instance.metadata.key
            RegisterRequest | instance.metadata.value | instance { metadata { key: 'a' value: '@8192@' } } | instance.metadata.value
            RegisterRequest | instance.metadata | instance { *65(metadata { key: 'k#' value: '' })* } | instance.metadata
            RegisterRequest | instance.tags | instance { tags: 'a' tags: 'a b' } | instance.tags[1]
            RegisterRequest | instance.tags | instance { tags: '@129@' } | instance.tags[0]
            RegisterRequest | instance.tags | instance { *65(tags: 't#')* } | instance.tags
            RegisterRequest | instance.exclusive_tags | instance { exclusive_tags: 'Primary' } | instance.exclusive_tags
            RegisterRequest | instance.exclusive_tags | instance { *9(exclusive_tags: 't#')* } | instance.exclusive_tags
            RegisterRequest | instance.withheld_tags | instance { withheld_tags: 'a b' } | instance.withheld_tags
            RegisterRequest | instance.zone | instance { zone: '@65@' } | instance.zone
            RegisterRequest | instance.zone | instance { zone: 'a/b' } | instance.zone
            RegisterRequest | instance.weight | instance { weight: 1000001 } | instance.weight
            RegisterRequest | instance.weight | instance { weight: 4294967295 } | instance.weight
            RegisterRequest | instance.status | instance { status: 99 } | instance.status
            RegisterRequest | instance.checks.name | instance { checks { name: '' status: CHECK_STATUS_PASSING } } | instance.checks[0].name
            RegisterRequest | instance.checks.name | instance { *2(checks { name: 'a' status: CHECK_STATUS_PASSING })* } | instance.checks[1].name
            RegisterRequest | instance.checks.status | instance { checks { name: 'a' } } | instance.checks[0].status
            RegisterRequest | instance.checks.status | instance { checks { name: 'a' status: 99 } } | instance.checks[0].status
            RegisterRequest | instance.checks.output | instance { checks { name: 'a' status: CHECK_STATUS_PASSING output: '@1025@' } } | instance.checks[0].output
            RegisterRequest | instance.checks | instance { *17(checks { name: 'a#' status: CHECK_STATUS_PASSING })* } | instance.checks
            RegisterRequest | instance.lease.ttl_millis | instance { lease { ttl_millis: 0 } } | instance.lease.ttl_millis
            RegisterRequest | instance.lease.ttl_millis | instance { lease { ttl_millis: 999 } } | instance.lease.ttl_millis
            RegisterRequest | instance.lease.ttl_millis | instance { lease { ttl_millis: 86400001 } } | instance.lease.ttl_millis
            RegisterRequest | instance.lease.ttl_millis | instance { lease { ttl_millis: 18446744073709551615 } } | instance.lease.ttl_millis
            RegisterRequest | instance.lease.no_ttl | instance { lease { no_ttl: false } } | instance.lease.no_ttl
            RegisterRequest | instance.lease.remove_after_millis | instance { lease { remove_after_millis: 604800001 } } | instance.lease.remove_after_millis
            RegisterRequest | instance.lease.remove_after_millis | instance { lease { remove_after_millis: 18446744073709551615 } } | instance.lease.remove_after_millis
            RegisterRequest | instance.lease.never_remove | instance { lease { never_remove: false } } | instance.lease.never_remove
            RegisterRequest | if_absent | if_absent: false | if_absent
            RegisterRequest | previous_lease_id | previous_lease_id: 0 | previous_lease_id
            RegisterRequest | previous_lease_id | previous_lease_id: 18446744073709551615 | previous_lease_id
            RenewRequest | lease_ids | | lease_ids
            RenewRequest | lease_ids | lease_ids: 1 lease_ids: 0 | lease_ids[1]
            RenewRequest | lease_ids | lease_ids: 18446744073709551615 | lease_ids[0]
            RenewRequest | lease_ids | lease_ids: 7 lease_ids: 5 lease_ids: 7 | lease_ids
            RenewRequest | lease_ids | *10001(lease_ids: 1#)* | lease_ids
            KeepAliveRequest | lease_ids | | lease_ids
            KeepAliveRequest | lease_ids | lease_ids: 0 | lease_ids[0]
            KeepAliveRequest | lease_ids | lease_ids: 5 lease_ids: 5 | lease_ids
            UpdateRequest | status | !weight | status
            UpdateRequest | status | status: 99 | status
            UpdateRequest | lease_id | lease_id: 18446744073709551615 | lease_id
            UpdateRequest | expected_revision | expected_revision: 18446744073709551615 | expected_revision
            UpdateRequest | metadata.entries.key | metadata { entries { key: 'a b' value: '' } } | metadata.entries.key
            UpdateRequest | metadata.entries.value | metadata { entries { key: 'a' value: '@8192@' } } | metadata.entries.value
            UpdateRequest | checks.checks.name | checks { checks { name: 'a b' status: CHECK_STATUS_PASSING } } | checks.checks[0].name
            UpdateRequest | checks.checks.status | checks { checks { name: 'a' status: 99 } } | checks.checks[0].status
            UpdateRequest | checks.checks.output | checks { checks { name: 'a' status: CHECK_STATUS_PASSING output: '@1025@' } } | checks.checks[0].output
            UpdateRequest | weight | weight: 0 | weight
            UpdateRequest | weight | weight: 1000001 | weight
            RegisterRequest | instance.checks.probe.endpoint | instance { checks { name: 'a' probe { kind: PROBE_KIND_TCP } } } | instance.checks[0].probe.endpoint
            RegisterRequest | instance.checks | instance { *9(checks { name: 'a#' probe { kind: PROBE_KIND_GRPC path: '@1000@' } })* } | instance.checks
            RegisterRequest | instance.checks.remove_after_millis | instance { checks { name: 'a' status: CHECK_STATUS_PASSING remove_after_millis: 604800001 } } | instance.checks[0].remove_after_millis
            UpdateRequest | checks.checks.remove_after_millis | checks { checks { name: 'a' status: CHECK_STATUS_PASSING remove_after_millis: 604800001 } } | checks.checks[0].remove_after_millis
            ReportCheckRequest | lease_id | lease_id: 18446744073709551615 | lease_id
            ReportCheckRequest | name | name: 'a b' | name
            ReportCheckRequest | status | !status | status
            ReportCheckRequest | output | output: '@1025@' | output
            DeregisterRequest | lease_id | lease_id: 18446744073709551615 | lease_id
            DiscoverRequest | namespace | namespace: 'a b' | namespace
            DiscoverRequest | namespace | namespace: '@256@' | namespace
            DiscoverRequest | service | !service | service
            DiscoverRequest | service | service: 'a/b' | service
            DiscoverRequest | filter | filter: 99 | filter
            DiscoverRequest | selector | selector: 'a in b' | selector
            DiscoverRequest | selector | selector: 'a=@1023@' | selector
            DiscoverRequest | preferred_zone | preferred_zone: 'a/b' | preferred_zone
            DiscoverRequest | preferred_zone | preferred_zone: '@65@' | preferred_zone
            DiscoverRequest | min_in_zone | min_in_zone: 1 | min_in_zone
            DiscoverRequest | min_in_zone | preferred_zone: 'a' min_in_zone: 100001 | min_in_zone
            DiscoverRequest | min_in_zone | preferred_zone: 'a' min_in_zone: 4294967295 | min_in_zone
            DiscoverRequest | limit | limit: 100001 | limit
            DiscoverRequest | limit | limit: 4294967295 | limit
            DiscoverRequest | page_token | page_token: 'payments' | page token
            DiscoverRequest | cluster | cluster: 'west' | cluster
            DiscoverRequest | min_healthy | min_healthy: 1 | min_healthy
            ListServicesRequest | cluster | cluster: 'west' | cluster
            WatchRequest | cluster | cluster: 'west' | cluster
            WatchRequest | min_healthy | min_healthy: 1 | min_healthy
            WatchRequest | selector | selector: '!' | selector
            ListServicesRequest | namespace | namespace: 'a b' | namespace
            ListServicesRequest | page_size | page_size: 1001 | page_size
            ListServicesRequest | page_size | page_size: 4294967295 | page_size
            ListServicesRequest | page_token | page_token: 'payments' | page token
            ListNamespacesRequest | page_size | page_size: 1001 | page_size
            ListNamespacesRequest | page_token | page_token: 'payments' | page token
            ListChangesRequest | namespace | namespace: 'a b' | namespace
            ListChangesRequest | service | service: 'a/b' | service
            ListChangesRequest | instance_id | instance_id: 'a b' | instance_id
            ListChangesRequest | reasons | reasons: CHANGE_REASON_LAPSED reasons: 99 | reasons[1]
            ListChangesRequest | since_millis | since_millis: 18446744073709551615 | since_millis
            ListChangesRequest | until_millis | until_millis: 18446744073709551615 | until_millis
            ListChangesRequest | page_size | page_size: 1001 | page_size
            ListChangesRequest | page_token | page_token: 'payments' | page token
            WatchRequest | namespace | namespace: 'a b' | namespace
            WatchRequest | services | services: 'a/b' | services[1]
            WatchRequest | services | services: '' | services[1]
            WatchRequest | services | services: '@256@' | services[1]
            WatchRequest | services | *100(services: 's#')* | services
            WatchRequest | filter | filter: 99 | filter
            WatchRequest | resume.cluster_id | !resume.cluster_id | resume.cluster_id
            WatchRequest | resume.cluster_id | resume { cluster_id: 'a b' } | resume.cluster_id
            WatchRequest | resume.revision | resume { revision: 18446744073709551615 } | resume.revision
            TransferLeadershipRequest | node_id | node_id: 'n9' | node_id
            AddMemberRequest | node_id | !node_id | node_id
            AddMemberRequest | node_id | node_id: 'a b' | node_id
            AddMemberRequest | grpc_address | !grpc_address | grpc_address
            AddMemberRequest | grpc_address | grpc_address: 'h' | grpc_address
            AddMemberRequest | peer_address | !peer_address | peer_address
            AddMemberRequest | peer_address | peer_address: 'h:0' | peer_address
            AddMemberRequest | raft_address | !raft_address | raft_address
            AddMemberRequest | raft_address | raft_address: 'h:65536' | raft_address
            AddMemberRequest | http_address | http_address: ':1' | http_address
            RemoveMemberRequest | node_id | !node_id | node_id
            RemoveMemberRequest | node_id | node_id: 'a b' | node_id
            ReplaceMemberRequest | node_id | !node_id | node_id
            ReplaceMemberRequest | node_id | node_id: 'a b' | node_id
            SetOverrideRequest | status | status: EFFECTIVE_STATUS_UP | status
            SetOverrideRequest | status | status: EFFECTIVE_STATUS_LAPSED | status
            SetOverrideRequest | status | !status | status
            SetOverrideRequest | status | status: 99 | status
            SetOverrideRequest | reason | reason: '@256@' | reason
            SetOverrideRequest | owner | owner: '@129@' | owner
            SetOverrideRequest | expires_after_millis | expires_after_millis: 2592000001 | expires_after_millis
            SetOverrideRequest | expires_after_millis | expires_after_millis: 18446744073709551615 | expires_after_millis
            ListOverridesRequest | namespace | namespace: 'a b' | namespace
            ListOverridesRequest | page_size | page_size: 1001 | page_size
            ListOverridesRequest | page_size | page_size: 4294967295 | page_size
            ListOverridesRequest | page_token | page_token: 'payments' | page token
            SetWeightOverrideRequest | namespace | namespace: 'a b' | namespace
            SetWeightOverrideRequest | service | !service | service
            SetWeightOverrideRequest | instance_id | instance_id: 'a b' | instance_id
            SetWeightOverrideRequest | selector | selector: 'a=' | selector
            SetWeightOverrideRequest | weight | !weight | weight
            SetWeightOverrideRequest | weight | weight: 1000001 | weight
            SetWeightOverrideRequest | reason | reason: '@256@' | reason
            SetWeightOverrideRequest | owner | owner: '@129@' | owner
            SetWeightOverrideRequest | expires_after_millis | expires_after_millis: 2592000001 | expires_after_millis
            ClearWeightOverrideRequest | namespace | namespace: 'a b' | namespace
            ClearWeightOverrideRequest | service | !service | service
            ClearWeightOverrideRequest | instance_id | instance_id: 'a b' | instance_id
            ClearWeightOverrideRequest | selector | selector: 'a=' | selector
            ListWeightOverridesRequest | namespace | namespace: 'a b' | namespace
            ListWeightOverridesRequest | page_size | page_size: 1001 | page_size
            ListWeightOverridesRequest | page_token | page_token: 'payments' | page token
            SearchHistoryRequest | namespace | namespace: 'a b' | namespace
            SearchHistoryRequest | service | service: 'a b' | service
            SearchHistoryRequest | zone | zone: 'a b' | zone
            SearchHistoryRequest | page_size | page_size: 1001 | page_size
            SearchHistoryRequest | page_token | page_token: 'payments' | page token
            ListLossesRequest | namespace | namespace: 'a b' | namespace
            ListLossesRequest | service | service: 'a b' | service
            ListLossesRequest | zone | zone: 'a b' | zone
            ListLossesRequest | page_size | page_size: 1001 | page_size
            ListLossesRequest | page_token | page_token: 'payments' | page token
            ListHoldsRequest | namespace | namespace: 'a b' | namespace
            ListHoldsRequest | service | service: 'a b' | service
            ListHoldsRequest | zone | zone: 'a b' | zone
            ListHoldsRequest | page_size | page_size: 1001 | page_size
            ListHoldsRequest | page_token | page_token: 'payments' | page token
            SearchHistoryRequest | instance_id | instance_id: 'a b' | instance_id
            SearchHistoryRequest | min_at_unix_millis | min_at_unix_millis: 18446744073709551615 | min_at_unix_millis
            SearchHistoryRequest | max_at_unix_millis | max_at_unix_millis: 1 min_at_unix_millis: 2 | max_at_unix_millis
            ExplainTrafficRequest | namespace | namespace: 'a b' | namespace
            ExplainTrafficRequest | service | service: 'a b' | service
            ExplainTrafficRequest | instance_id | instance_id: 'a b' | instance_id
            ExplainTrafficRequest | selector | selector: 'a b' | selector
            ExplainTrafficRequest | service | !service | service
            ExtendHoldRequest | namespace | namespace: 'a b' | namespace
            ExtendHoldRequest | service | service: 'a b' | service
            ExtendHoldRequest | min_remaining_millis | min_remaining_millis: 999 | min_remaining_millis
            ExtendHoldRequest | min_remaining_millis | min_remaining_millis: 86400001 | min_remaining_millis
            DrainRequest | group | !group | group
            DrainRequest | status | status: EFFECTIVE_STATUS_UP | status
            DrainRequest | reason | reason: '@256@' | reason
            DrainRequest | owner | owner: '@129@' | owner
            DrainRequest | expires_after_millis | expires_after_millis: 2592000001 | expires_after_millis
            DrainRequest | except_services | *101(except_services { service: 's#' })* | except_services
            DrainRequest | except_services.namespace | except_services { namespace: 'b' service: 'a' } | except_services
            DrainRequest | except_services.service | except_services { service: 'a b' } | except_services[0].service
            UndrainRequest | group | !group | group
            PreviewClearRequest | group | !group | group
            ShiftTrafficRequest | namespace | namespace: 'a b' | namespace
            ShiftTrafficRequest | service | !service | service
            ShiftTrafficRequest | instance_id | instance_id: 'a' | selector
            ShiftTrafficRequest | selector | !selector | selector
            ShiftTrafficRequest | weight | weight: 0 | weight
            ShiftTrafficRequest | share_percent | !share_percent | share_percent
            ShiftTrafficRequest | share_percent | share_percent: nan | share_percent
            ShiftTrafficRequest | share_percent | share_percent: 0.001 | share_percent
            ShiftTrafficRequest | reason | reason: '@256@' | reason
            ShiftTrafficRequest | owner | owner: '@129@' | owner
            ShiftTrafficRequest | expires_after_millis | expires_after_millis: 2592000001 | expires_after_millis
            SetQuotaRequest | namespace | namespace: 'a b' | namespace
            SetQuotaRequest | max_instances | max_instances: 1099511627777 | max_instances
            SetQuotaRequest | max_size_bytes | max_size_bytes: 1099511627777 | max_size_bytes
            DeleteNamespaceRequest | namespace | namespace: '' | namespace
            DeleteNamespaceRequest | namespace | namespace: 'default' | namespace
            DeleteNamespaceRequest | namespace | namespace: '*' | namespace
            DeleteNamespaceRequest | namespace | namespace: 'a b' | namespace
            DeleteNamespaceRequest | namespace | namespace: '_consul.shop' | namespace
            DeleteNamespaceRequest | namespace | namespace: '_node' | namespace
            ListUsageRequest | page_size | page_size: 1001 | page_size
            ListUsageRequest | page_token | page_token: 'payments' | page token
            ReleaseHoldRequest | namespace | namespace: 'a b' | namespace
            ReleaseHoldRequest | service | !service | service
            SetGrantRequest | who | who: '' | who
            SetGrantRequest | who | who: 'ana' | who
            SetGrantRequest | who | who: 'operator:ana' | who
            SetGrantRequest | who | who: 'token:*' | who
            SetGrantRequest | who | who: 'token:a b' | who
            SetGrantRequest | who | who: 'jwt:' | who
            SetGrantRequest | who | who: 'jwt:a*' | who
            SetGrantRequest | who | who: 'spiffe://prod/c*' | who
            SetGrantRequest | who | who: 'spiffe://*/a' | who
            SetGrantRequest | who | who: 'jwt:@252@' | who
            SetGrantRequest | who | who: 'jwt:reg_ana_@64@' | who
            SetGrantRequest | rules | *65(rules { verbs: VERB_DISCOVER service: 'a' })* | rules
            SetGrantRequest | rules.verbs | rules { service: 'a' } | rules[0].verbs
            SetGrantRequest | rules.verbs | rules { verbs: 99 service: 'a' } | rules[0].verbs
            SetGrantRequest | rules.verbs | rules { verbs: VERB_ADMIN service: 'a' } | rules[0].verbs
            SetGrantRequest | rules.verbs | rules { verbs: VERB_BACKUP namespace: 'a' service: '*' } | rules[0].verbs
            SetGrantRequest | rules.namespace | rules { verbs: VERB_DISCOVER namespace: 'a*b' service: 'a' } | rules[0].namespace
            SetGrantRequest | rules.service | rules { verbs: VERB_DISCOVER } | rules[0].service
            SetGrantRequest | note | note: '@256@' | note
            SetGrantRequest | note | note: 'is reg_ana_@64@' | note
            SetGrantRequest | expires_after_millis | expires_after_millis: 18446744073709551615 | expires_after_millis
            SetGrantRequest | token_hash | token_hash: '@64@' | token_hash
            SetGrantRequest | token_hash | who: 'token:a' token_hash: '@63@' | token_hash
            RotateTokenRequest | who | who: 'jwt:ana' | who
            RotateTokenRequest | token_hash | token_hash: '@63@' | token_hash
            RotateTokenRequest | overlap_millis | overlap_millis: 18446744073709551615 | overlap_millis
            RotateTokenRequest | expires_after_millis | expires_after_millis: 18446744073709551615 | expires_after_millis
            RevokeGrantRequest | who | who: 'ana' | who
            ListGrantsRequest | page_size | page_size: 101 | page_size
            ListGrantsRequest | page_token | page_token: 'x' | page token
            SetAccessModeRequest | mode | !mode | mode
            ListTopCallersRequest | max_callers | max_callers: 1001 | max_callers
            ListConsumersRequest | namespace | namespace: 'a b' | namespace
            ListConsumersRequest | service | service: '*' | service
            ListConsumersRequest | page_size | page_size: 1001 | page_size
            ListConsumersRequest | page_token | page_token: 'x' | page token
            ListHistoryRequest | namespace | namespace: 'a b' | namespace
            ListHistoryRequest | service | service: '*' | service
            ListHistoryRequest | instance_id | instance_id: 'a b' | instance_id
            ListHistoryRequest | page_size | page_size: 1001 | page_size
            ListHistoryRequest | page_token | page_token: 'x' | page token
            """.lines().map(InvalidRequestCases::row).toList();

    /** Invalid values for every request that contains a request id. */
    static final List<Row> REQUEST_ID_ROWS =
            """
            * | client_id | client_id: '' | client_id
            * | client_id | client_id: 'a b' | client_id
            * | client_id | client_id: '@65@' | client_id
            * | sequence | sequence: 0 | sequence
            * | sequence | sequence: 18446744073709551615 | sequence
            * | lowest_unanswered | lowest_unanswered: 2 | lowest_unanswered
            * | issued_at_millis | issued_at_millis: 18446744073709551615 | issued_at_millis
            """.lines().map(InvalidRequestCases::row).toList();

    /** Invalid values for every request that contains an instance key. */
    static final List<Row> KEY_ROWS = """
            * | namespace | namespace: 'a/b' | namespace
            * | service | service: '' | service
            * | service | service: '@256@' | service
            * | instance_id | instance_id: '' | instance_id
            * | instance_id | instance_id: 'a b' | instance_id
            * | instance_id | instance_id: '@256@' | instance_id
            """.lines().map(InvalidRequestCases::row).toList();

    /** Invalid values for every request that contains a service key. */
    static final List<Row> SERVICE_ROWS =
            """
            * | namespace | namespace: 'a/b' service: 'a' | namespace
            * | service | service: '' | service
            * | service | service: '@256@' | service
            """.lines().map(InvalidRequestCases::row).toList();

    /** Invalid values for every request that contains a zone key. */
    static final List<Row> ZONE_ROWS = """
            * | namespace | namespace: 'a/b' zone: 'a' | namespace
            * | zone | zone: '' | zone
            * | zone | zone: 'a b' | zone
            * | zone | zone: '@65@' | zone
            """.lines().map(InvalidRequestCases::row).toList();

    /** Invalid values for every request that contains a group of instances. */
    static final List<Row> GROUP_ROWS =
            """
            * | namespace | namespace: '*' | namespace
            * | all_namespaces | all_namespaces: true service: 'a' | all_namespaces
            * | service | service: 'a b' | service
            * | instance_id | instance_id: 'a' | instance_id
            * | zone | zone: 'a b' | zone
            * | host | host: '10.0.0.7:80' | host
            * | host | host: '10.0.0.0/24' | host
            * | selector | selector: ' ' | selector
            """.lines().map(InvalidRequestCases::row).toList();

    /** Invalid values for every request that contains a probe. */
    static final List<Row> PROBE_ROWS =
            """
            * | kind |  | kind
            * | kind | kind: 99 | kind
            * | endpoint | kind: PROBE_KIND_HTTP endpoint: 'a b' | endpoint
            * | path | kind: PROBE_KIND_HTTP path: 'health' | path
            * | path | kind: PROBE_KIND_HTTP path: '//other/' | path
            * | path | kind: PROBE_KIND_HTTP path: '/a b' | path
            * | path | kind: PROBE_KIND_HTTP path: '/a\\r\\nHost:b' | path
            * | path | kind: PROBE_KIND_HTTP path: '/a#b' | path
            * | path | kind: PROBE_KIND_HTTP path: '/%zz' | path
            * | path | kind: PROBE_KIND_HTTP path: '/@1024@' | path
            * | path | kind: PROBE_KIND_TCP path: '/' | path
            * | method | kind: PROBE_KIND_HTTP method: 'CONNECT' | method
            * | method | kind: PROBE_KIND_HTTP method: 'HEAD' body_contains: 'ok' | method
            * | headers | kind: PROBE_KIND_HTTP *17(headers { key: 'a#' })* | headers
            * | headers.key | kind: PROBE_KIND_HTTP headers { key: ':path' } | headers.key
            * | headers.key | kind: PROBE_KIND_HTTP headers { key: 'Content-Length' } | headers.key
            * | headers.key | kind: PROBE_KIND_HTTP headers { key: 'a' } headers { key: 'A' } | headers.key
            * | headers.value | kind: PROBE_KIND_HTTP headers { key: 'a' value: 'b\\r\\nc: d' } | headers.value
            * | statuses | kind: PROBE_KIND_HTTP statuses: 600 | statuses
            * | statuses | kind: PROBE_KIND_GRPC statuses: 200 | statuses
            * | body_contains | kind: PROBE_KIND_HTTP body_contains: '@256@' | body_contains
            * | interval_millis | kind: PROBE_KIND_HTTP interval_millis: 999 | interval_millis
            * | timeout_millis | kind: PROBE_KIND_HTTP timeout_millis: 60001 | timeout_millis
            * | successes | kind: PROBE_KIND_HTTP successes: 101 | successes
            * | failures | kind: PROBE_KIND_HTTP failures: 4294967295 | failures
            """.lines().map(InvalidRequestCases::row).toList();

    /** Invalid values for every request that contains read options. */
    static final List<Row> READ_ROWS = """
            * | consistency | consistency: 99 | consistency
            * | min_revision | min_revision: 1 | min_revision
            * | min_revision | consistency: CONSISTENCY_LOCAL min_revision: 1 | min_revision
            * | min_revision | consistency: CONSISTENCY_AT_LEAST min_revision: 18446744073709551615 | min_revision
            * | max_age_millis | max_age_millis: 1 | max_age_millis
            * | max_age_millis | consistency: CONSISTENCY_AT_LEAST max_age_millis: 1 | max_age_millis
            * | max_age_millis | consistency: CONSISTENCY_LOCAL max_age_millis: 18446744073709551615 | max_age_millis
            """.lines().map(InvalidRequestCases::row).toList();

    private static final Pattern LETTERS = Pattern.compile("@(\\d+)@");
    private static final Pattern TIMES = Pattern.compile("\\*(\\d+)\\((.*?)\\)\\*");

    private InvalidRequestCases() {}

    /** Adapts the test cases of a nested message to the request field that contains it. */
    static List<Row> within(String request, String path, List<Row> rows) {
        return rows.stream()
                .map(row -> new Row(
                        request,
                        path + '.' + row.field(),
                        path.replace(".", " { ") + " { " + row.text() + " }".repeat(path.split("\\.").length),
                        path + '.' + row.named()))
                .toList();
    }

    /** Adapts the test cases of a probe to the health checks in the given request field. */
    static List<Row> ofProbesIn(String request, String field) {
        return PROBE_ROWS.stream()
                .map(row -> new Row(
                        request,
                        field + ".checks.probe." + row.field(),
                        field + " { checks { name: 'a' probe { " + row.text() + " } } }",
                        field + ".checks[0].probe." + row.named()))
                .toList();
    }

    private static String key() {
        return "key { service: 'payments' instance_id: 'i-1' }";
    }

    static Row row(String line) {
        String[] cells = line.split("\\|", -1);
        return new Row(cells[0].strip(), cells[1].strip(), cells[2].strip(), cells[3].strip());
    }

    private static String expanded(String text) {
        String repeated = TIMES.matcher(text).replaceAll(times -> {
            StringBuilder all = new StringBuilder();
            for (int i = 0; i < Integer.parseInt(times.group(1)); i++) {
                all.append(times.group(2).replace("#", Integer.toString(i))).append(' ');
            }
            return Matcher.quoteReplacement(all.toString());
        });
        return LETTERS.matcher(repeated).replaceAll(letters -> "a".repeat(Integer.parseInt(letters.group(1))));
    }

    private static void clear(Message.Builder builder, String path) {
        int dot = path.indexOf('.');
        var field = builder.getDescriptorForType().findFieldByName(dot < 0 ? path : path.substring(0, dot));
        if (dot < 0) {
            builder.clearField(field);
        } else {
            Message.Builder inner = ((Message) builder.getField(field)).toBuilder();
            clear(inner, path.substring(dot + 1));
            builder.setField(field, inner.build());
        }
    }
}
