package io.serviceregistry.node.protocol.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.protocol.http.UnescapedQueries;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LogCapture;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the write endpoints of the Consul API. */
class ConsulWritesTest {
    private static final String WEB = "'Name':'web','Port':80,'Check':{'TTL':'9s'}";

    private final ConsulApiFixture agent = new ConsulApiFixture();

    ConsulWritesTest() throws Exception {}

    @AfterEach
    void close() throws Exception {
        agent.close();
    }

    @ParameterizedTest
    @CsvSource({"300, 10, 3", "105, 10, 1", "150, 20, 3", "158, 50, 8", "53, 200, 11", "1, 1000, 1"})
    void aCanaryScalesTheOtherWeightsNoMoreThanNecessary(int override, String other, String canary) throws Exception {
        agent.register("'Name':'web','ID':'a','Weights':{'Passing':10,'Warning':1}");
        agent.register("'Name':'web','ID':'b','Tags':['canary'],'Weights':{'Passing':10,'Warning':1}");
        agent.node.applyAsOperator(
                new SetWeightOverride(new WeightScope(Fixtures.service("web"), "", "canary"), override, "", "", 0));

        assertThat(agent.findValues("Passing", "health/service/web")).containsExactly(other, canary);
        assertThat(agent.findValues("Warning", "health/service/web")).doesNotContain("0");
    }

    @Test
    void writingBackTheWeightsOfAnOverrideKeepsTheRegisteredOnes() throws Exception {
        agent.register("'Name':'web','Weights':{'Passing':2,'Warning':2}");
        WeightScope scope = new WeightScope(agent.spec("web").key().service(), "", "");
        agent.node.applyAsOperator(new SetWeightOverride(scope, 11, "", "", 0));
        assertThat(agent.findValues("Passing", "health/service/web")).containsExactly("11");

        agent.register("'Name':'web','Weights':{'Passing':11,'Warning':11}");
        agent.node.applyAsOperator(SetWeightOverride.clear(scope));

        assertThat(agent.findValues("Passing", "health/service/web")).containsExactly("2");
    }

    @Test
    void anIdIsUniqueWithinItsNode() throws Exception {
        agent.register(WEB);
        agent.register(WEB, "X-Registry-Node", "b");
        agent.put("/_node/c/v1/agent/service/register {" + WEB + '}');
        agent.put("/_node/b/v1/agent/service/deregister/web");
        assertThat(agent.instances("web"))
                .extracting(each -> each.instance().key().instanceId())
                .containsExactly("127.0.0.1/web", "c/web");

        agent.register("'Name':'shop','ID':'web'");
        assertThat(agent.findValues("Service", "agent/services")).containsExactly("shop");
        assertThat(agent.instances("web")).hasSize(1);
    }

    @Test
    void ignoresAnUntrustedProxyHeaderAndLogsAReplacementByAnotherHost() {
        try (LogCapture log = new LogCapture(ConsulApiServer.class.getName())) {
            for (String host : List.of("192.0.2.1", "192.0.2.1", "192.0.2.2")) {
                agent.register("'Name':'web','Address':'" + host + "'", "X-Forwarded-For", host);
            }
            assertThat(agent.spec("web").key().instanceId()).isEqualTo("127.0.0.1/web");
            assertThat(log.lines)
                    .singleElement()
                    .asString()
                    .containsSubsequence("web", "192.0.2.1", "192.0.2.2", "auth.trusted-proxies");
        }
    }

    @Test
    void aServiceRoundTripsAndOtherProtocolsSeeItsValidFields() throws Exception {
        String given = """
                'ID':'a/b ü','Address':'fd00::7','Port':443,'Tags':['z','urlprefix-/ strip=/x','a'],'Meta':{'zone':'eu','secure':'true'},
                'Weights':{'Passing':7,'Warning':0},'EnableTagOverride':true,'TaggedAddresses':{'wan':{'Address':'h','Port':1},
                'lan_ipv6':{'Address':'fd00::8','Port':2},'wan_ipv6':{'Address':'fd00::9','Port':3}}""";
        agent.register("'Name':'web'," + given);

        assertThat(agent.get("agent/service/a/b%20%C3%BC").properties())
                .containsAll(ConsulApiFixture.json('{' + given + '}').properties());
        InstanceSpec spec = agent.spec("web");
        assertThat(List.of(
                        spec.key().instanceId(),
                        spec.endpoints().get(0).uri(),
                        spec.tags(),
                        spec.zone(),
                        spec.weight()))
                .hasToString("[127.0.0.1/a/b%20%C3%BC, https://[fd00::7]:443, [a, z], eu, 700]");
    }

