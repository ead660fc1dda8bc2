package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.RequiredPermission;
import io.serviceregistry.node.testkit.RequiredPermission.Verdict;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The permission that each Consul API operation requires. {@link ConsulAuthorizationTest} fails if an operation is missing here. */
public final class ConsulPermissionTable {
    /** The routes that the Consul API registers with the HTTP server. The API dispatches to the operations behind them itself. */
    public static final List<String> ROUTES = Stream.concat(
                    Stream.of("/_node/*"),
                    ConsulRoutes.ROOTS.stream().flatMap(root -> Stream.of("/v1/" + root, "/v1/" + root + "/*")))
            .toList();

    /**
     * The required permission and a valid request for each operation. {@link ConsulKvApiTest} covers the permissions that apply with a bridge.
     */
    static final String TABLE = """
            REGISTER  PUT agent/service/register {'Name':'a'}
            REGISTER  PUT agent/check/register {'Name':'a','ServiceID':'a','TTL':'9s'}
            REGISTER  PUT agent/check/pass/a
            REGISTER  PUT agent/check/warn/a
            REGISTER  PUT agent/check/fail/a
            REGISTER  PUT agent/check/update/a {'Status':'passing'}
            REGISTER  PUT agent/check/deregister/a
            REGISTER  PUT agent/service/maintenance/a?enable=true
            REGISTER  PUT agent/maintenance?enable=true
            REGISTER  PUT agent/service/deregister/a
            REGISTER  PUT catalog/register {'Node':'n','Address':'h','Service':{'Service':'a'}}
            REGISTER  PUT catalog/deregister {'Node':'n'}
            REGISTER  PUT agent/heartbeat {'TTL':'1h'}
            REGISTER  PUT agent/leave
            ANY_GRANT GET agent/services
            ANY_GRANT GET agent/checks
            ANY_GRANT GET agent/service/a
            ANY_GRANT GET agent/health/service/id/a
            ANY_GRANT GET agent/health/service/name/a
            ANY_GRANT GET agent/self
            ANY_GRANT GET agent/members
            PUBLIC    GET status/leader
            ANY_GRANT GET status/peers
            ANY_GRANT GET catalog/datacenters
            NOTHING   GET catalog/services
            DISCOVER  GET catalog/service/a
            DISCOVER  GET catalog/nodes
            DISCOVER  GET catalog/node/a
            DISCOVER  GET catalog/node-services/a
            DISCOVER  GET catalog/connect/a
            DISCOVER  GET health/connect/a
            DISCOVER  GET health/service/a
            DISCOVER  GET health/checks/a
            DISCOVER  GET health/node/a
            DISCOVER  GET health/state/any
            DISCOVER  GET query/a/execute
            KV_READ   GET kv/a
            KV_WRITE  PUT kv/a
            KV_WRITE  DELETE kv/a
            KV_WRITE  PUT txn [{'KV':{'Verb':'delete','Key':'a'}}]
            LOCK      GET session/info/a
            LOCK      GET session/node/a
            LOCK      GET session/list
            LOCK      PUT session/create
            LOCK      PUT session/renew/a
            LOCK      PUT session/destroy/a
            KV_READ   GET event/list
            KV_WRITE  PUT event/fire/a
            """;

    /** A client of a registry that enforces access control and has the grants of {@link RequiredPermission#grants}. */
    public interface Client {
        /** Sends a request and returns the response's status and body, separated by a space. */
        String send(String token, String method, String path, String body) throws Exception;
    }

    private ConsulPermissionTable() {}

    /** Calls each operation without a token, with an invalid token, without the required permission, and with it. */
    public static void verifyAllOperations(boolean kvEnabled, Client client) throws Exception {
        // Without the store, its endpoints are empty and require only a grant.
        String table = kvEnabled ? TABLE : TABLE.replaceAll("(?m)^(KV_READ|KV_WRITE|LOCK) ", "ANY_GRANT ");
        for (String line : table.lines().toList()) {
            String[] row = (line.replace('\'', '"') + ' ').split(" +", 4);
            for (Map.Entry<String, Verdict> caller :
                    RequiredPermission.valueOf(row[0]).verdicts().entrySet()) {
                boolean asOwner = row[2].startsWith("health/checks") && caller.getValue() == Verdict.DENIED;
                assertThat(client.send(caller.getKey(), row[1], "/v1/" + row[2], row[3]))
                        .as("%s by %s", line, caller.getKey())
                        .matches(
                                caller.getValue() == Verdict.ALLOWED || asOwner
                                        ? "(200|404) .*|400 .* without kv.enabled or consul.bridge"
                                        : "403 Permission denied.*");
            }
        }
    }
}
