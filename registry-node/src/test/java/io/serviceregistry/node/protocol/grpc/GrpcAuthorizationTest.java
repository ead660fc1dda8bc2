package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.protocol.xds.TestXdsClient;
import io.serviceregistry.node.protocol.xds.XdsServer;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.RequestScope;
import io.serviceregistry.node.testkit.RequestScope.Response;
import io.serviceregistry.node.testkit.RequiredPermission;
import io.serviceregistry.node.testkit.RequiredPermission.Verdict;
import io.serviceregistry.node.testkit.Team;
import io.serviceregistry.node.testkit.TeamData;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lists every gRPC method with its required permission, its admission control action and its {@link RequestScope}. A method that is missing
 * from the table fails the build.
 */
class GrpcAuthorizationTest {
    /** The last column is a valid request, with the variables of a {@link Team}. A method has a row for each scope that it can address. */
    private static final String TABLE = """
            Register                  REGISTER  REGISTER       NAMED      instance { KEY }
            ImportInstance            REGISTER  RENEW          BROAD      instance { spec { key { SERVICE instance_id: 'imported' } } }
            Update                    REGISTER  REGISTER       NAMED      KEY weight: 2
            ReportCheck               REGISTER  REGISTER       NAMED      KEY name: 'up' status: CHECK_STATUS_WARNING
            Deregister                REGISTER  REGISTER       NAMED      KEY
            Renew                     RENEW     RENEW          NAMED      lease_ids: $lease
            Renew                     RENEW     RENEW          NAMED      lease_ids: $session
            KeepAlive                 RENEW     RENEW          NAMED      lease_ids: $lease
            Discover                  DISCOVER  READ           NAMED      SERVICE
            GetInstance               DISCOVER  READ           NAMED      KEY
            ListServices              DISCOVER  READ           LIST       NS
            ListNamespaces            DISCOVER  READ           NAMESPACES
            ListChanges               DISCOVER  READ           LIST       NS
            ListChanges               DISCOVER  READ           HIDDEN     service: '$service'
            Watch                     DISCOVER  WATCH          LIST       NS
            Watch                     DISCOVER  WATCH          NAMED      NS services: '$service'
            StreamAggregatedResources DISCOVER  WATCH          LIST
            Status                    ANY_GRANT LOOK           LIST
            ListMembers               ANY_GRANT LOOK           LIST
            ListClusterEvents         ANY_GRANT LOOK           OUTAGES
            BootstrapCluster          OPERATE   MANAGE         BROAD
            TransferLeadership        OPERATE   MANAGE         BROAD
            AddMember                 OPERATE   MANAGE         BROAD      node_id: 'n4' grpc_address: 'h:1' peer_address: 'h:2' raft_address: 'h:3'
            RemoveMember              OPERATE   MANAGE         BROAD      node_id: 'n2'
            ReplaceMember             OPERATE   MANAGE         BROAD      node_id: 'n2'
            FinalizeUpgrade           OPERATE   MANAGE         BROAD
            SetOverride               OPERATE   OVERRULE       NAMED      KEY status: EFFECTIVE_STATUS_DOWN
            SetOverride               OPERATE   OVERRULE       NAMED      service { SERVICE } status: EFFECTIVE_STATUS_DOWN
            SetOverride               OPERATE   OVERRULE       BROAD      zone { NS zone: '$service' } status: EFFECTIVE_STATUS_DOWN
            ClearOverride             OPERATE   OVERRULE       NAMED      KEY
            ClearOverride             OPERATE   OVERRULE       NAMED      service { SERVICE }
            ClearOverride             OPERATE   OVERRULE       BROAD      zone { NS zone: '$service' }
            SearchHistory             HISTORY   READ           LIST
            SearchHistory             HISTORY   READ           NAMED      SERVICE
            ListLosses                INCIDENTS READ           OUTAGES
            ListLosses                INCIDENTS READ           NAMED      SERVICE
            ListHolds                 INCIDENTS READ           OUTAGES
            ListHolds                 INCIDENTS READ           NAMED      SERVICE
            ExplainTraffic            DISCOVER  READ           NAMED      SERVICE
            ExtendHold                OPERATE   OVERRULE       NAMED      SERVICE min_remaining_millis: 1000
            ReleaseHold               OPERATE   OVERRULE       NAMED      SERVICE
            Drain                     OPERATE   READ           NAMED      group { SERVICE selector: 'old' }
            Drain                     OPERATE   READ           BROAD      group { NS host: '10.9.9.9' } dry_run: true
            Undrain                   OPERATE   OVERRULE       NAMED      group { SERVICE selector: 'old' }
            ShiftTraffic              OPERATE   READ           NAMED      SERVICE selector: 'new' share_percent: 50
            PreviewClear              OPERATE   READ           NAMED      group { SERVICE }
            PreviewClear              OPERATE   READ           NAMED      group { SERVICE } weight: true
            SetQuota                  OPERATE   OVERRULE       BROAD      NS max_instances: 1000000
            DeleteNamespace           ADMIN     OVERRULE       BROAD      namespace: 'unused'
            DeleteNamespace           ADMIN     READ           BROAD      namespace: 'unused' dry_run: true
            ListUsage                 ANY_GRANT READ           LIST
            ListOverrides             OPERATE   READ           LIST
            ListOverrides             OPERATE   READ           LIST       NS
            SetWeightOverride         OPERATE   OVERRULE       NAMED      SERVICE weight: 5
            ClearWeightOverride       OPERATE   OVERRULE       NAMED      SERVICE
            ListWeightOverrides       OPERATE   READ           LIST
            ListWeightOverrides       OPERATE   READ           LIST       NS
            ListConsumers             HISTORY   LOOK           NAMED      SERVICE
            ListTopCallers            HISTORY   LOOK           BROAD
            GetDiagnostics            OPERATE   LOOK           BROAD
            ListHistory               HISTORY   READ           NAMED      SERVICE
            Backup                    BACKUP    BACK_UP        BROAD
            OpenSession               LOCK      LOCK           NAMED      NAME
            CloseSession              LOCK      LOCK           NAMED      NS session_id: $session
            AcquireLock               LOCK      LOCK           NAMED      NAME session_id: $session
            ResumeLocks               ADMIN     OVERRULE       BROAD
            ReleaseLock               LOCK      LOCK           NAMED      NAME session_id: $session
            ListSessions              LOCK      READ           LIST       NS
            GetLock                   LOCK      READ           NAMED      NAME
            WatchLock                 LOCK      READ           NAMED      NAME known_revision: 999999
            ListLocks                 LOCK      READ           LIST       NS
            GetKey                    KV_READ   READ           NAMED      NS key: '$service'
            ListKeys                  KV_READ   READ           LIST       NS
            DescribeKeyStore          KV_READ   READ           NAMESPACES
            WatchKeys                 KV_READ   READ           LIST       NS after_revision: 1
            PutKey                    KV_WRITE  WRITE_KEYS     NAMED      NS key: '$service'
            DeleteKey                 KV_WRITE  WRITE_KEYS     NAMED      NS key: '$service'
            DeleteKey                 KV_WRITE  WRITE_KEYS     BROAD      NS key: '$service' prefix: true
            Transact                  KV_WRITE  WRITE_KEYS     NAMED      NS writes { key: '$service' }
            Transact                  KV_WRITE  WRITE_KEYS     BROAD      NS writes { key: '$service' } deletions { key: 'other' }
            DiscoverInCluster         DISCOVER  READ           NAMED      SERVICE cluster: 'west'
            ListServicesInCluster     DISCOVER  READ           LIST       NS cluster: 'west'
            WatchInCluster            DISCOVER  WATCH          LIST       NS cluster: 'west'
            WatchInCluster            DISCOVER  WATCH          NAMED      NS cluster: 'west' services: '$service'
            DiscoverWithFailover      DISCOVER  READ           NAMED      SERVICE
            WatchWithFailover         DISCOVER  WATCH          NAMED      NS services: '$service'
            ListRemotes               DISCOVER  READ           NAMESPACES
            SetRemote                 ADMIN     CHANGE_REMOTES BROAD      remote { name: 'north' addresses: 'h:1' namespaces: 'a' }
            RemoveRemote              ADMIN     CHANGE_REMOTES BROAD      name: 'north'
            WhoAmI                    NOTHING   LOOK           NONE
            DescribeSignOn            NOTHING   LOOK           NONE
            SetGrant                  ADMIN     GRANT          BROAD      who: 'jwt:ana'
            RotateToken               ADMIN     GRANT          BROAD      who: 'token:absent' overlap_millis: 0
            RevokeGrant               ADMIN     GRANT          BROAD      who: 'jwt:ana'
            SetAccessMode             ADMIN     GRANT          BROAD      mode: ACCESS_MODE_CLOSED
            ListGrants                ADMIN     READ           BROAD
            ListMissingRights         ADMIN     READ           BROAD
            """;