    @Test
    void acceptsAnyServiceNameAndEscapesItForOtherProtocols() throws Exception {
        List<String> names = List.of("a:b", "a/b", "a#b", "a b", "a*", "a$\uD83D\uDE00", "Büro");
        for (String name : names) {
            agent.register("'Name':'" + name + "'");
            String path =
                    URLEncoder.encode(name.toUpperCase(Locale.ROOT), UTF_8).replace("+", "%20");
            assertThat(agent.findValues("ServiceName", "catalog/service/" + path))
                    .containsExactly(name);
        }
        assertThat(agent.get("catalog/services").fieldNames()).toIterable().containsAll(names);
        assertThat(agent.instances("a_x003A_b")).hasSize(1);
        agent.put("agent/service/deregister/a:b");
        assertThat(agent.instances("a_x003A_b")).isEmpty();

        for (String notAnEncoding : List.of("a_x0041_", "a_xD800_")) {
            agent.add(ConsulApiFixture.nonConsulInstance(notAnEncoding, "i"));
            assertThat(agent.findValues("ServiceName", "catalog/service/" + notAnEncoding))
                    .containsExactly(notAnEncoding);
        }
    }

    @Test
    void anAddressMayHaveAPortOrBeAUrl() throws Exception {
        for (Map.Entry<String, String> address : Map.of(
                        "h:80", "http://h:80", "https://h/x", "https://h:81", "[fd00::7]:82", "http://[fd00::7]:82")
                .entrySet()) {
            agent.register("'Name':'web','Port':81,'Address':'" + address.getKey() + "'");
            assertThat(agent.findValues("Address", "agent/service/web")).containsExactly(address.getKey());
            assertThat(agent.spec("web").endpoints().get(0).uri()).isEqualTo(address.getValue());
        }
    }

    @Test
    void largeTagsAndMetaRoundTripAlsoAfterACheckChange() throws Exception {
        ObjectNode service = ConsulJsonBuilder.object().put("Name", "web");
        IntStream.range(0, 40).forEach(i -> service.withArrayProperty("Tags").add(i + "t".repeat(464)));
        IntStream.range(0, 64).forEach(i -> service.withObjectProperty("Meta").put("k" + i, "v".repeat(512)));
        agent.put("agent/service/register " + service);
        agent.put("agent/check/register {'Name':'c','ServiceID':'web','TTL':'9s'}");

        assertThat(agent.get("agent/service/web").properties())
                .containsAll(service.<ObjectNode>without("Name").properties());
    }

    @Test
    void aCheckUrlMayHaveCredentialsAndUnescapedCharacters() {
        agent.register("""
                'Name':'web','Check':{'HTTP':'http://:p@w%3A@h//a b/[ü]?c[]=|%','Interval':'3s','Header':{'Connection':['close']}}""");

        ProbeSpec probe =
                Objects.requireNonNull(agent.spec("web").checks().get(0).probe());
        assertThat(HttpProbeSpec.get(probe.path()).path()).isEqualTo("//a%20b/%5B%C3%BC%5D?c[]=%7C%25");
        assertThat(probe.headers()).isEqualTo(Map.of("Authorization", "Basic OnBAdzo="));
        assertThat(agent.spec("web") + agent.send("GET health/service/web")).doesNotContain("p@w", "OnBAdzo");
    }

    @Test
    void acceptsAHeartbeatWithAnyNote() throws Exception {
        agent.register(WEB);
        for (String base : List.of("/v1", "/_node/127.0.0.1/v1")) {
            for (Map.Entry<String, String> note : UnescapedQueries.VALUES.entrySet()) {
                agent.put("agent/check/fail/service:web");
                String target = base + "/agent/check/pass/service:web?note=" + note.getKey();

                assertThat(UnescapedQueries.put(agent.http.port(), target))
                        .as(target)
                        .contains("200");
                assertThat(agent.spec("web").checks().get(0).output()).isEqualTo(note.getValue());
            }
        }
        assertThat(agent.send("GET health/service/web?tag=../a")).isEqualTo("200 []");
    }

