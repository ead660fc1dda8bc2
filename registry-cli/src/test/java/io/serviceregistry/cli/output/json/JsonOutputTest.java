package io.serviceregistry.cli.output.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.cluster.ClusterStatusReport.DigestComparison;
import io.serviceregistry.cli.cluster.DigestAtIndex;
import io.serviceregistry.cli.cluster.MemberDescriptor;
import io.serviceregistry.cli.cluster.MemberStatusReport;
import io.serviceregistry.cli.local.LocalNodeProcess;
import io.serviceregistry.cli.local.SupervisorState;
import io.serviceregistry.cli.testkit.ResponseFixtures;
import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.client.StatusOverride;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.proto.v1.NamespaceSummary;
import io.serviceregistry.proto.v1.NodeRole;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks the JSON formats documented in docs/reference/cli.md byte for byte, because scripts depend on them. */
class JsonOutputTest {

    private static final String FULL_INSTANCE = """
            {"instance_id":"p1","namespace":"default","service":"payments","status":"UP","reported_status":"UP",\
            "healthy":true,"held":false,"override":null,"endpoints":[{"name":"http","uri":"http://127.0.0.1:8001"},\
            {"name":"","uri":"grpc://127.0.0.1:9001"}],"zone":"a","weight":100,"tags":["canary"],\
            "exclusive_tags":[],"withheld_tags":[],\
            "metadata":{"version":"2"},"checks":[{"name":"disk","status":"PASSING","output":"41% free",\
            "since_millis":null,"remove_after_millis":null,"probe":null}],\
            "lease_id":12,"ttl_millis":300000,"remove_after_millis":60000,"lease_remaining_millis":299400,\
            "renewals":340,"lapses":1,"reason":"UPDATED","registered_revision":7,"modified_revision":9,\
            "registered_at_millis":100000,"modified_at_millis":110000}""";

    @Test
    void instance() {
        assertThat(InstanceJson.of(ResponseFixtures.fullInstance())).hasToString(FULL_INSTANCE);
    }

    @Test
    void instanceWithOverride() {
        assertThat(InstanceJson.of(ResponseFixtures.overriddenInstance()).get("override"))
                .hasToString("""
                        {"scope":{"kind":"INSTANCE","namespace":"default","service":"payments","instance_id":"p1"},\
                        "status":"DRAINING","reason":"disk swap","owner":"ana","set_by":null,"expires_at_millis":180000}""");
    }

    @Test
    void overridesOfServicesAndZones() {
        StatusOverride service = new StatusOverride(
                OverrideScope.service("default", "payments"), EffectiveStatus.DRAINING, "move", "ana", 0, "");
        StatusOverride zone =
                new StatusOverride(OverrideScope.zone("default", "a"), EffectiveStatus.DOWN, "power", "bob", 9, "");
        assertThat(StatusOverrideJson.of(service)).hasToString("""
                {"scope":{"kind":"SERVICE","namespace":"default","service":"payments"},\
                "status":"DRAINING","reason":"move","owner":"ana","set_by":null,"expires_at_millis":null}""");
        assertThat(StatusOverrideJson.of(zone)).hasToString("""
                {"scope":{"kind":"ZONE","namespace":"default","zone":"a"},\
                "status":"DOWN","reason":"power","owner":"bob","set_by":null,"expires_at_millis":9}""");
        assertThat(WriteResultJson.of(InstanceSelection.of(zone.scope()))).hasToString("""
                {"namespace":"default","zone":"a"}""");
    }

    @Test
    void unknownValuesAreNull() {
        assertThat(InstanceJson.of(ResponseFixtures.lapsedInstance("p2"))
                        .get("lease_remaining_millis")
                        .isNull())
                .isTrue();
    }

    @Test
    void discover() {
        ServiceInstances found = ResponseFixtures.page(List.of(ResponseFixtures.fullInstance()), 2, 1, false, "");
        assertThat(ServiceJson.of("default", found)).hasToString("""
                        {"service":"payments","namespace":"default","revision":9,"log_index":41,"node":"n2",\
                        "total":2,"matching":1,"held":false,"spilled_over":false,"next_page_token":null,"instances":[""" + FULL_INSTANCE + "]}");
    }

    @Test
    void discoverIncludesTheEmptyReason() {
        ServiceInstances found = ResponseFixtures.found(List.of(), EmptyReason.NO_SUCH_SERVICE, 0);
        assertThat(ServiceJson.of("default", found)).hasToString("""
                        {"service":"payments","namespace":"default","revision":9,"log_index":41,"node":"n2",\
                        "total":0,"matching":0,"held":false,"spilled_over":false,"next_page_token":null,\
                        "empty_reason":"NO_SUCH_SERVICE","instances":[]}""");
    }

    @Test
    void discoverIncludesPaginationAndSpillover() {
        assertThat(ServiceJson.of("default", ResponseFixtures.page(List.of(), 7, 4, true, "next")))
                .hasToString("""
                        {"service":"payments","namespace":"default","revision":9,"log_index":41,"node":"n2",\
                        "total":7,"matching":4,"held":false,"spilled_over":true,"next_page_token":"next",\
                        "instances":[]}""");
    }