    private static GrpcApiFixture fixture;
    private static TeamData data;

    record Row(String method, RequiredPermission right, ApiRequestKind action, RequestScope scope, String request) {}

    @BeforeAll
    static void open() throws Exception {
        fixture = GrpcApiFixture.open();
        data = new TeamData(fixture, team -> {});
    }

    @AfterAll
    static void close() throws Exception {
        fixture.close();
    }

    static List<Row> table() {
        return TABLE.lines()
                .map(line -> (line + ' ').split(" +", 5))
                .map(row -> new Row(
                        row[0],
                        RequiredPermission.valueOf(row[1]),
                        ApiRequestKind.valueOf(row[2]),
                        RequestScope.valueOf(row[3]),
                        row[4].replace("KEY", "key { SERVICE instance_id: '$id' }")
                                .replace("SERVICE", "NS service: '$service'")
                                .replace("NAME", "NS name: '$service'")
                                .replace("NS", "namespace: '$ns'")))
                .toList();
    }

    @Test
    void everyMethodIsInTheTable() {
        assertThat(methods().map(MethodDescriptor::getBareMethodName))
                .containsExactlyInAnyOrderElementsOf(
                        table().stream().map(Row::method).distinct().toList());
    }

    @ParameterizedTest
    @MethodSource("table")
    void allowsOnlyCallersWithTheRequiredPermission(Row row) throws Exception {
        for (Map.Entry<String, Verdict> caller : row.right().verdicts().entrySet()) {
            int before = effects();
            fixture.admissions.clear();

            Response response = call(method(row.method()), caller.getKey(), data.own.expand(row.request()));

            assertThat(response.verdict()).as(caller.getKey()).isEqualTo(caller.getValue());
            assertThat(fixture.admissions.element().action()).isEqualTo(row.action());
            assertThat(fixture.admissions.element().caller().address()).isEqualTo("127.0.0.1");
            if (caller.getValue() != Verdict.ALLOWED) {
                assertThat(effects()).isEqualTo(before);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("table")
    void limitsATokenToItsService(Row row) throws Exception {
        row.scope()
                .verify(
                        row.right(),
                        row.request(),
                        data,
                        (token, request) -> call(method(row.method()), token, request));
    }

    @Test
    void aDryRunOfAnImportNeedsToDiscoverTheWholeNamespace() throws Exception {
        String request = "dry_run: true instance { spec { key { service: 'own-app' instance_id: 'a' } } }";
        AccessRule register = AuthFixtures.rule(AccessVerb.REGISTER, "*");
        fixture.applyAsOperator(
                AuthFixtures.grant("one", register, AuthFixtures.rule(AccessVerb.DISCOVER, Team.OWN)),
                AuthFixtures.grant("all", register, AuthFixtures.rule(AccessVerb.DISCOVER, "*")));

        assertThat(call(method("ImportInstance"), AuthFixtures.token("one"), request)
                        .verdict())
                .isEqualTo(Verdict.DENIED);
        assertThat(call(method("ImportInstance"), AuthFixtures.token("all"), request)
                        .successful())
                .isTrue();
    }

    private static int effects() {
        return fixture.log.submitted().size()
                + fixture.control.added.size()
                + fixture.control.removed.size()
                + fixture.control.replaced.size()
                + fixture.control.transfers.size();
    }

    private static Stream<MethodDescriptor<?, ?>> methods() {
        return fixture.allServices.stream()
                .flatMap(service -> service.bindService().getServiceDescriptor().getMethods().stream());
    }

    private static MethodDescriptor<?, ?> method(String name) {
        return methods()
                .filter(each -> name.equals(each.getBareMethodName()))
                .findAny()
                .orElseThrow();
    }

    /** Calls the method, and returns its first response or its final status. */
    private static <Q, A> Response call(MethodDescriptor<Q, A> method, String token, String request) throws Exception {
        CompletableFuture<Map.Entry<String, String>> outcome = new CompletableFuture<>();
        ClientCall<Q, A> call = fixture.channel(token).newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(A message) {
                        outcome.complete(Map.entry(
                                message instanceof KeepAliveResponse renewed && !renewed.hasHeader()
                                        ? renewed.getError().name().substring("ERROR_REASON_".length())
                                        : "OK",
                                message instanceof ByteString bytes ? bytes.toStringUtf8() : message.toString()));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        outcome.complete(Map.entry(status.getCode().name(), status.toString()));
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(parse(method, request));
        if (!isXds(method)) { // the end of the requests would close that stream
            call.halfClose();
        }
        String code = outcome.get(1, TimeUnit.MINUTES).getKey();
        String text = outcome.join().getValue();
        call.cancel("enough", null);
        fixture.awaitNoWatches();
        Verdict verdict = switch (code) {
            case "UNAUTHENTICATED" -> Verdict.UNAUTHENTICATED;
            case "PERMISSION_DENIED" -> Verdict.DENIED;
            case "OK", "NOT_FOUND", "FAILED_PRECONDITION" -> Verdict.ALLOWED;
            default -> throw new AssertionError(text);
        };
        return new Response(verdict, code.equals("OK"), text);
    }

    private static <Q> Q parse(MethodDescriptor<Q, ?> method, String text) throws Exception {
        if (isXds(method)) {
            return method.parseRequest(TestXdsClient.wildcardRequest().newInput());
        }
        Message.Builder request = ((Message) method.parseRequest(InputStream.nullInputStream())).toBuilder();
        TextFormat.merge(text, request);
        return method.parseRequest(request.build().toByteString().newInput());
    }

    private static boolean isXds(MethodDescriptor<?, ?> method) {
        return method.getFullMethodName().equals(XdsServer.METHOD);
    }
}