    @Test
    void aTtlCheckBecomesTheLeaseAndItsServiceSurvivesExpiry() throws Exception {
        agent.register(WEB);
        assertThat(health()).isEqualTo("503 critical");
        agent.put("agent/check/warn/service:web?note=" + "%C3%BC".repeat(600));
        assertThat(health()).isEqualTo("429 warning");
        agent.put("agent/check/update/service:web {'Status':'passing','Output':'fine'}");
        assertThat(agent.findValues("Output", "agent/checks")).containsExactly("fine");

        agent.advanceAndExpire(Duration.ofMinutes(1));
        agent.advanceAndExpire(Duration.ofMinutes(2));
        assertThat(agent.findValues("Output", "health/state/critical")).containsExactly("TTL expired");
        agent.put("agent/check/pass/service:web");
        assertThat(health()).isEqualTo("200 passing");
        agent.put("agent/check/fail/service:web");
        assertThat(agent.instances("web").get(0).status()).isEqualTo(EffectiveStatus.DOWN);
    }

    @Test
    void anotherTtlCheckBecomesTheLeaseWhenTheLeaseCheckIsRemoved() throws Exception {
        agent.register("'Name':'web','Checks':[{'TTL':'100h'},{'TTL':'9s'},{'TTL':'1h'}]");
        for (int check = 1; check <= 3; check++) {
            agent.put("agent/check/pass/service:web:" + check);
        }
        assertThat(health()).isEqualTo("200 passing");

        agent.advanceAndExpire(Duration.ofMinutes(1));
        agent.put("agent/check/warn/service:web:3");
        assertThat(agent.findValues("Status", "health/checks/web")).containsExactly("passing", "critical", "warning");

        agent.put("agent/check/deregister/service:web:2");
        assertThat(agent.spec("web").ttlMillis()).isEqualTo(3_600_000);
        assertThat(agent.findValues("Status", "health/checks/web")).containsExactly("passing", "warning");
    }

    @Test
    void deregisterCriticalServiceAfterIsAtLeastOneMinute() {
        agent.register("'name':'web','check':{'ttl':'1.5s','deregister_critical_service_after':'1s'}");
        assertThat(agent.spec("web").ttlMillis()).isEqualTo(1_500);
        assertThat(agent.spec("web").removeAfterMillis()).isEqualTo(60_000);
        assertThat(agent.spec("web").checks().get(0).removeAfterMillis()).isEqualTo(60_000);
    }

    @Test
    void otherChecksBecomeProbesOfEndpoints() throws Exception {
        agent.register("""
                'Name':'web','Address':'h','Port':80,'Checks':[{'HTTP':'http://h/up?x','Interval':'3s','Header':{'Key':['secret']}},
                {'TCP':'h:81','Timeout':'5m','DeregisterCriticalServiceAfter':'720h','Interval':'3s'},{'GRPC':'h:82/pay','GRPCUseTLS':true,'Interval':'1m','FailuresBeforeCritical':2}]""");
        agent.put("agent/check/deregister/service:web:2");
        agent.put("agent/check/register {'Name':'port','ServiceID':'web','TCP':'h:83','Interval':'5s'}");

        InstanceSpec spec = agent.spec("web");
        assertThat(spec.checks().stream()
                        .map(check -> Objects.requireNonNull(check.probe()))
                        .map(probe -> probe.findTarget(spec.endpoints())
                                        .orElseThrow()
                                        .uri()
                                + List.of(probe.path(), probe.intervalMillis(), probe.failures(), probe.headers())))
                .containsExactly(
                        "grpcs://h:82[pay, 60000, 2, {}]",
                        "http://h:80[/up?x, 3000, 1, {Key=secret}]",
                        "tcp://h:83[, 5000, 1, {}]");
        assertThat(spec.ttlMillis()).isEqualTo(InstanceSpec.NO_TTL);
        assertThat(spec.origin() + agent.send("GET health/service/web")).doesNotContain("secret");
        assertThat(agent.send("PUT agent/check/pass/port")).startsWith("400").contains("TTL");
    }

