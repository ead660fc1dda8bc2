package io.serviceregistry.node.protocol.grpc;

import io.serviceregistry.node.protocol.grpc.InvalidRequestCases.Row;
import java.util.List;
import java.util.Set;

/** Invalid values for the requests that change remote clusters, in the notation of {@link InvalidRequestCases}. */
final class InvalidRemoteCases {
    /** Request fields that accept any value. */
    static final Set<String> UNCONSTRAINED = Set.of(
            "SetRemoteRequest.skip_check",
            "RemoveRemoteRequest.skip_check",
            "ListRemotesRequest.include_adopted",
            "ResumeLocksRequest.skip_wait",
            "ResumeLocksRequest.skip_remotes");

    static final List<Row> ROWS = """
            SetRemoteRequest | remote | !remote | remote.name
            SetRemoteRequest | remote.name | remote { name: '@64@' } | remote.name
            SetRemoteRequest | remote.name | remote { name: 'local' } | remote.name
            SetRemoteRequest | remote.addresses | !remote.addresses | remote.addresses
            SetRemoteRequest | remote.addresses | remote { *16(addresses: 'h#:1')* } | remote.addresses
            SetRemoteRequest | remote.addresses | remote { *9(addresses: '@250@#:1')* } | remote.addresses
            SetRemoteRequest | remote.addresses | remote { addresses: '@254@:1' } | remote.addresses[1]
            SetRemoteRequest | remote.ca_pem | remote { ca_pem: '@32769@' } | remote.ca_pem
            SetRemoteRequest | remote.server_name | remote { server_name: 'h' } | remote.server_name
            SetRemoteRequest | remote.server_name | remote { tls: true server_name: 'h:1' } | remote.server_name
            SetRemoteRequest | remote.tls | remote { token: 'secret' } | remote.tls
            SetRemoteRequest | remote.token | remote { token: '@8193@' } | remote.token
            SetRemoteRequest | remote.namespaces | !remote.namespaces | remote.namespaces
            SetRemoteRequest | remote.namespaces | remote { namespaces: '' } | remote.namespaces[1]
            SetRemoteRequest | remote.namespaces | remote { *32(namespaces: 'n#')* } | remote.namespaces
            SetRemoteRequest | remote.home_namespaces | remote { home_namespaces: 'a b' } | remote.home_namespaces[0]
            SetRemoteRequest | remote.home_namespaces | remote { *1001(home_namespaces: 'n#')* } | remote.home_namespaces
            SetRemoteRequest | remote.max_instances | remote { max_instances: 4294967295 } | remote.max_instances
            SetRemoteRequest | remote.priority | remote { priority: 1000001 } | remote.priority
            RemoveRemoteRequest | name | !name | name
            ResumeLocksRequest | reclaim_namespace | reclaim_namespace: 'a b' | reclaim_namespace
            """.lines().map(InvalidRequestCases::row).toList();

    private InvalidRemoteCases() {}
}
