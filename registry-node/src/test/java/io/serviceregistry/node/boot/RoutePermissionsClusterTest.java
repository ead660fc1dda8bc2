package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.protocol.consul.ConsulPermissionTable;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.RequiredPermission;
import io.serviceregistry.node.testkit.RequiredPermission.Verdict;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the permission and the admission action of every HTTP route. A route that is missing from the table fails the test. */
class RoutePermissionsClusterTest {
    /**
     * Columns: method, path, permission, action and a valid body. {@code SERVICE} stands for the path of a service, and {@code _} for a
     * name. The Consul routes are in {@link ConsulPermissionTable}.
     */
    private static final String TABLE = """
            POST   /register                          REGISTER  REGISTER ORDERS
            POST   /heartbeat                         REGISTER  RENEW    ORDERS
            PUT    /heartbeat/_                       REGISTER  RENEW
            GET    /discover/_                        DISCOVER  READ
            GET    /services                          DISCOVER  READ
            GET    /services/_/instances              DISCOVER  READ
            POST   /deregister                        REGISTER  REGISTER ORDERS
            DELETE /deregister/_                      REGISTER  REGISTER
            POST   /eureka/apps/_                    REGISTER  RENEW    INSTANCE
            POST   /eureka/peerreplication/batch     REGISTER  RENEW    {'replicationList': [{'action': 'Register', 'instanceInfo': INSTANCE}]}
            PUT    /eureka/apps/_/_                  REGISTER  RENEW
            PUT    /eureka/apps/_/_/_                REGISTER  RENEW
            PUT    /eureka/apps/_/_/status?value=UP  REGISTER  RENEW
            PUT    /eureka/apps/_/_/_/status?value=UP REGISTER  RENEW
            DELETE /eureka/apps/_/_/status           REGISTER  RENEW
            DELETE /eureka/apps/_/_/_/status         REGISTER  RENEW
            PUT    /eureka/apps/_/_/metadata         REGISTER  RENEW
            PUT    /eureka/apps/_/_/_/metadata       REGISTER  RENEW
            DELETE /eureka/apps/_/_                  REGISTER  RENEW
            DELETE /eureka/apps/_/_/_                REGISTER  RENEW
            GET    /eureka/apps                      DISCOVER  READ
            GET    /eureka/apps/delta                DISCOVER  READ
            GET    /eureka/apps/_                    DISCOVER  READ
            GET    /eureka/apps/_/_                  DISCOVER  READ
            GET    /eureka/apps/_/_/_                DISCOVER  READ
            GET    /eureka/instances/_               DISCOVER  READ
            GET    /eureka/instances/_/_             DISCOVER  READ
            GET    /eureka/vips/_                    DISCOVER  READ
            GET    /eureka/svips/_                   DISCOVER  READ
            GET    /prometheus/sd                     DISCOVER  READ
            GET    /metrics                           ANY_GRANT LOOK
            GET    /v1/ui/metrics                     ANY_GRANT LOOK
            GET    /v1/ui/search                      DISCOVER  READ
            GET    /v1/ui/hosts                       DISCOVER  READ
            GET    /v1/ui/overview                    DISCOVER  READ
            GET    /v1/ui/removals                    DISCOVER  READ
            GET    /v1/ui/unhealthy                   DISCOVER  READ
            GET    /health                            PUBLIC    -
            GET    /livez                             PUBLIC    -
            GET    /readyz                            PUBLIC    -
            GET    /openapi.json                      PUBLIC    -
            GET    /                                  PUBLIC    -
            GET    /ui                                PUBLIC    -
            GET    /ui/FILE                           PUBLIC    -
            POST   SERVICE/instances                  REGISTER  REGISTER {'instance': {'key': {'instance_id': 'orders'}}}
            POST   /v1/leases:renew                   RENEW     RENEW    {'lease_ids': [2]}
            PATCH  SERVICE/instances/_                REGISTER  REGISTER {'weight': 2}
            PATCH  SERVICE/instances/_/checks/_       REGISTER  REGISTER {'status': 'passing'}
            GET    SERVICE/instances                  DISCOVER  READ
            GET    SERVICE/instances/_                DISCOVER  READ
            DELETE SERVICE/instances/_                REGISTER  REGISTER
            GET    /v1/namespaces                     DISCOVER  READ
            GET    /v1/namespaces/_/services          DISCOVER  READ
            GET    /v1/changes                        DISCOVER  READ
            GET    /v1/watch                          DISCOVER  WATCH
            GET    /v1/watch:poll                     DISCOVER  WATCH
            GET    /v1/status                         ANY_GRANT LOOK
            GET    /v1/members                        ANY_GRANT LOOK
            GET    /v1/cluster-events                 ANY_GRANT LOOK
            POST   /v1/members                        OPERATE   MANAGE   {'node_id': 'n1', 'grpc_address': 'h:1', 'peer_address': 'h:2', 'raft_address': 'h:3'}
            DELETE /v1/members/_                      OPERATE   MANAGE
            POST   /v1/members/_/replace              OPERATE   MANAGE   {}
            POST   /v1/upgrade:finalize               OPERATE   MANAGE   {}
            POST   /v1/leadership:transfer            OPERATE   MANAGE   {'node_id': 'n1'}
            PUT    SERVICE/instances/_/override       OPERATE   OVERRULE {'status': 'DOWN'}
            PUT    SERVICE/override                   OPERATE   OVERRULE {'status': 'DOWN'}
            PUT    /v1/namespaces/_/zones/_/override  OPERATE   OVERRULE {'status': 'DOWN'}
            GET    /v1/overrides                      OPERATE   READ
            DELETE SERVICE/instances/_/override       OPERATE   OVERRULE
            DELETE SERVICE/override                   OPERATE   OVERRULE
            DELETE /v1/namespaces/_/zones/_/override  OPERATE   OVERRULE
            PUT    SERVICE/weight-override            OPERATE   OVERRULE {'weight': 5}
            GET    /v1/weight-overrides               OPERATE   READ
            DELETE SERVICE/weight-override            OPERATE   OVERRULE
            GET    /v1/history                        HISTORY   READ
            GET    /v1/losses                         INCIDENTS READ
            GET    /v1/holds                          INCIDENTS READ
            PUT    SERVICE/hold                       OPERATE   OVERRULE {'min_remaining_millis': 60000}
            DELETE SERVICE/hold                       OPERATE   OVERRULE
            GET    SERVICE/history                    HISTORY   READ
            GET    /v1/diagnostics                    OPERATE   LOOK
            GET    SERVICE/consumers                  HISTORY   LOOK
            POST   /v1/namespaces/_/sessions          LOCK      LOCK     {'name': 'a'}
            GET    /v1/namespaces/_/sessions          LOCK      READ
            DELETE /v1/namespaces/_/sessions/_        LOCK      LOCK
            POST   /v1/namespaces/_/locks/acquire     LOCK      LOCK     {'name': 'a', 'session_id': 1}
            POST   /v1/locks/resume                   ADMIN     OVERRULE {}
            POST   /v1/namespaces/_/locks/release     LOCK      LOCK     {'name': 'a', 'session_id': 1}
            GET    /v1/namespaces/_/locks             LOCK      READ
            GET    /v1/namespaces/_/locks/holder?name=a LOCK      READ
            GET    /v1/namespaces/_/locks/watch?name=a&waitMillis=1 LOCK      READ
            GET    /v1/key-store                      KV_READ   READ
            GET    /v1/namespaces/_/keys              KV_READ   READ
            GET    /v1/namespaces/_/keys/value?key=a  KV_READ   READ
            GET    /v1/namespaces/_/keys/watch?afterRevision=1 KV_READ   READ
            PUT    /v1/namespaces/_/keys/value        KV_WRITE  WRITE_KEYS {'key': 'a'}
            DELETE /v1/namespaces/_/keys/value?key=a  KV_WRITE  WRITE_KEYS
            POST   /v1/namespaces/_/keys/transaction  KV_WRITE  WRITE_KEYS {'writes': [{'key': 'a'}]}
            GET    /v1/clusters/_/namespaces/_/services DISCOVER  READ
            GET    /v1/clusters/_/namespaces/_/services/_/instances DISCOVER  READ
            GET    /v1/clusters/_/watch               DISCOVER  WATCH
            GET    /v1/clusters/_/watch:poll          DISCOVER  WATCH
            GET    /v1/failover/namespaces/_/services/_/instances DISCOVER  READ
            GET    /v1/failover/watch?services=_      DISCOVER  WATCH
            GET    /v1/failover/watch:poll?services=_ DISCOVER  WATCH
            GET    /v1/remotes                        DISCOVER  READ
            POST   /v1/remotes                        ADMIN     CHANGE_REMOTES {'remote': {'name': 'west', 'addresses': ['127.0.0.1:1'], 'homeNamespaces': ['far']}, 'skipCheck': true}
            DELETE /v1/remotes/_                      ADMIN     CHANGE_REMOTES
            GET    /v1/whoami                         NOTHING   LOOK
            POST   /v1/grants                         ADMIN     GRANT    {'who': 'jwt:ana'}
            GET    /v1/grants                         ADMIN     READ
            POST   /v1/grants:revoke                  ADMIN     GRANT    {'who': 'jwt:ana'}
            PUT    /v1/access-mode                    ADMIN     GRANT    {'mode': 'CLOSED'}
            GET    /v1/missing-rights                 ADMIN     READ
            """;

