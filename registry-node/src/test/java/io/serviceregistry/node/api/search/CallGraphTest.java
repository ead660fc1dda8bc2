package io.serviceregistry.node.api.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.consumer.ConsumerId;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.consumer.ConsumerTracker;
import io.serviceregistry.node.consumer.NodeConsumerReport;
import io.serviceregistry.node.consumer.NodeConsumerReport.Coverage;
import io.serviceregistry.node.consumer.ServiceCall;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests the way from consumer records to the graph. A service is written as NAMESPACE/NAME. */
class CallGraphTest {
    private final StateMachineDriver registry = StateMachineDriver.started();
    private final ManualClock clock = new ManualClock();
    private final ConsumerTracker tracker = new ConsumerTracker(clock);
    private Permissions permissions = new Permissions(true, List.of());

    @Test
    void aCallAppearsAtBothEndsUntilItsRecordExpires() {
        register("shop/cart", "10.0.0.1");
        register("shop/pay", "10.0.0.2");
        read("cart", "10.0.0.1", "shop/pay");
        read("cart", "10.0.0.9", "shop/pay");
        read("cart", "10.0.0.1", "shop/cart");
        read("cart", "10.0.0.1", "shop/gone");
        read("cart2", "10.0.0.3", "shop/other");

        assertThat(names(graph("shop/pay").callers())).containsExactly("shop/cart 1");
        assertThat(names(graph("shop/cart").callees())).containsExactly("shop/gone 0", "shop/pay 1");
        assertThat(graph("shop/cart").callers()).isEmpty();

        clock.advance(ConsumerTracker.RETENTION.plus(Duration.ofSeconds(1)));
        assertThat(graph("shop/cart").callees()).isEmpty();
        tracker.sweep();
        read("cart", "10.0.0.1", "shop/pay");
        assertThat(names(graph("shop/cart").callees())).containsExactly("shop/pay 1");
    }

    @Test
    void servicesOfOneNameInTwoNamespacesKeepTheirOwnCalls() {
        register("prod/cart", "10.0.0.1");
        register("test/cart", "10.0.0.2");
        read("cart", "10.0.0.1", "prod/pay");
        read("cart", "10.0.0.1", "shared/auth");
        read("cart", "10.0.0.2", "shared/auth");
        read("cart", "192.168.0.1", "test/pay");

        assertThat(names(graph("prod/cart").callees())).containsExactly("prod/pay 0", "shared/auth 0");
        assertThat(names(graph("test/cart").callees())).containsExactly("shared/auth 0", "test/pay 0");
    }

    @Test
    void aNameThatOnlyAnotherNamespaceHasIsAGuessAtBothEnds() {
        register("default/portal", "portal-1.internal");
        register("a/twin", "10.0.0.1");
        register("b/twin", "10.0.0.2");
        read("portal", "10.0.0.9", "shop/cart");
        read("twin", "10.0.0.9", "shop/cart");

        assertThat(names(graph("default/portal").callees())).containsExactly("shop/cart 0 by name");
        assertThat(names(graph("shop/cart").callers())).containsExactly("default/portal 1 by name", "shop/twin 0");
        assertThat(graph("shop/cart").callers())
                .extracting(CallGraph.Neighbor::unregistered)
                .containsExactly(false, true);
        assertThat(graph("a/twin").callees()).isEmpty();

        permissions = new Permissions(false, List.of());
        assertThat(names(graph("shop/cart").callers())).containsExactly("shop/portal ?", "shop/twin ?");
    }

    @Test
    void anUnnamedClientBelongsToTheOnlyServiceAtItsAddress() {
        register("shop/Pay", "10.0.0.2");
        register("shop/cart", "[fd00::1]");
        register("shop/mail", "10.0.0.5");
        register("shop/news", "10.0.0.5");
        for (String address : List.of("fd00:0:0:0:0:0:0:1", "10.0.0.5", "10.0.0.6")) {
            ConsumerId client = new ConsumerId("anonymous", "dns:" + address, ConsumerProtocol.DNS, "", "");
            tracker.recordRead(key("shop/PAY"), client, view());
        }

        assertThat(names(graph("shop/Pay").callers())).containsExactly("shop/cart 1 by address");
        assertThat(graph("shop/Pay").addresses()).containsExactly("10.0.0.5", "10.0.0.6");
        assertThat(names(graph("shop/cart").callees())).containsExactly("shop/Pay 1 by address");
        assertThat(graph("shop/mail").callees()).isEmpty();
    }