    @Test
    void tlsOptionsBecomePartOfTheProbedEndpoint() {
        agent.register("""
                'Name':'web','Address':'h','Port':82,'Checks':[{'HTTP':'https://h','TLSServerName':'db.test','Interval':'3s'},
                {'TCP':'h:81','TCPUseTLS':true,'Interval':'3s'},{'GRPC':'h:82','GRPCUseTLS':true,'TLSServerName':'a&b','Interval':'3s'}]""");

        assertThat(agent.spec("web").endpoints())
                .extracting(endpoint -> endpoint.uri())
                .containsExactly(
                        "grpcs://h:82",
                        "https://h:443/?tls-server-name=db.test",
                        "tcp+tls://h:81",
                        "grpcs://h:82/?tls-server-name=a%26b");
    }

    @Test
    void logsEachRejectedRegistrationOnceAndWithoutSecrets() {
        try (LogCapture log = new LogCapture(ConsulApiServer.class.getName())) {
            for (int i = 0; i < 2; i++) {
                agent.send("PUT agent/service/register {'Name':'a\\nb'}");
                agent.send("PUT agent/service/register {'Name':");
                agent.send(
                        "PUT agent/check/register {'Name':'c','HTTP':'http://h','Interval':'1s','Header':{'K':'secret'}}");
                agent.send("PUT catalog/register {'Node':'n','Service':{'Service':'db'}}");
                agent.register(WEB);
            }

            assertThat(log.lines).hasSize(4).noneMatch(line -> line.contains("\n") || line.contains("secret"));
            assertThat(log.lines.get(0))
                    .startsWith("Rejected the Consul registration of \"a\\nb\" from 127.0.0.1")
                    .contains("400 Invalid Name");
            assertThat(log.lines.get(3)).contains("\"db\"", "Must provide address");
        }
    }

    @Test
    void aNewRegistrationKeepsStatusMaintenanceAndAddedChecks() throws Exception {
        agent.register(WEB);
        agent.put("agent/check/pass/service:web");
        agent.put("agent/check/register {'Name':'port','ServiceID':'web','TCP':'h:1','Interval':'5s'}");
        agent.put("agent/service/maintenance/web?enable=true&reason=upgrade");
        agent.register(WEB);
        assertThat(agent.findValues("CheckID", "health/state/critical"))
                .containsExactly("port", "_service_maintenance:web");
        assertThat(agent.findValues("Name", "health/checks/web")).contains("Service Maintenance Mode");
        assertThat(agent.findValues("Notes", "health/checks/web")).contains("upgrade");

        agent.put("agent/service/register?replace-existing-checks {" + WEB + '}');
        agent.put("agent/service/maintenance/web?enable=false");
        assertThat(health()).isEqualTo("200 passing");
    }

    @Test
    void aNewRegistrationKeepsTheOldChecksUnlessItReplacesThem() {
        agent.register(WEB);
        agent.register("'Name':'web'");
        assertThat(health()).isEqualTo("503 critical");
        agent.put("agent/service/register?replace-existing-checks {'Name':'web'}");
        assertThat(agent.send("GET agent/checks")).isEqualTo("200 {}");
    }

    @Test
    void nodeMaintenanceAppliesToNewServicesAndKeepsServiceMaintenance() throws Exception {
        agent.register("'Name':'db'");
        agent.put("agent/service/maintenance/db?enable=true");
        agent.put("agent/maintenance?enable=true");
        agent.register("'Name':'web'");
        assertThat(health()).isEqualTo("503 maintenance");
        assertThat(agent.findValues("CheckID", "health/node/127.0.0.1")).containsOnlyOnce("_node_maintenance");

        agent.put("agent/maintenance?enable=false");
        assertThat(health()).isEqualTo("200 passing");
        assertThat(agent.spec("db").status()).isEqualTo(DeclaredInstanceStatus.OUT_OF_SERVICE);
    }

    @Test
    void theCatalogAcceptsServicesOfAnyNode() throws Exception {
        for (String id : List.of("a", "b")) {
            agent.put(
                    "catalog/register {'Node':'ext','Address':'h','NodeMeta':{'r':'1'},'Service':{'Service':'db','ID':'"
                            + id + "'}}");
        }
        agent.put("catalog/register {'Node':'ext','Check':{'CheckID':'c','ServiceID':'a','Status':'warning'}}");
        assertThat(agent.serviceIds("health/service/db?passing&node-meta=r:1")).containsExactly("b");
        assertThat(agent.get("health/service/db?node-meta=r:2")).isEmpty();
        agent.put("catalog/deregister {'Node':'ext','CheckID':'c'}");
        agent.put("catalog/deregister {'Node':'ext','ServiceID':'b'}");
        assertThat(agent.serviceIds("health/service/db?passing")).containsExactly("a");
        agent.put("catalog/deregister {'Node':'ext','Datacenter':'','ServiceID':'','CheckID':''}");
        assertThat(agent.send("GET catalog/node/ext")).isEqualTo("200 null");
    }