    private static final String ORDERS = "{'serviceName': 'orders', 'host': '10.0.0.7', 'port': 1}";

    private static final String INSTANCE =
            "{'app': 'orders', 'hostName': 'orders', 'ipAddr': '10.0.0.7', 'dataCenterInfo': {'name': 'MyOwn'}}";

    private final Queue<ApiRequestKind> actions = new ConcurrentLinkedQueue<>();
    private final NodeTestHooks recordingHooks = new NodeTestHooks() {
        @Override
        public void onAdmission(ApiCaller caller, ApiRequestKind action) {
            actions.add(action);
        }
    };

    @Test
    void eachRouteServesOnlyCallersWithItsPermission(@TempDir Path directory) throws Exception {
        Path operators = Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        String settings = "auth: {mode: closed, operators: " + operators
                + "}\neureka: {enabled: true}\nconsul: {enabled: true}\nkv: {enabled: true}";
        List<String[]> rows = TABLE.replace("SERVICE", "/v1/namespaces/_/services/_")
                .lines()
                .map(line -> line.split(" +", 5))
                .toList();
        try (InProcessCluster nodes =
                new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP + settings, id -> recordingHooks)) {
            assertThat(nodes.routes("n1").stream()
                            .filter(route -> !ConsulPermissionTable.ROUTES.contains(route))
                            .map(RoutePermissionsClusterTest::asInTheTable)
                            .distinct())
                    .containsExactlyInAnyOrderElementsOf(rows.stream()
                            .map(row -> row[0] + ' ' + row[1].replaceFirst("\\?.*", ""))
                            .toList());
            ClusterHttpClient http = new ClusterHttpClient(nodes);
            for (SetGrant grant : RequiredPermission.grants()) {
                await().pollDelay(Duration.ZERO)
                        .atMost(Duration.ofSeconds(60))
                        .untilAsserted(
                                () -> http.withToken(AuthFixtures.token("root")).grant("n1", grant));
            }
            for (String[] row : rows) {
                tryAllCallers(http, row);
            }
            ConsulPermissionTable.verifyAllOperations(true, (token, method, path, body) -> {
                HttpResponse<String> response = http.withToken(token).send(method, "n1", "/_node/host" + path, body);
                return response.statusCode() + " " + response.body();
            });
        }
    }

    private void tryAllCallers(ClusterHttpClient http, String[] row) throws Exception {
        String path = row[1].replaceFirst("^/(heartbeat|deregister)/_", "/$1/orders:10.0.0.7:1")
                .replace("sessions/_", "sessions/1")
                .replace("_", "orders")
                .replace("FILE", "index.html");
        String body = row.length > 4
                ? row[4].replace("ORDERS", ORDERS).replace("INSTANCE", INSTANCE).replace('\'', '"')
                : "";
        for (Map.Entry<String, Verdict> caller :
                RequiredPermission.valueOf(row[2]).verdicts().entrySet()) {
            actions.clear();
            int status = http.withToken(caller.getKey()).status(row[0], "n1", path, body);

            Verdict verdict =
                    status == 401 ? Verdict.UNAUTHENTICATED : status == 403 ? Verdict.DENIED : Verdict.ALLOWED;
            assertThat(verdict)
                    .as("%s %s by %s: %s", row[0], path, caller.getKey(), status)
                    .isEqualTo(caller.getValue());
            assertThat(status).as(path).isLessThan(500);
            assertThat(Objects.toString(actions.peek(), "-")).as(path).isEqualTo(row[3]);
        }
    }

    private static String asInTheTable(String route) {
        String method = route.startsWith("/") ? "GET" : route.substring(0, route.indexOf(' '));
        return method
                + ' '
                + route.substring(route.indexOf('/'))
                        .replaceAll("/:[^/]+", "/_")
                        .replaceFirst("^(/eureka)?/v2/", "/eureka/")
                        .replaceFirst("^/ui/.*(\\.(js|css|html|svg)|LICENSE)$", "/ui/FILE");
    }
}
