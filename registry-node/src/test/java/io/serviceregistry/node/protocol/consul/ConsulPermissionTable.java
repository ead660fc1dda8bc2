package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.RequestScope;
import io.serviceregistry.node.testkit.RequiredPermission;
import io.serviceregistry.node.testkit.RequiredPermission.Verdict;
import io.serviceregistry.node.testkit.Team;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The permission and the {@link RequestScope} of each Consul API operation. {@link ConsulAuthorizationTest} fails if an operation is missing here. */
public final class ConsulPermissionTable {
    /** The routes that the Consul API registers with the HTTP server. The API dispatches to the operations behind them itself. */
    public static final List<String> ROUTES = Stream.concat(
                    Stream.of("/_node/*"),
                    ConsulRoutes.ROOTS.stream().flatMap(root -> Stream.of("/v1/" + root, "/v1/" + root + "/*")))
            .toList();

    /**
     * A row ends with a valid request, which has the variables of a {@link Team}. All teams share the caller's Consul node. {@link
     * ConsulKvApiTest} covers the permissions that apply with a bridge.
     */
    private static final String TABLE = """
            REGISTER  NAMED  PUT agent/service/register {'Name':'$service'}
            REGISTER  HIDDEN PUT agent/check/register {'Name':'a','ServiceID':'$service','TTL':'1h'}
            REGISTER  HIDDEN PUT agent/check/pass/service:$service
            REGISTER  HIDDEN PUT agent/check/warn/service:$service
            REGISTER  HIDDEN PUT agent/check/fail/service:$service
            REGISTER  HIDDEN PUT agent/check/update/service:$service {'Status':'passing'}
            REGISTER  HIDDEN PUT agent/check/deregister/service:$service
            REGISTER  HIDDEN PUT agent/service/maintenance/$service?enable=true
            REGISTER  BROAD  PUT agent/maintenance?enable=true
            REGISTER  HIDDEN PUT agent/service/deregister/$service
            REGISTER  NAMED  PUT catalog/register {'Node':'n','Address':'h','Service':{'Service':'$service'}}
            REGISTER  NAMED  PUT catalog/register {'Node':'$service','Address':'h'}
            REGISTER  HIDDEN PUT catalog/deregister {'Node':'127.0.0.1','ServiceID':'$service'}
            REGISTER  BROAD  PUT catalog/deregister {'Node':'127.0.0.1'}
            REGISTER  BROAD  PUT agent/heartbeat {'TTL':'1h'}
            REGISTER  BROAD  PUT agent/monitored {'Services':[]}
            REGISTER  BROAD  PUT agent/leave
            ANY_GRANT LIST   GET agent/services
            ANY_GRANT LIST   GET agent/checks
            ANY_GRANT HIDDEN GET agent/service/$service
            ANY_GRANT HIDDEN GET agent/health/service/id/$service
            ANY_GRANT HIDDEN GET agent/health/service/name/$service
            ANY_GRANT NONE   GET agent/self
            ANY_GRANT NONE   GET agent/members
            PUBLIC    NONE   GET status/leader
            ANY_GRANT NONE   GET status/peers
            ANY_GRANT NONE   GET catalog/datacenters
            NOTHING   LIST   GET catalog/services
            DISCOVER  NAMED  GET catalog/service/$service
            DISCOVER  LIST   GET catalog/nodes
            DISCOVER  LIST   GET catalog/node/127.0.0.1
            DISCOVER  HIDDEN GET catalog/node/$label.example
            DISCOVER  LIST   GET catalog/node-services/127.0.0.1
            DISCOVER  NAMED  GET catalog/connect/$service
            DISCOVER  NAMED  GET health/connect/$service
            DISCOVER  NAMED  GET health/service/$service
            DISCOVER  NAMED  GET health/checks/$service
            DISCOVER  LIST   GET health/node/127.0.0.1
            DISCOVER  HIDDEN GET health/node/$label.example
            DISCOVER  LIST   GET health/state/any
            DISCOVER  NAMED  GET query/$service/execute
            KV_READ   NAMED  GET kv/$service
            KV_READ   LIST   GET kv/?recurse
            KV_READ   LIST   GET kv/?keys
            KV_WRITE  NAMED  PUT kv/$service
            KV_WRITE  NAMED  DELETE kv/$service
            KV_WRITE  BROAD  DELETE kv/$service?recurse
            KV_WRITE  NAMED  PUT txn [{'KV':{'Verb':'delete','Key':'$service'}}]
            LOCK      HIDDEN GET session/info/$uuid
            LOCK      HIDDEN GET session/node/$service
            LOCK      LIST   GET session/list
            LOCK      NAMED  PUT session/create {'Node':'$service','NodeChecks':[]}
            LOCK      NAMED  PUT session/renew/$uuid
            LOCK      NAMED  PUT session/destroy/$uuid
            KV_READ   BROAD  GET event/list
            KV_WRITE  BROAD  PUT event/fire/$service
            """;

    /** A row of the table. The request has a method, a path below {@code /v1/} and an optional body. */
    record Row(RequiredPermission permission, RequestScope scope, String request) {}

    /** A client of a registry that enforces access control and has the grants of {@link RequiredPermission#grants}. */
    public interface Client {
        /** Sends a request and returns the response's status and body, separated by a space. */
        String send(String token, String method, String path, String body) throws Exception;
    }

    private ConsulPermissionTable() {}

    static List<Row> rows() {
        return TABLE.lines()
                .map(line -> line.split(" +", 3))
                .map(row -> new Row(RequiredPermission.valueOf(row[0]), RequestScope.valueOf(row[1]), row[2]))
                .toList();
    }

    /** Returns a valid request for each operation: its method, its path and an optional body. */
    public static List<String> requests() {
        return rows().stream()
                .map(row -> row.request().replaceFirst(" ", " /v1/"))
                .toList();
    }

    /** Calls each operation without a token, with an invalid token, without the required permission, and with it. */
    public static void verifyAllOperations(Client client) throws Exception {
        for (Row row : rows()) {
            String[] request = (Team.own().expand(row.request()).replace('\'', '"') + ' ').split(" +", 3);
            for (Map.Entry<String, Verdict> caller : row.permission().verdicts().entrySet()) {
                boolean asOwner = request[1].startsWith("health/checks") && caller.getValue() == Verdict.DENIED;
                assertThat(client.send(caller.getKey(), request[0], "/v1/" + request[1], request[2]))
                        .as("%s by %s", row.request(), caller.getKey())
                        .matches(
                                caller.getValue() == Verdict.ALLOWED || asOwner
                                        ? "(200|404) .*"
                                        : "403 Permission denied.*");
            }
        }
    }
}
