package io.serviceregistry.cli.output.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.cluster.ClusterStatusReport.DigestComparison;
import io.serviceregistry.cli.cluster.DigestAtIndex;
import io.serviceregistry.cli.cluster.MemberDescriptor;
import io.serviceregistry.cli.cluster.MemberStatusReport;
import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.testkit.ResponseFixtures;
import io.serviceregistry.client.Drain;
import io.serviceregistry.client.DrainEffect;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.StatusOverride;
import io.serviceregistry.proto.v1.NamespaceSummary;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.ServiceKey;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.ZoneKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TextOutputTest {

    @Test
    void instancesInATable() {
        assertThat(InstanceFormatter.table(
                                List.of(ResponseFixtures.fullInstance(), ResponseFixtures.lapsedInstance("p2")))
                        .lines(ColorMode.PLAIN))
                .containsExactly(
                        "ID  STATUS  ENDPOINT                    ZONE  WEIGHT  TAGS    LEASE  REMAINING  LAPSES",
                        "p1  UP      http://127.0.0.1:8001 (+1)  a     100     canary  12     4m59s      1",
                        "p2  LAPSED  -                           -     100     -       13     -          1");
    }

    @Test
    void instanceDetailsShowTheCauseOfTheStatus() {
        assertThat(InstanceFormatter.details(ResponseFixtures.overriddenInstance(), 0, false, ColorMode.PLAIN))
                .contains(
                        "instance      default/payments/p1",
                        "status        DRAINING, by override",
                        "reported      UP",
                        "override      DRAINING: disk swap (ana), expires at registry time 180000",
                        "check         disk PASSING: 41% free",
                        "endpoint      http=http://127.0.0.1:8001",
                        "ttl           expires after 5m without a renewal, is removed 1m later",
                        "remaining     4.3s",
                        "modified      at revision 9: OVERRIDDEN");
        assertThat(InstanceFormatter.details(ResponseFixtures.lapsedInstance("p2"), 0, false, ColorMode.PLAIN))
                .contains("status        LAPSED, the lease was not renewed");
    }

    @Test
    void overrideShowsItsScopeAndExpiry() {
        StatusOverride zone =
                new StatusOverride(OverrideScope.zone("default", "a"), EffectiveStatus.DOWN, "power", "bob", 0, "");
        assertThat(StatusOverrideFormatter.line(zone)).isEqualTo("DOWN by zone default/a: power (bob)");
        var signed = new StatusOverride(zone.scope(), zone.status(), "power", "bob", 0, "jwt:eva");
        assertThat(StatusOverrideFormatter.line(signed)).endsWith("power (bob), set by jwt:eva");
        var service = io.serviceregistry.proto.v1.Override.newBuilder()
                .setService(ServiceKey.newBuilder().setNamespace("default").setService("payments"))
                .setStatus(io.serviceregistry.proto.v1.EffectiveStatus.EFFECTIVE_STATUS_DRAINING)
                .setExpiresAtMillis(180_000)
                .build();
        var listedZone = io.serviceregistry.proto.v1.Override.newBuilder()
                .setZone(ZoneKey.newBuilder().setNamespace("default").setZone("a"))
                .setStatus(io.serviceregistry.proto.v1.EffectiveStatus.EFFECTIVE_STATUS_DOWN)
                .setReason("power")
                .setOwner("bob")
                .setSetBy("jwt:eva")
                .build();
        assertThat(StatusOverrideFormatter.table(List.of(service, listedZone), 120_000)
                        .lines(ColorMode.PLAIN))
                .containsExactly(
                        "SCOPE                     STATUS    OWNER  SET BY   ENDS   REASON",
                        "service default/payments  DRAINING  -      -        in 1m  -",
                        "zone default/a            DOWN      bob    jwt:eva  -      power");
    }

    @Test
    void warnsIfAnOverrideMatchesNoInstance() {
        Drain request =
                Drain.of(InstanceSelection.in("default").withService("paymets")).withStatus(EffectiveStatus.DOWN);
        assertThat(StatusOverrideFormatter.set(request, effectOn(0), false))
                .containsExactly(
                        "Override of service default/paymets: DOWN, revision 9",
                        "No instance matches yet: the override applies to instances that register later.");
        assertThat(StatusOverrideFormatter.set(request, effectOn(3), false))
                .containsExactly("Override of service default/paymets: DOWN, revision 9");
    }

    private static DrainEffect effectOn(int registered) {
        return new DrainEffect(ResponseFixtures.header(), registered, List.of(), Map.of(), Duration.ZERO);
    }

    @Test
    void namespacesInATable() {
        assertThat(ServiceFormatter.namespaces(List.of(NamespaceSummary.newBuilder()
                                .setNamespace("default")
                                .setServices(2)
                                .setImpairedServices(1)
                                .setTotal(5)
                                .setHealthy(4)
                                .build()))
                        .lines(ColorMode.PLAIN))
                .containsExactly(
                        "NAMESPACE  SERVICES  NOT HEALTHY  HELD  HEALTHY  TOTAL  KEYS  SESSIONS  OVERRIDES",
                        "default    2         1            0     4        5      0     0         0");
    }

    @Test
    void memberShowsTheIndexOfItsLastConsistencyCheck() {
        assertThat(agreed(3_000, 2_990)).isEqualTo("2990, not at 3000");
        assertThat(agreed(3_000, 3_000)).isEqualTo("3000");
    }

    private static String agreed(long comparedIndex, long agreedIndex) {
        StatusResponse status =
                ResponseFixtures.status("n1", NodeRole.NODE_ROLE_FOLLOWER, "n2", 3_005, "8f0c").toBuilder()
                        .setComparedIndex(comparedIndex)
                        .setAgreedIndex(agreedIndex)
                        .addNotCompared("n1")
                        .build();
        MemberStatusReport member = new MemberStatusReport(
                new MemberDescriptor("n1", "127.0.0.1:7401", null, "127.0.0.1:7701", null, null),
                status,
                new DigestAtIndex(3_005, 9, "8f0c"),
                false,
                false);
        List<String> lines = ClusterStatusFormatter.table(
                        new ClusterStatusReport(List.of(member), DigestComparison.NOT_COMPARED))
                .lines(ColorMode.PLAIN);
        int column = lines.get(0).indexOf("AGREED AT");
        return lines.get(1).substring(column, lines.get(0).indexOf("LEVEL")).strip();
    }

    @Test
    void emptyListShowsTheReason() {
        ServiceInstances none = ResponseFixtures.found(List.of(), EmptyReason.ALL_LAPSED, 3);
        assertThat(ServiceFormatter.emptyMessage(none))
                .isEqualTo("No instances of payments: every instance's lease has expired.");
        assertThat(ServiceFormatter.footer(none)).isEqualTo("revision 9, 0 of 3 instances, from n2");
    }

    @Test
    void pageShowsTheNumberOfOmittedInstances() {
        ServiceInstances page = ResponseFixtures.page(List.of(ResponseFixtures.fullInstance()), 7, 4, true, "next");
        assertThat(ServiceFormatter.footer(page))
                .isEqualTo("revision 9, 1 of 7 instances (3 more match), from n2; SPILLED OVER: too few healthy"
                        + " instances in the zone, so all zones are listed");
        ServiceInstances last = ResponseFixtures.page(List.of(), 7, 1, false, "");
        assertThat(ServiceFormatter.emptyMessage(last))
                .isEqualTo("No more instances of payments after the previous page.");
    }
}