    @Test
    void aLaggingNodeFindsAServiceRegisteredOnAnotherNode() {
        agent.register(WEB);
        InstanceSpec spec = agent.spec("web");
        for (String line : List.of(
                "PUT agent/check/pass/service:web", "GET agent/service/web", "PUT agent/service/deregister/web")) {
            agent.node.applyAsOperator(new DeregisterInstance(spec.key(), 0));
            agent.node.beforeBarrier = () -> agent.add(spec.toBuilder());
            assertThat(agent.send(line)).as(line).startsWith("200");
        }
    }

    @Test
    void aCheckChangeDoesNotRestoreADeregisteredService() {
        agent.register(WEB);
        InstanceKey key = agent.spec("web").key();
        AtomicBoolean deregistered = new AtomicBoolean();
        agent.node.onAdmission = action -> {
            if (action == ApiRequestKind.REGISTER && !deregistered.getAndSet(true)) {
                agent.node.applyAsOperator(new DeregisterInstance(key, 0));
            }
        };
        assertThat(agent.send("PUT agent/check/deregister/service:web")).startsWith("404");
        assertThat(agent.instances("web")).isEmpty();
    }

    @Test
    void aCheckChangeDoesNotUndoConcurrentMaintenance() {
        agent.register(WEB);
        Command maintenance =
                new UpdateInstance(agent.spec("web").key(), 0, 0, DeclaredInstanceStatus.OUT_OF_SERVICE, null, null, 0);
        agent.node.onAdmission = action -> {
            if (action == ApiRequestKind.REGISTER) {
                agent.node.applyAsOperator(maintenance);
            }
        };
        agent.put("agent/check/deregister/service:web");
        assertThat(health()).isEqualTo("503 maintenance");
    }

    @Test
    void writesDoNotCountAgainstTheReadRateLimit() {
        agent.register(WEB);
        agent.put("agent/check/pass/service:web");
        assertThat(agent.node.admissions)
                .extracting(GrpcApiFixture.Admission::action)
                .doesNotContain(ApiRequestKind.READ);
    }

    @Test
    void aRegistrationWaitsForALeader() {
        AtomicInteger barriers = new AtomicInteger();
        agent.node.beforeBarrier = () -> {
            if (barriers.incrementAndGet() == 1) {
                throw new NoQuorumException("nobody leads");
            }
        };
        agent.register(WEB);
        assertThat(agent.instances("web")).hasSize(1);
    }

    @Test
    void renewsDisablesAndDeregistersAnInstanceOfAnotherProtocol() {
        agent.add(ConsulApiFixture.nonConsulInstance("web", "web").ttlMillis(9_000));
        agent.advanceAndExpire(Duration.ofMinutes(1));
        agent.put("agent/check/pass/service:web");
        agent.put("agent/service/maintenance/web?enable=true");
        assertThat(health()).isEqualTo("503 maintenance");
        agent.node.applyAsOperator(
                new SetOverride(OverrideScope.of(agent.spec("web").key()), DeclaredInstanceStatus.DRAINING, "", "", 0));
        agent.put("agent/service/maintenance/web?enable=false");
        assertThat(health()).isEqualTo("200 passing");
        agent.put("agent/service/deregister/web");
        assertThat(agent.instances("web")).isEmpty();
    }

    @Test
    void anAgentMayRemoveAnEntryThatTheCatalogLacks() {
        for (String path : List.of("service/deregister/x", "check/deregister/x", "leave")) {
            agent.put("agent/" + path, "Via", "1.1 registry-agent");
        }
        assertThat(agent.send("PUT catalog/deregister {'Node':'n'}", "Via", "1.1 registry-agent"))
                .startsWith("404");
    }

