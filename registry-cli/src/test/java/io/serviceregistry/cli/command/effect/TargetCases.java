package io.serviceregistry.cli.command.effect;

import java.util.List;

/**
 * Every command, RPC and route that changes something. A case has the kind of its {@link Target}, what happens if that does not exist, and
 * a valid request for the target {@code $t} in the namespace {@code $ns}. The web UI writes only through the REST routes of the RPCs.
 */
final class TargetCases {
    /** What a request does if its target does not exist. */
    enum IfAbsent {
        FAILS,
        /** It creates the object. An override is stored for the instances that register later. */
        CREATES,
        /** The manual calls it idempotent, and the response says that nothing changed. */
        IDEMPOTENT,
        /** It is a batch, which succeeds as a whole, and reports the failure of each item. */
        ITEM_FAILS,
        /** A Eureka server replicates a cancellation to every node, and would log a warning if all but the first rejected it. */
        REPLICATED,
        /** Real Consul answers "true", and its clients take anything else for an error when they clean up keys and sessions. */
        AS_CONSUL
    }

    record Case(Target target, IfAbsent ifAbsent, String request) {}

    static final List<Case> COMMANDS = parse("""
            INSTANCE CREATES    register $t --id $t --ttl 1h -n $ns
            INSTANCE FAILS      renew $t $t -n $ns
            INSTANCE FAILS      update $t $t --weight 2 -n $ns
            INSTANCE FAILS      deregister $t $t -n $ns
            INSTANCE FAILS      deregister $t --all --yes -n $ns
            INSTANCE CREATES    drain $t $t --yes -n $ns
            INSTANCE CREATES    drain --host $t --for 1h --yes -n $ns
            INSTANCE CREATES    override set --service $t --status DOWN --yes -n $ns
            OVERRIDE FAILS      undrain --zone $t -n $ns
            OVERRIDE FAILS      override clear $t $t -n $ns
            INSTANCE CREATES    weight set $t $t --weight 2 -n $ns
            WEIGHT   FAILS      weight clear $t $t -n $ns
            NONE     FAILS      hold extend $t --for 1m -n $ns
            NONE     FAILS      hold release $t -n $ns
            SESSION  FAILS      session close $t -n $ns
            KEY      CREATES    kv put $t new -n $ns
            KEY      IDEMPOTENT kv delete $t -n $ns
            KEY      IDEMPOTENT kv delete --prefix $t -n $ns
            KEY      CREATES    kv import ~/keys.json --prefix $t -n $ns
            NONE     FAILS      apply -f $t
            NONE     FAILS      agent --config $t
            QUOTA    CREATES    quota set $t --max-instances 9
            QUOTA    IDEMPOTENT quota clear $t
            QUOTA    FAILS      namespaces delete $t --yes
            GRANT    CREATES    token create $t --allow discover:web
            TOKEN    FAILS      token rotate $t
            TOKEN    FAILS      token revoke $t
            GRANT    CREATES    grant set jwt:$t --allow discover:web
            GRANT    FAILS      grant revoke jwt:$t
            GRANT    CREATES    federation invite $t -n shop
            REMOTE   FAILS      federation connect $t --priority 2 --no-check
            REMOTE   FAILS      federation disconnect $t --no-check
            NONE     FAILS      members add $t=127.0.0.1 --grpc $free1 --peer $free2 --raft $free3 --timeout 3s
            NONE     FAILS      members remove $t
            NONE     FAILS      members replace $t
            NONE     FAILS      transfer-leadership $t
            NONE     FAILS      backup import ~/empty.backup --service $t -n $ns
            NONE     FAILS      backup resume-locks --reclaim $t
            """);

    /** These change the whole cluster, or follow another system, so they name no object that could be missed. */
    static final List<String> COMMANDS_WITHOUT_TARGET = words("""
            kubernetes, chaos, access close, access open, upgrade finalize, cluster bootstrap""");

    /** These leave no trace in the state when they end, so each has a test of its own. */
    static final List<String> TRANSIENT_COMMANDS = words("lock");

    /** These change nothing in the registry: they read, or manage local files and processes. */
    static final List<String> OTHER_COMMANDS = words("""
            services, discover, instance, watch, namespaces, weight show, weight list, override list, history, losses, hold list, consumers,
            top, debug, template, xds bootstrap, export, locks, session list, kv get, kv list, kv watch, kv export, login, logout, whoami,
            token new, token list, grant list, access check, certs init, certs add, certs replica, certs client, certs renew, certs rotate-ca,
            cluster up, cluster init, cluster status, cluster rolling-restart, cluster move, cluster down, cluster kill, cluster pause,
            cluster resume, cluster start, status, members list, backup save, backup verify, backup inspect, backup salvage, backup recover,
            backup restore, quota list, federation status, help, version, completion""");