    @Test
    void showsOnlyWhatTheUserCouldList() {
        register("default/cart", "10.0.0.1");
        register("default/hidden", "10.0.0.2");
        register("default/named", "10.0.0.3");
        read("", "10.0.0.2", "default/cart");
        read("named", "10.0.0.3", "default/cart");
        List.of("default/hidden", "default/discovered", "default/inspected", "other/")
                .forEach(target -> read("cart", "10.0.0.1", target));
        var rules = List.of(
                AuthFixtures.rule(AccessVerb.INSPECT, "cart"),
                AuthFixtures.rule(AccessVerb.INSPECT, "inspected"),
                AuthFixtures.rule(AccessVerb.DISCOVER, "discovered"));
        permissions = new Permissions(false, List.of(new Grant("token:team", rules, "", Grant.NEVER, "")));

        CallGraph graph = graph("default/cart");

        assertThat(names(graph.callers())).containsExactly("default/named ?");
        assertThat(graph.addresses()).containsExactly("10.0.0.2");
        assertThat(names(graph.callees())).containsExactly("default/inspected ?");
        assertThat(graph.wholeNamespaces()).isEmpty();
    }

    @Test
    void readsOfNamespacesAndMirrorsAreNoCallsToALocalService() {
        register("shop/pay", "10.0.0.2");
        read("cart", "10.0.0.1", "shop/");
        tracker.recordRead(
                key("shop/pay"),
                new ConsumerId("anonymous", "10.0.0.1", ConsumerProtocol.GRPC, "west", "cart"),
                view());

        assertThat(graph("shop/pay").callers()).isEmpty();
        assertThat(graph("shop/cart").wholeNamespaces()).containsExactly("shop");
        assertThat(graph("shop/cart").callees())
                .containsExactly(new CallGraph.Neighbor(key("shop/pay"), "west", CallGraph.Guess.NONE, null, 0, false));
    }

    @Test
    void manyClientsOfOneServiceAreOneCallAndManyServicesAreCutOff() {
        for (int i = 0; i <= ServiceCall.MAX_REPORTED; i++) {
            read("cart", "10.0." + i, "shop/pay");
            read("caller" + i, "10.0.0.1", "shop/auth");
        }

        assertThat(graph("shop/pay").callers()).hasSize(1);
        assertThat(graph("shop/pay").truncated()).isFalse();
        assertThat(graph("shop/auth").callers()).hasSize(ServiceCall.MAX_REPORTED);
        assertThat(graph("shop/auth").truncated()).isTrue();
    }

    @Test
    void namesTheNodesThatReportNoCalls() {
        CallGraph graph = graph(
                "shop/pay",
                new NodeConsumerReport("older", Coverage.COMPLETE, 1, List.of()),
                NodeConsumerReport.missing("down", Coverage.UNREACHABLE));

        assertThat(graph.incompleteNodes()).containsExactly("older", "down");
        assertThat(graph.restartedNodes()).containsOnlyKeys("n1");
        clock.advance(ConsumerTracker.RETENTION);
        assertThat(graph("shop/pay").restartedNodes()).isEmpty();
    }

    private void register(String service, String host) {
        var spec = Fixtures.atEndpoint("http://" + host + ":80", Fixtures.spec("any/i1"));
        registry.register(Fixtures.register(
                spec.toBuilder().key(new InstanceKey(key(service), "i1")).build()));
    }

    private void read(String reported, String address, String target) {
        tracker.recordRead(
                key(target), new ConsumerId("anonymous", address, ConsumerProtocol.GRPC, "", reported), view());
    }

    private CallGraph graph(String service, NodeConsumerReport... others) {
        ServiceKey key = key(service);
        List<NodeConsumerReport> reports = new ArrayList<>(List.of(others));
        reports.add(
                tracker.report("n1", ConsumerRange.ofCalls(key, new CallerResolver(view().view()).ownAddresses(key))));
        return CallGraph.of(view(), key, reports, 0);
    }

    private AuthorizedReadView view() {
        return new AuthorizedReadView(new CatalogView(registry.image()), OptionalLong.empty(), permissions);
    }

    private static ServiceKey key(String service) {
        String[] parts = service.split("/", -1);
        return new ServiceKey(parts[0], parts[1]);
    }

    /** Returns each neighbor with its number of instances. */
    private static List<String> names(List<CallGraph.Neighbor> neighbors) {
        return neighbors.stream()
                .map(each -> each.key() + " "
                        + (each.counts() == null ? "?" : each.counts().total())
                        + switch (each.guess()) {
                            case NONE -> "";
                            case NAMESPACE -> " by name";
                            case ADDRESS -> " by address";
                        })
                .toList();
    }
}