    @Test
    void rejectsWritesFromBrowsers() {
        agent.register(WEB);
        String path = " agent/service/deregister/web";
        assertThat(agent.send("GET" + path, "User-Agent", "Mozilla/5.0")).startsWith("405");
        assertThat(agent.send("GET" + path, "User-Agent", "python", "Accept-Language", "en"))
                .startsWith("405");
        assertThat(agent.send("POST" + path)).startsWith("405");
        assertThat(agent.send("PUT" + path, "Origin", "http://page.example")).startsWith("403");
        assertThat(agent.send("GET" + path, "User-Agent", "python-requests/2")).startsWith("200");
    }

    @Test
    void aHeaderMayNameOnlyTheDefaultPartition() {
        for (String line : List.of("PUT agent/service/register {'Name':'a'}", "GET health/service/a", "GET kv/a")) {
            assertThat(agent.send(line, "X-Consul-Partition", "shop"))
                    .startsWith("400 X-Consul-Partition is not supported");
        }
        agent.register("'Name':'b'", "X-Consul-Partition", "default");
        assertThat(agent.instances("a")).isEmpty();
    }

    @Test
    void theDefaultNamespaceAndPartitionMayBeNamedInABody() {
        assertThat(agent.send("PUT agent/service/register {'Name':'a','Namespace':'default','Partition':'default',"
                        + "'Check':{'TTL':'10s','Namespace':'default'}}"))
                .startsWith("200");
    }

    @Test
    void theSizeLimitIsReportedWithConsulsFieldNames() {
        assertThat(agent.send("PUT agent/service/register {'Name':'a','Check':{'TTL':'10s','Notes':'"
                        + "x".repeat(65_400) + "'}}"))
                .startsWith(
                        "400 Invalid service: Tags, Meta, TaggedAddresses and the names and Notes of checks exceed");
    }