    /** Each is sent over gRPC, and over REST if it has a route. */
    static final List<Case> RPCS = parse("""
            INSTANCE CREATES    Register {'instance': {KEY, 'lease': {'no_ttl': true}}}
            LEASE    ITEM_FAILS Renew {'lease_ids': ['$t']}
            LEASE    ITEM_FAILS KeepAlive {'lease_ids': ['$t']}
            INSTANCE FAILS      Update {KEY, 'weight': 2}
            INSTANCE FAILS      ReportCheck {KEY, 'name': 'disk', 'status': 'CHECK_STATUS_WARNING'}
            INSTANCE FAILS      Deregister {KEY}
            INSTANCE CREATES    SetOverride {KEY, DOWN}
            INSTANCE CREATES    SetOverride {'service': {SERVICE}, DOWN}
            INSTANCE CREATES    SetOverride {'zone': {'namespace': '$ns', 'zone': '$t'}, DOWN}
            OVERRIDE FAILS      ClearOverride {KEY}
            OVERRIDE FAILS      ClearOverride {'service': {SERVICE}}
            OVERRIDE FAILS      ClearOverride {'zone': {'namespace': '$ns', 'zone': '$t'}}
            INSTANCE CREATES    Drain {'group': {SERVICE}}
            OVERRIDE FAILS      Undrain {'group': {'namespace': '$ns', 'zone': '$t'}}
            INSTANCE CREATES    SetWeightOverride {SERVICE, 'instance_id': '$t', 'weight': 2}
            INSTANCE CREATES    ShiftTraffic {SERVICE, 'instance_id': '$t', 'weight': 2}
            WEIGHT   FAILS      ClearWeightOverride {SERVICE, 'instance_id': '$t'}
            NONE     FAILS      ExtendHold {SERVICE, 'min_remaining_millis': 60000}
            NONE     FAILS      ReleaseHold {SERVICE}
            KEY      CREATES    PutKey {'namespace': '$ns', 'key': '$t', 'value': 'AA=='}
            KEY      IDEMPOTENT DeleteKey {'namespace': '$ns', 'key': '$t'}
            KEY      IDEMPOTENT Transact {'namespace': '$ns', 'deletions': [{'key': '$t'}]}
            NAMED    CREATES    OpenSession {'namespace': '$ns', 'name': '$t', 'ttl_millis': 3600000}
            SESSION  FAILS      CloseSession {'namespace': '$ns', 'session_id': '$t'}
            SESSION  FAILS      AcquireLock {'namespace': '$ns', 'name': 'l$t', 'session_id': '$t'}
            LOCK     FAILS      ReleaseLock {'namespace': '$ns', 'name': 'l$t', 'session_id': '$t'}
            QUOTA    IDEMPOTENT SetQuota {'namespace': '$t', 'max_instances': 0}
            QUOTA    FAILS      DeleteNamespace {'namespace': '$t'}
            GRANT    CREATES    SetGrant {'who': 'jwt:$t', 'note': 'new'}
            TOKEN    FAILS      RotateToken {'who': 'token:$t', 'token_hash': 'abababababababababababababababababababababababababababababababab', 'overlap_millis': 0}
            GRANT    FAILS      RevokeGrant {'who': 'jwt:$t'}
            REMOTE   CREATES    SetRemote {'remote': {'name': '$t', 'addresses': ['127.0.0.1:1'], 'home_namespaces': ['h$t']}, 'skip_check': true}
            REMOTE   FAILS      RemoveRemote {'name': '$t', 'skip_check': true}
            NONE     FAILS      AddMember {'node_id': '$t', 'grpc_address': '$free1', 'peer_address': '$free2', 'raft_address': '$free3'}
            NONE     FAILS      RemoveMember {'node_id': '$t'}
            NONE     FAILS      ReplaceMember {'node_id': '$t'}
            NONE     FAILS      TransferLeadership {'node_id': '$t'}
            NONE     FAILS      ResumeLocks {'reclaim_namespace': '$t'}
            """.replace("{KEY", "{'key': {SERVICE, 'instance_id': '$t'}")
            .replace("SERVICE", "'namespace': '$ns', 'service': '$t'")
            .replace("DOWN", "'status': 'EFFECTIVE_STATUS_DOWN'"));

