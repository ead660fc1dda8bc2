package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.protocol.consul.ConsulPermissionTable;
import io.serviceregistry.node.testkit.RequestScope;
import io.serviceregistry.node.testkit.RequiredPermission;
import io.serviceregistry.node.testkit.RequiredPermission.Verdict;
import io.serviceregistry.node.testkit.Team;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** The permission, the admission action and the {@link RequestScope} of every HTTP route, apart from those in {@link ConsulPermissionTable}. */
final class RoutePermissionTable {
    /** The Eureka instance that requests name. Its id is that of its service. */
    static final String EUREKA =
            "{'app': '$service', 'instanceId': '$service', 'hostName': '$service', 'ipAddr': '10.0.0.7',"
                    + " 'vipAddress': '$service', 'secureVipAddress': '$service', 'dataCenterInfo': {'name': 'MyOwn'}}";

    /** A row ends with a valid request. A path parameter is a variable of a {@link Team}, or a constant after a colon. */
    private static final String TABLE = """
            REGISTER  REGISTER       NAMED      POST   /register SIMPLE
            REGISTER  RENEW          NAMED      POST   /heartbeat SIMPLE
            REGISTER  RENEW          NAMED      PUT    /heartbeat/$service:$id
            DISCOVER  READ           NAMED      GET    /discover/$service
            DISCOVER  READ           LIST       GET    /services
            DISCOVER  READ           NAMED      GET    /services/$service/instances
            REGISTER  REGISTER       NAMED      POST   /deregister SIMPLE
            REGISTER  REGISTER       NAMED      DELETE /deregister/$service:$id
            REGISTER  RENEW          NAMED      POST   APP EUREKA
            REGISTER  RENEW          NAMED      POST   /eureka/peerreplication/batch {'replicationList': [{'action': 'Register', 'instanceInfo': EUREKA}]}
            REGISTER  RENEW          NAMED      PUT    APP/$service
            REGISTER  RENEW          NAMED      PUT    APP/:node/$service
            REGISTER  RENEW          NAMED      PUT    APP/$service/status?value=DOWN
            REGISTER  RENEW          NAMED      PUT    APP/:node/$service/status?value=DOWN
            REGISTER  RENEW          NAMED      DELETE APP/$service/status
            REGISTER  RENEW          NAMED      DELETE APP/:node/$service/status
            REGISTER  RENEW          NAMED      PUT    APP/$service/metadata?a=b
            REGISTER  RENEW          NAMED      PUT    APP/:node/$service/metadata?a=b
            REGISTER  RENEW          NAMED      DELETE APP/$service
            REGISTER  RENEW          NAMED      DELETE APP/:node/$service
            DISCOVER  READ           LIST       GET    /eureka/apps
            DISCOVER  READ           LIST       GET    /eureka/apps?regions=west
            DISCOVER  READ           LIST       GET    /eureka/apps/delta
            DISCOVER  READ           HIDDEN     GET    APP
            DISCOVER  READ           HIDDEN     GET    APP/$service
            DISCOVER  READ           HIDDEN     GET    APP/:node/$service
            DISCOVER  READ           HIDDEN     GET    /eureka/instances/$service
            DISCOVER  READ           HIDDEN     GET    /eureka/instances/:node/$service
            DISCOVER  READ           HIDDEN     GET    /eureka/vips/$service
            DISCOVER  READ           HIDDEN     GET    /eureka/svips/$service
            DISCOVER  READ           LIST       GET    /prometheus/sd?namespace=$ns
            DISCOVER  READ           NAMED      GET    /prometheus/sd?namespace=$ns&service=$service
            ANY_GRANT LOOK           OUTAGES    GET    /metrics
            ANY_GRANT LOOK           NONE       GET    /v1/ui/metrics
            DISCOVER  READ           LIST       GET    /v1/ui/search?q=example
            DISCOVER  READ           LIST       GET    /v1/ui/hosts
            DISCOVER  READ           HIDDEN     GET    /v1/ui/hosts?names=$label.example
            DISCOVER  READ           OUTAGES    GET    /v1/ui/overview
            DISCOVER  READ           OUTAGES    GET    /v1/ui/removals
            DISCOVER  READ           HIDDEN     GET    /v1/ui/removals?namespace=$ns&service=$service
            DISCOVER  READ           OUTAGES    GET    /v1/ui/losses
            DISCOVER  READ           NAMED      GET    /v1/ui/losses?namespace=$ns&service=$service
            DISCOVER  READ           NAMED      GET    /v1/ui/crashes?namespace=$ns&service=$service
            DISCOVER  READ           NAMED      GET    /v1/ui/clock?namespace=$ns&service=$service
            DISCOVER  READ           LIST       GET    /v1/ui/services?namespace=$ns
            DISCOVER  READ           OUTAGES    GET    /v1/ui/unhealthy
            DISCOVER  READ           OUTAGES    GET    /v1/ui/overrides
            DISCOVER  READ           OUTAGES    GET    /v1/ui/overrides?namespace=$ns
            LOCK      READ           NAMESPACES GET    /v1/ui/lock-namespaces
            HISTORY   LOOK           NAMED      GET    /v1/ui/calls?namespace=$ns&service=$service
            PUBLIC    -              NONE       GET    /health
            PUBLIC    -              NONE       GET    /livez
            PUBLIC    -              NONE       GET    /readyz
            PUBLIC    -              NONE       GET    /openapi.json
            PUBLIC    -              NONE       GET    /
            PUBLIC    -              NONE       GET    /ui
            PUBLIC    -              NONE       GET    /ui/index.html
            REGISTER  REGISTER       NAMED      POST   SERVICE/instances {'instance': {'key': {'instance_id': '$id'}}}
            RENEW     RENEW          NAMED      POST   /v1/leases:renew {'lease_ids': [$lease]}
            REGISTER  REGISTER       NAMED      PATCH  SERVICE/instances/$id {'weight': 2}
            REGISTER  REGISTER       NAMED      PATCH  SERVICE/instances/$id/checks/:up {'status': 'warning'}
            DISCOVER  READ           NAMED      GET    SERVICE/instances
            DISCOVER  READ           NAMED      GET    SERVICE/instances/$id
            REGISTER  REGISTER       NAMED      DELETE SERVICE/instances/$id
            DISCOVER  READ           NAMESPACES GET    /v1/namespaces
            DISCOVER  READ           LIST       GET    NS/services
            DISCOVER  READ           LIST       GET    /v1/changes?namespace=$ns
            DISCOVER  WATCH          LIST       GET    /v1/watch?namespace=$ns
            DISCOVER  WATCH          LIST       GET    /v1/watch:poll?namespace=$ns
            ANY_GRANT LOOK           LIST       GET    /v1/status
            ANY_GRANT LOOK           LIST       GET    /v1/members
            ANY_GRANT LOOK           OUTAGES    GET    /v1/cluster-events
            OPERATE   MANAGE         BROAD      POST   /v1/members {'node_id': 'n1', 'grpc_address': 'h:1', 'peer_address': 'h:2', 'raft_address': 'h:3'}
            OPERATE   MANAGE         BROAD      DELETE /v1/members/$service
            OPERATE   MANAGE         BROAD      POST   /v1/members/$service/replace {}
            OPERATE   MANAGE         BROAD      POST   /v1/upgrade:finalize {}
            OPERATE   MANAGE         BROAD      POST   /v1/leadership:transfer {'node_id': 'n1'}
            OPERATE   OVERRULE       NAMED      PUT    SERVICE/instances/$id/override {'status': 'DOWN'}
            OPERATE   OVERRULE       NAMED      PUT    SERVICE/override {'status': 'DOWN'}
            OPERATE   OVERRULE       BROAD      PUT    NS/zones/$service/override {'status': 'DOWN'}
            OPERATE   READ           LIST       GET    /v1/overrides
            OPERATE   OVERRULE       NAMED      DELETE SERVICE/instances/$id/override
            OPERATE   OVERRULE       NAMED      DELETE SERVICE/override
            OPERATE   OVERRULE       BROAD      DELETE NS/zones/$service/override
            OPERATE   OVERRULE       NAMED      PUT    SERVICE/weight-override {'weight': 5}
            OPERATE   READ           LIST       GET    /v1/weight-overrides
            OPERATE   OVERRULE       NAMED      DELETE SERVICE/weight-override
            HISTORY   READ           LIST       GET    /v1/history
            INCIDENTS READ           OUTAGES    GET    /v1/losses
            INCIDENTS READ           OUTAGES    GET    /v1/holds
            DISCOVER  READ           NAMED      GET    SERVICE/explanation
            ANY_GRANT READ           LIST       GET    /v1/usage
            OPERATE   READ           NAMED      POST   /v1/overrides:drain {'group': {'namespace': '$ns', 'service': '$service', 'selector': 'old'}}
            OPERATE   OVERRULE       NAMED      POST   /v1/overrides:undrain {'group': {'namespace': '$ns', 'service': '$service', 'selector': 'old'}}
            OPERATE   READ           NAMED      POST   SERVICE/traffic {'selector': 'new', 'share_percent': 50}
            OPERATE   READ           NAMED      GET    /v1/overrides:previewClear?group.namespace=$ns&group.service=$service
            OPERATE   OVERRULE       BROAD      PUT    NS/quota {'max_instances': 1000000}
            ADMIN     OVERRULE       BROAD      DELETE /v1/namespaces/$ns-unused
            OPERATE   OVERRULE       NAMED      PUT    SERVICE/hold {'min_remaining_millis': 60000}
            OPERATE   OVERRULE       NAMED      DELETE SERVICE/hold
            HISTORY   READ           NAMED      GET    SERVICE/history
            OPERATE   LOOK           BROAD      GET    /v1/diagnostics
            HISTORY   LOOK           BROAD      GET    /v1/top-callers
            HISTORY   LOOK           NAMED      GET    SERVICE/consumers
            LOCK      LOCK           NAMED      POST   NS/sessions {'name': '$service'}
            LOCK      READ           LIST       GET    NS/sessions
            LOCK      LOCK           NAMED      DELETE NS/sessions/$session
            LOCK      LOCK           NAMED      POST   NS/locks/acquire {'name': '$service', 'session_id': $session}
            ADMIN     OVERRULE       BROAD      POST   /v1/locks/resume {}
            LOCK      LOCK           NAMED      POST   NS/locks/release {'name': '$service', 'session_id': $session}
            LOCK      READ           LIST       GET    NS/locks
            LOCK      READ           NAMED      GET    NS/locks/holder?name=$service
            LOCK      READ           NAMED      GET    NS/locks/watch?name=$service&knownRevision=999999
            KV_READ   READ           NAMESPACES GET    /v1/key-store
            KV_READ   READ           LIST       GET    NS/keys
            KV_READ   READ           NAMED      GET    NS/keys/value?key=$service
            KV_READ   READ           LIST       GET    NS/keys/watch?afterRevision=1
            KV_WRITE  WRITE_KEYS     NAMED      PUT    NS/keys/value {'key': '$service'}
            KV_WRITE  WRITE_KEYS     NAMED      DELETE NS/keys/value?key=$service
            KV_WRITE  WRITE_KEYS     NAMED      POST   NS/keys/transaction {'writes': [{'key': '$service'}]}
            DISCOVER  READ           LIST       GET    /v1/clusters/:west/namespaces/$ns/services
            DISCOVER  READ           NAMED      GET    /v1/clusters/:west/namespaces/$ns/services/$service/instances
            DISCOVER  WATCH          LIST       GET    /v1/clusters/:west/watch?namespace=$ns
            DISCOVER  WATCH          LIST       GET    /v1/clusters/:west/watch:poll?namespace=$ns
            DISCOVER  READ           NAMED      GET    /v1/failover/namespaces/$ns/services/$service/instances
            DISCOVER  WATCH          NAMED      GET    /v1/failover/watch?namespace=$ns&services=$service
            DISCOVER  WATCH          NAMED      GET    /v1/failover/watch:poll?namespace=$ns&services=$service
            DISCOVER  READ           NAMESPACES GET    /v1/remotes
            ADMIN     CHANGE_REMOTES BROAD      POST   /v1/remotes {'remote': {'name': 'north', 'addresses': ['127.0.0.1:1'], 'homeNamespaces': ['far']}, 'skipCheck': true}
            ADMIN     CHANGE_REMOTES BROAD      DELETE /v1/remotes/:south
            NOTHING   LOOK           NONE       GET    /v1/whoami
            NOTHING   LOOK           NONE       GET    /v1/sign-on
            ADMIN     GRANT          BROAD      POST   /v1/grants {'who': 'jwt:ana'}
            ADMIN     READ           BROAD      GET    /v1/grants
            ADMIN     GRANT          BROAD      POST   /v1/grants:rotate {'who': 'token:root', 'overlapMillis': 0}
            ADMIN     GRANT          BROAD      POST   /v1/grants:revoke {'who': 'jwt:ana'}
            ADMIN     GRANT          BROAD      PUT    /v1/access-mode {'mode': 'CLOSED'}
            ADMIN     READ           BROAD      GET    /v1/missing-rights
            """;