    @Test
    void rejectsInvalidAndUnsupportedRequestsWithoutChanges() {
        """
        REGISTER                                              | 400 Missing service name
        REGISTER {'Name':                                     | 400 body
        REGISTER {'Name':'a','ID':'a/'}                       | 400 Invalid ID
        REGISTER []                                           | 400 Request decode failed
        REGISTER {'Name':'a ','ID':'a'}                       | 400 Invalid Name
        REGISTER {'Name':'a','Meta':{'a b':'c'}}              | 400 Invalid Meta
        REGISTER {'service':{'name':'a'}}                     | 400 Missing service name: send the service itself
        REGISTER {'Name':'a','Address':'0.0.0.0:80'}          | 400 Invalid service address
        REGISTER {'Name':'a','Address':'0.0.0.0'}             | 400 Invalid service address
        REGISTER {'Name':'a','Address':'[::]'}                | 400 Invalid service address
        REGISTER {'Name':'a','Address':'h x'}                 | 400 Invalid service address
        REGISTER {'Name':'a','Port':65536}                    | 400 Request decode failed: Port
        REGISTER {'Name':'a','Tags':[1]}                      | 400 Request decode failed: Tags
        REGISTER {'Name':'a','Tags':['\\ud800']}              | 400
        REGISTER {'Name':'a','Chekc':{'TTL':'1s'}}            | 400 The field 'Chekc'
        REGISTER {'Name':'a','Connect':{'Native':true}}       | 400 Connect is not supported
        REGISTER {'Name':'a','Connect':{'SidecarService':{}}} | 400 Connect is not supported
        CHECKS {'Args':['ls'],'Interval':'1s'}]}              | 400 Scripts are disabled
        CHECKS {'AliasService':'b'}]}                         | 400 Invalid check: one of
        CHECKS {'TTL':'10'}]}                                 | 400 Invalid TTL
        CHECKS {'TTL':'0s'}]}                                 | 400 Invalid check: TTL
        CHECKS {'HTTP':'http://h','Interval':'1s','Method':'FETCH'}]} | 400 Invalid check Method
        CHECKS {'TTL':'1s','CheckID':'a\\u0001b'}]}            | 400 Invalid CheckID
        REGISTER {'Name':'a','ID':'a\\u0001b'}                 | 400 Invalid ID
        REGISTER {'Name':'a','Namespace':'a b'}               | 400 Invalid namespace
        CHECKS {'HTTP':'http://h'}]}                          | 400 Invalid check: Interval
        CHECKS {'TCP':'h','Interval':'1s'}]}                  | 400 Invalid check: TCP
        CHECKS {'HTTP':'http://h','Interval':'1s','Body':'x'}]} | 400 Invalid check Body
        PUT agent/check/register {'Name':'serfHealth','TTL':'1s'} | 400 Invalid check: the CheckID serfHealth is reserved
        PUT agent/check/register {'Name':'c','TTL':'1s','ServiceID':'x'} | 400 ServiceID 'x' does not exist
        PUT agent/service/deregister/x                        | 404 Unknown service ID
        PUT agent/service/maintenance/x?enable=1 | 404 Unknown service ID 'x'. Ensure that the service ID is passed, not the service name.
        PUT agent/service/deregister/                         | 400 Missing name
        PUT agent/check/deregister/x                          | 404 Unknown check ID
        PUT agent/leave                                       | 404 Unknown node
        PUT catalog/deregister {'Node':'n'}                   | 404 Unknown node
        PUT catalog/deregister {'Node':'n','ServiceID':'x'}   | 404 Unknown service ID
        PUT catalog/deregister {'Node':'n','CheckID':'x'}     | 404 Unknown check ID
        PUT agent/check/pass/x                                | 404 Unknown check ID
        PUT agent/check/update/x {'Status':'fine'}            | 400 Invalid check status
        PUT agent/service/maintenance/x                       | 400 Missing value for enable
        PUT agent/heartbeat {'TTL':'10ms'}                    | 400 Invalid TTL
        PUT agent/heartbeat {'TTL':'1s','ID':'7'}             | 400 Bad node ID
        PUT agent/heartbeat {'TTL':'1s','Meta':{'a':'b'}}     | 400 The field 'Meta'
        PUT catalog/register {'Node':'n'}                     | 400 Must provide address
        PUT catalog/register {'Node':'n','Address':'h','Service':{'Service':'a','Meta':{'a b':'c'}}} | 400 Invalid Meta
        PUT catalog/register {'Node':'n','Address':'h','Check':{'Name':'c','ServiceID':'x'}} | 404 Unknown service ID
        PUT catalog/deregister {'Node':'n','Service':'x'}     | 400 The field 'Service'
        PUT catalog/deregister {'Node':'n','ServiceID':''}    | 400 ServiceID is empty
        PUT catalog/deregister {'Node':'n','checkid':''}      | 400 CheckID is empty
        GET agent/service/x                                   | 404 Unknown service ID
        GET agent/health/service/name/x                       | 404 ServiceName
        GET health/service/a?wait=soon                        | 400 Invalid wait time
        GET health/service/a?index=-1                         | 400 Invalid index
        GET health/service/a?passing=yes                      | 400 Invalid value for ?passing
        GET health/service/a?stale&consistent | 400 Cannot specify ?stale with ?consistent, conflicting semantics.
        GET health/service/a?filter=Nothing==1                | 400 Invalid filter
        GET health/service/a?dc=other                         | 500 No path to datacenter
        GET health/service/a?sameness-group=all               | 400 ?sameness-group is not supported
        PUT catalog/register {'Node':'n','Address':'h','Partition':'p'} | 400 The field 'Partition'
        PUT catalog/register {'Node':'n','Address':'h','PeerName':'p'}  | 400 The field 'PeerName'
        PUT catalog/register {'Node':'n','Address':'h','Service':{'Service':'a','Partition':'shop'}} | 400 The field 'Partition'
        PUT catalog/register {'Node':'n','Address':'h','Check':{'Name':'c','Partition':'shop'}} | 400 The field 'Partition'
        GET agent/services?ns=*                               | 400 Invalid namespace
        GET /_node/a%20b/v1/agent/self                        | 400 Invalid node name
        GET kv/                                               | 400 Missing key name
        GET connect/ca/roots                                  | 404 '/v1/connect/ca/roots' is not supported
        """.replace("CHECKS ", "REGISTER {'Name':'a','Checks':[")
                .replace("REGISTER", "PUT agent/service/register")
                .lines()
                .map(line -> line.split(" *\\| ", 2))
                .forEach(row -> assertThat(agent.send(row[0])).as(row[0]).startsWith(row[1]));
        assertThat(agent.index("catalog/services")).isEqualTo(1);
    }

    private String health() {
        return agent.send("GET agent/health/service/id/web?format=text");
    }
}
