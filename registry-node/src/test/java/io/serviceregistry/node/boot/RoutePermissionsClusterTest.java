package io.serviceregistry.node.boot;

import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.protocol.consul.ConsulPermissionTable;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.RequestScope;
import io.serviceregistry.node.testkit.RequiredPermission;
import io.serviceregistry.node.testkit.Team;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the permission tables of the HTTP routes on a voter and a replica. {@link RoutePermissionsTest} also tests their scopes. */
@LongForm
class RoutePermissionsClusterTest {
    private final Queue<ApiRequestKind> actions = new ConcurrentLinkedQueue<>();
    private final NodeTestHooks recordingHooks = new NodeTestHooks() {
        @Override
        public void onAdmission(ApiCaller caller, ApiRequestKind action) {
            if (!caller.equals(ApiCaller.INTERNAL)) {
                actions.add(action);
            }
        }
    };

    @ParameterizedTest
    @ValueSource(strings = {"n1", "r1"})
    void eachRouteServesOnlyCallersWithItsPermission(String node, @TempDir Path directory) throws Exception {
        Path operators = Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        String settings = "auth: {mode: closed, operators: " + operators
                + "}\neureka: {enabled: true}\nconsul: {enabled: true}\nkv: {enabled: true}";
        try (InProcessCluster nodes =
                new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP + settings, id -> recordingHooks)) {
            if (!nodes.isRunning(node)) {
                nodes.startReplica(node);
            }
            RoutePermissionTable.verifyComplete(nodes.routes(node));
            ClusterHttpClient http = new ClusterHttpClient(nodes);
            for (SetGrant grant : RequiredPermission.grants()) {
                await().pollDelay(Duration.ZERO)
                        .atMost(Duration.ofSeconds(60))
                        .untilAsserted(
                                () -> http.withToken(AuthFixtures.token("root")).grant(node, grant));
            }
            // A watch of keys waits unless a key has changed after the first revision.
            for (String key : List.of("a", "b")) {
                http.withToken(AuthFixtures.token("root"))
                        .ok("PUT", node, "/v1/namespaces/default/keys/value", "{\"key\": \"" + key + "\"}");
            }
            RequestScope.Client client = (token, request) -> {
                String[] parts = RoutePermissionTable.parse(request);
                actions.clear();
                return RequestScope.Response.ofHttp(
                        http.withToken(token).status(parts[0], node, parts[1], parts[2]), "");
            };
            for (RoutePermissionTable.Row row : RoutePermissionTable.rows()) {
                RoutePermissionTable.verifyPermission(row, Team.own(), client, actions::peek);
            }
            ConsulPermissionTable.verifyAllOperations((token, method, path, body) -> {
                HttpResponse<String> response = http.withToken(token).send(method, node, "/_node/host" + path, body);
                return response.statusCode() + " " + response.body();
            });
        }
    }
}