    /** A row of the table. The request has a method, a path and a body, which may be empty. */
    record Row(RequiredPermission permission, String action, RequestScope scope, String request) {}

    private RoutePermissionTable() {}

    static List<Row> rows() {
        return TABLE.replace("SERVICE", "NS/services/$service")
                .replace("NS/", "/v1/namespaces/$ns/")
                .replace("APP", "/eureka/apps/$service")
                .replace("SIMPLE", "{'serviceName': '$service', 'host': '$label.example', 'port': 1}")
                .replace("EUREKA", EUREKA)
                .lines()
                .map(line -> line.split(" +", 4))
                .map(row -> new Row(RequiredPermission.valueOf(row[0]), row[1], RequestScope.valueOf(row[2]), row[3]))
                .toList();
    }

    /** Returns the method, the path and the body of a request whose variables were replaced. */
    static String[] parse(String request) {
        return (request.replace("/:", "/").replace('\'', '"') + ' ').split(" +", 3);
    }

    /** Asserts that the table has exactly the routes of a server that serves all protocols. */
    static void verifyComplete(List<String> routes) {
        assertThat(routes.stream()
                        .filter(route -> !ConsulPermissionTable.ROUTES.contains(route))
                        .map(route -> normalize(route.startsWith("/") ? "GET " + route : route))
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(rows().stream()
                        .map(row -> normalize(row.request()))
                        .distinct()
                        .toList());
    }

    /**
     * Sends a row's request with each token of {@link RequiredPermission#verdicts}.
     *
     * @param firstAction returns the action of the last request's first admission check, or null if it had none
     */
    static void verifyPermission(Row row, Team team, RequestScope.Client client, Supplier<ApiRequestKind> firstAction)
            throws Exception {
        for (Map.Entry<String, Verdict> caller : row.permission().verdicts().entrySet()) {
            RequestScope.Response response = client.send(caller.getKey(), team.expand(row.request()));

            assertThat(response.verdict())
                    .as("%s by %s: %s", row.request(), caller.getKey(), response.text())
                    .isEqualTo(caller.getValue());
            assertThat(Objects.toString(firstAction.get(), "-"))
                    .as(row.request())
                    .isEqualTo(row.action());
        }
    }

    private static String normalize(String route) {
        String[] parts = route.split("[ ?]+", 3);
        return parts[0]
                + ' '
                + parts[1].replaceAll("/[:$][^/]+", "/_")
                        .replaceFirst("^(/eureka)?/v2/", "/eureka/")
                        .replaceFirst("^/ui/.*(\\.(js|css|html|svg)|LICENSE)$", "/ui/FILE");
    }
}