    @Test
    void watch() {
        Instance instance = ResponseFixtures.fullInstance();
        assertThat(WatchEventJson.synced(WatchedInstances.copyOf(9, Map.of(instance.key(), instance))))
                .hasToString("{\"synced\":{\"revision\":9,\"healthy\":1,\"instances\":[" + FULL_INSTANCE + "]}}");
        InstanceEvent left = new InstanceEvent(
                InstanceEvent.Kind.LEFT, 10, instance.key(), null, EffectiveStatus.UP, ChangeReason.EXPIRED);
        assertThat(WatchEventJson.changes(new InstanceChanges(9, 10, false, List.of(left)), WatchedInstances.NONE))
                .singleElement()
                .hasToString("""
                        {"event":{"kind":"LEFT","revision":10,"namespace":"default","service":"payments",\
                        "instance_id":"p1","reason":"EXPIRED","previous_status":"UP","from_revision":9,\
                        "to_revision":10,"coalesced":false,"healthy":0,"instance":null}}""");
    }

    @Test
    void services() {
        ServiceSummary summary = new ServiceSummary(
                "payments", Map.of(EffectiveStatus.UP, 2, EffectiveStatus.LAPSED, 1), 3, 2, false, 9);
        assertThat(ServiceJson.of("default", ResponseFixtures.header(), List.of(summary)))
                .hasToString("""
                        {"namespace":"default","revision":9,"log_index":41,"node":"n2","services":[\
                        {"service":"payments","total":3,"healthy":2,"held":false,"modified_revision":9,\
                        "counts":{"UP":2,"LAPSED":1}}]}""");
    }

    @Test
    void namespaces() {
        NamespaceSummary summary = NamespaceSummary.newBuilder()
                .setNamespace("default")
                .setServices(2)
                .setImpairedServices(1)
                .setTotal(5)
                .setHealthy(4)
                .build();
        assertThat(ServiceJson.namespaces(ResponseFixtures.header(), List.of(summary)))
                .hasToString("""
                        {"revision":9,"log_index":41,"node":"n2","namespaces":[{"namespace":"default","services":2,\
                        "impaired_services":1,"held_services":0,"total":5,"healthy":4,"keys":0,"sessions":0,\
                        "overrides":0,"closed":false}]}""");
    }

    @Test
    void registered() {
        InstanceSpec spec = InstanceSpec.of(InstanceKey.of("default/payments", "p1"));
        assertThat(WriteResultJson.registered(spec, 12, 9)).hasToString("""
                        {"namespace":"default","service":"payments","instance_id":"p1","lease_id":12,"revision":9,\
                        "ttl_millis":15000}""");
        assertThat(WriteResultJson.registered(spec.withLease(LeasePolicy.withoutTtl()), 12, 9)
                        .get("ttl_millis")
                        .isNull())
                .isTrue();
    }

    @Test
    void clusterStatus() {
        ClusterStatusReport report = new ClusterStatusReport(
                List.of(
                        new MemberStatusReport(
                                new MemberDescriptor(
                                        "n1",
                                        "127.0.0.1:7401",
                                        "127.0.0.1:7501",
                                        "127.0.0.1:7701",
                                        LocalNodeProcess.State.RUNNING,
                                        new SupervisorState(2, "137", false)),
                                ResponseFixtures.status("n1", NodeRole.NODE_ROLE_LEADER, "n1", 41, "8f0c1d2e3a4b5c6d"),
                                new DigestAtIndex(41, 9, "8f0c1d2e3a4b5c6d"),
                                false,
                                false),
                        new MemberStatusReport(
                                new MemberDescriptor(
                                        "n2",
                                        "127.0.0.1:7402",
                                        null,
                                        "127.0.0.1:7702",
                                        LocalNodeProcess.State.PAUSED,
                                        null),
                                null,
                                null,
                                false,
                                true)),
                DigestComparison.NOT_COMPARED);
        assertThat(NodeStatusJson.of(report)).hasToString("""
                        {"leader":"n1","members":[\
                        {"id":"n1","role":"leader","grpc":"127.0.0.1:7401","http":"127.0.0.1:7501","peer":"127.0.0.1:7701",\
                        "healthy":true,"revision":9,"digest":"8f0c1d2e3a4b5c6d","restarts":2,"agreed_index":40,"differs":false,\
                        "feature_level":1,"supported_feature_level":2,\
                        "tls":{"mode":"off","certificate_expires_at":null,"plaintext_beyond_loopback":false},"access":"open"},\
                        {"id":"n2","role":"paused","grpc":"127.0.0.1:7402","http":null,"peer":"127.0.0.1:7702",\
                        "healthy":false,"revision":null,"digest":null,"restarts":null,"agreed_index":null,"differs":null,\
                        "feature_level":null,"supported_feature_level":null,"tls":null,"access":null}]}""");
    }

    @Test
    void nodeStatus() {
        assertThat(NodeStatusJson.of(
                        "127.0.0.1:7402", ResponseFixtures.status("n2", NodeRole.NODE_ROLE_FOLLOWER, "n1", 41, "8f0c")))
                .hasToString("""
                        {"address":"127.0.0.1:7402","id":"n2","cluster":"local","role":"follower","leader":"n1",\
                        "ready":true,"not_ready_reason":null,"version":"0.1.0","feature_level":1,"supported_feature_level":2,"uptime_millis":75000,"term":3,\
                        "log_index":41,"commit_index":41,"snapshot_index":0,"disk_slow_millis":0,"repairing":false,"revision":9,"digest":"8f0c",\
                        "registry_time_millis":120000,"services":1,"instances":2,"leases":2,"held_services":[],\
                        "compared_index":40,"agreed_index":40,"not_compared":[],"divergence":null,\
                        "tls":{"mode":"off","certificate_expires_at":null,"plaintext_beyond_loopback":false},"access":"open"}""");
        assertThat(NodeStatusJson.unreachable("127.0.0.1:7403", "connection refused"))
                .hasToString("""
                        {"address":"127.0.0.1:7403","ready":false,"error":"connection refused"}""");
    }
}