    /** These change the whole cluster, so they name no object that could be missed. */
    static final List<String> RPCS_WITHOUT_TARGET = words("BootstrapCluster, FinalizeUpgrade, SetAccessMode");

    /** These need data that only the node can produce, so each has a test of its own. */
    static final List<String> RPCS_WITH_OWN_TEST = words("ImportInstance");

    /** The reads that have no GET route. */
    static final List<String> OTHER_RPCS = words("Backup");

    /** The simple API, and the Eureka and Consul APIs. */
    static final List<Case> ROUTES = parse("""
            SIMPLE         CREATES    POST /register {'serviceName': '$t', 'host': 'h', 'port': 1}
            SIMPLE         FAILS      POST /heartbeat {'serviceName': '$t', 'host': 'h', 'port': 1}
            SIMPLE         FAILS      POST /deregister {'serviceName': '$t', 'host': 'h', 'port': 1}
            SIMPLE         FAILS      PUT /heartbeat/$t:h:1
            SIMPLE         FAILS      DELETE /deregister/$t:h:1
            SIMPLE_ADDRESS FAILS      POST /deregister {'serviceName': '$t', 'serviceAddress': 'h:1'}
            EUREKA         CREATES    POST /eureka/apps/$t {'instance': $eureka}
            EUREKA         FAILS      PUT /eureka/apps/$t/$t
            EUREKA         FAILS      DELETE /eureka/apps/$t/$t
            EUREKA         FAILS      PUT /eureka/apps/$t/$t/status?value=DOWN
            EUREKA         FAILS      DELETE /eureka/apps/$t/$t/status?value=UP
            EUREKA         FAILS      PUT /eureka/apps/$t/$t/metadata?a=b
            EUREKA_COPY    REPLICATED POST /eureka/peerreplication/batch {'replicationList': [{'action': 'Cancel', 'appName': '$t', 'id': '$t'}]}
            CONSUL         CREATES    PUT /v1/agent/service/register {'Name': '$t', 'Port': 2}
            CONSUL         FAILS      PUT /v1/agent/service/deregister/$t
            CONSUL         FAILS      PUT /v1/agent/service/maintenance/$t?enable=true
            CONSUL         FAILS      PUT /v1/agent/check/deregister/service:$t
            CONSUL         FAILS      PUT /v1/agent/check/pass/service:$t
            CONSUL         FAILS      PUT /v1/agent/check/warn/service:$t
            CONSUL         FAILS      PUT /v1/agent/check/fail/service:$t
            CONSUL         FAILS      PUT /v1/agent/check/update/service:$t {'Status': 'passing'}
            CONSUL         FAILS      PUT /v1/agent/check/register {'Name': '$t', 'ServiceID': '$t', 'TTL': '1h'}
            CONSUL         FAILS      PUT /v1/catalog/deregister {'Node': '127.0.0.1', 'ServiceID': '$t'}
            CONSUL_NODE    FAILS      PUT /v1/catalog/deregister {'Node': '$t'}
            CONSUL_NODE    CREATES    PUT /v1/catalog/register {'Node': '$t', 'Address': 'h', 'Service': {'Service': 'web'}}
            CONSUL_NODE    CREATES    PUT /_node/$t/v1/agent/heartbeat {'TTL': '2h'}
            CONSUL_NODE    CREATES    PUT /_node/$t/v1/agent/maintenance?enable=true
            CONSUL_NODE    FAILS      PUT /_node/$t/v1/agent/leave
            KEY            CREATES    PUT /v1/kv/$t new
            KEY            AS_CONSUL  DELETE /v1/kv/$t
            KEY            AS_CONSUL  PUT /v1/txn [{'KV': {'Verb': 'delete', 'Key': '$t'}}]
            CONSUL_NODE    FAILS      PUT /v1/session/create {'Node': '$t', 'TTL': '1h'}
            CONSUL_SESSION FAILS      PUT /v1/session/renew/$t
            CONSUL_SESSION AS_CONSUL  PUT /v1/session/destroy/$t
            """.replace("$eureka", Target.Requests.EUREKA));

    /** These fire an event, which is no stored object, or are an agent's periodic report of all that it monitors. */
    static final List<String> ROUTES_WITHOUT_TARGET = words("PUT /v1/event/fire/$t, PUT /v1/agent/monitored");

    private TargetCases() {}

    private static List<Case> parse(String table) {
        return table.lines()
                .map(line -> line.split(" +", 3))
                .map(row -> new Case(Target.valueOf(row[0]), IfAbsent.valueOf(row[1]), row[2]))
                .toList();
    }

    private static List<String> words(String list) {
        return List.of(list.split(",\\s+"));
    }
}
