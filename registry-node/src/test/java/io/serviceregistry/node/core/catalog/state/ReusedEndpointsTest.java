package io.serviceregistry.node.core.catalog.state;

import static io.serviceregistry.node.testkit.Fixtures.REMOVE_AFTER_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.TTL_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.atEndpoint;
import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.inZone;
import static io.serviceregistry.node.testkit.Fixtures.key;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.service;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that self-preservation stops retaining an instance if another service registers its endpoint. {@code pay} is alone in its zone. */
class ReusedEndpointsTest {
    private static final int SIZE = 6;
    private static final String FIRST = "http://pod-0:80";

    private StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);
    private List<LeaseExpiryCandidate> pay = startPay(FeatureLevel.NEWEST);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRegistrationEndsTheRetentionOfThatInstanceOnly(boolean restart) {
        expirePay();
        if (restart) {
            registry.restart();
        }
        start("orders/new", FIRST);
        assertThat(registry.healthy("pay")).hasSize(SIZE - 1).doesNotContain("i-0");
        assertThat(registry.lastChanges())
                .extracting(InstanceChange::key, InstanceChange::reason)
                .containsExactly(
                        tuple(key("orders/new"), ChangeReason.REGISTERED), tuple(key("pay/i-0"), ChangeReason.HELD));
    }

    @Test
    void theLevelOfTheLastReleaseKeepsItsRule() {
        registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);
        pay = startPay(FeatureLevel.MIXED_TTL_PARTITIONS);
        expirePay();
        start("orders/new", FIRST);
        assertThat(registry.healthy("pay")).hasSize(SIZE);

        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.NEWEST));
        start("orders/newer", "http://pod-1:80");
        assertThat(registry.healthy("pay")).hasSize(SIZE - 1);
    }

    @Test
    void aRenewalBringsTheInstanceBack() {
        expirePay();
        start("orders/new", FIRST);
        registry.renew(pay.get(0));
        assertThat(registry.healthy("pay")).hasSize(SIZE);

        registry.advance(TTL_MILLIS);
        registry.expire(registry.seen(pay.get(0)));
        assertThat(registry.healthy("pay")).as("both have used the endpoint").hasSize(SIZE);
    }

    @Test
    void selfPreservationEndsWithItsLastEndpoint() {
        expirePay();
        startOrdersAtAllEndpoints();
        assertThat(registry.holds("pay")).isFalse();
        registry.advance(REMOVE_AFTER_MILLIS);
        registry.expire(pay);
        assertThat(registry.find("pay/i-0")).isNull();
    }

    @Test
    void anInstanceIsNotRetainedIfItsEndpointWasReusedBeforeItExpired() {
        registry.advance(1_000);
        LeaseExpiryCandidate first = start("orders/a", FIRST);
        LeaseExpiryCandidate last = start("orders/b", "http://pod-5:80");
        registry.advance(TTL_MILLIS - 1_000);
        registry.renew(first, last);
        registry.expire(pay.subList(0, SIZE - 1));
        assertThat(registry.holds("pay")).isTrue();
        registry.expire(pay.get(SIZE - 1));
        assertThat(registry.healthy("pay")).containsExactly("i-1", "i-2", "i-3", "i-4");
    }

    @Test
    void selfPreservationDoesNotStartIfAllEndpointsWereReused() {
        registry.advance(TTL_MILLIS - 1_000);
        startOrdersAtAllEndpoints();
        registry.advance(1_000);
        registry.expire(pay);
        assertThat(registry.holds("pay")).isFalse();
    }

    @Test
    void aRestartAtAnotherEndpointIsANewRegistrationOfIt() {
        start("orders/a", "http://elsewhere:80");
        expirePay();
        start("orders/a", FIRST);
        assertThat(registry.healthy("pay")).doesNotContain("i-0");
    }

    @Test
    void aServiceThatSharedTheEndpointMayRegisterAgain() {
        start("metrics/a", FIRST);
        registry.advance(TTL_MILLIS - 1_000);
        start("metrics/a", FIRST);
        start("metrics/b", FIRST);
        registry.restart();
        registry.advance(1_000);
        registry.expire(pay);
        assertThat(registry.healthy("pay")).hasSize(SIZE);

        start("metrics/a", FIRST);
        start("metrics/c", FIRST);
        assertThat(registry.healthy("pay")).hasSize(SIZE);
    }

    @Test
    void aSecondServiceOfAProcessThatIsThenPartitionedDisplacesNothing() {
        registry.advance(TTL_MILLIS / 3);
        start("metrics/a", FIRST);
        registry.advance(TTL_MILLIS);
        registry.expire(pay);
        assertThat(registry.healthy("pay")).hasSize(SIZE);
    }

    @Test
    void aRemovedClientThatReturnsDisplacesNothingUnlessItsLeaseIsOfAnotherBootstrap() {
        registry.apply(new FoundCluster(1_000));
        LeaseExpiryCandidate removed = start("metrics/a", FIRST);
        registry.apply(deregister("metrics/a", removed.id()));
        expirePay();
        registry.register(new RegisterInstance(elsewhere("metrics/a", FIRST), Condition.PREVIOUS_LEASE, removed.id()));
        assertThat(registry.healthy("pay")).hasSize(SIZE);

        registry.register(new RegisterInstance(elsewhere("orders/a", FIRST), Condition.PREVIOUS_LEASE, 999));
        assertThat(registry.healthy("pay")).hasSize(SIZE - 1);
    }

    @Test
    void theSameServiceDisplacesNothing() {
        expirePay();
        start("pay/new", FIRST);
        assertThat(registry.healthy("pay")).hasSize(SIZE + 1);
    }

    @ParameterizedTest
    @CsvSource({
        "grpc, tcp://pod-0:80, true",
        "'', HTTP://Pod-0/, true",
        "'', https://pod-0, false",
        "'', http://pod-0:81, false",
        "'', http://pod-0:80/orders, false",
        "check-1, http://pod-0:80, false"
    })
    void endpointsAreComparedByHostPortAndPath(String name, String uri, boolean same) {
        expirePay();
        registry.register(register(elsewhere("orders/new", uri).toBuilder()
                .endpoints(List.of(new Endpoint("", "http://[::1]"), new Endpoint(name, uri)))
                .build()));
        assertThat(registry.healthy("pay")).hasSize(same ? SIZE - 1 : SIZE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAddressThatTheServiceSharesIsNoEvidence(boolean beforeExpiry) {
        for (int i = 0; i < SIZE; i++) {
            pay.set(i, registry.register(register(atEndpoint(FIRST, spec("pay/i-" + i)))));
        }
        registry.advance(TTL_MILLIS - 1_000);
        if (beforeExpiry) {
            start("mail/new", FIRST);
        }
        registry.advance(1_000);
        registry.expire(pay);
        registry.restart();
        start("orders/new", FIRST);
        assertThat(registry.healthy("pay")).hasSize(SIZE);
    }

    @ParameterizedTest
    @CsvSource({"localhost:8080, true", "127.0.1.1, true", "[::1]:80/a, true", "localhost.example, false"})
    void aLoopbackAddressIsNoEvidence(String address, boolean loopback) {
        pay.set(0, registry.register(register(atEndpoint("http://" + address, spec("pay/i-0")))));
        expirePay();
        start("orders/new", "http://" + address);
        assertThat(registry.healthy("pay")).hasSize(loopback ? SIZE : SIZE - 1);
    }

    @ParameterizedTest
    @CsvSource({
        "[fd00::7]:90, [FD00:0:0:0:0:0:0:0007]:90, true",
        "[fd00::]:90, [fd00:0::0]:90, true",
        "[::7]:90, [0:0::7]:90, true",
        "10.1.0.8:81, [::ffff:10.1.0.8]:81, true",
        "host.test:80, host.test., true",
        "[fd00::7]:90, [fd00::70]:90, false",
        "[fd00::1:0]:90, [fd00::1]:90, false"
    })
    void spellingsOfOneHostAreOneAddress(String held, String registered, boolean same) {
        pay.set(0, registry.register(register(atEndpoint("http://" + held, spec("pay/i-0")))));
        expirePay();
        start("orders/new", "http://" + registered);
        assertThat(registry.healthy("pay")).hasSize(same ? SIZE - 1 : SIZE);
    }

    @ParameterizedTest
    @CsvSource({"99, false", "100, true"})
    void anAddressWithManyRetainedInstancesIsNoEvidence(int others, boolean retained) {
        for (int i = 0; i < others; i++) {
            pay.add(registry.register(register(atEndpoint(FIRST, spec("mail/i-" + i)))));
        }
        expirePay();
        start("orders/new", FIRST);
        assertThat(registry.healthy("mail")).hasSize(others);
        assertThat(registry.healthy("pay")).hasSize(retained ? SIZE : SIZE - 1);
    }

    @ParameterizedTest
    @CsvSource({"50000, false, false", "50000, true, false", "50001, false, true", "50001, true, true"})
    void onlyTheNewestLeaseIdsAreSearched(long distance, boolean restart, boolean retained) {
        registry.advance(TTL_MILLIS - 1_000);
        LeaseExpiryCandidate orders = start("orders/a", "http://pod-5:80");
        registry.advance(1_000);
        registry.expire(pay.subList(0, SIZE - 1));
        registry.apply(new FoundCluster(orders.id() + distance)); // sets the next lease id
        if (restart) {
            registry.restart();
        }
        registry.expire(pay.get(SIZE - 1));
        assertThat(registry.healthy("pay")).hasSize(retained ? SIZE : SIZE - 1);
    }

    /** Bypasses the driver, which checks the whole state after each command. */
    @Test
    void eachCommandHasTheSameBudgetWhateverIsLoaded() {
        pay.add(registry.register(register(atEndpoint("http://pod-6:80", spec("pay/i-6")))));
        registry.advance(TTL_MILLIS - 1_000);
        start("orders/a", "http://pod-1:80");
        start("orders/b", "http://pod-6:80");
        RegistryState state = new RegistryState(registry.image());
        LogEntryHeader header = registry.nextHeader(registry.timeMillis());
        state.beginEntry(header);
        for (int i = 0; i < 100_000 - pay.size() - 2; i++) {
            apply(state, register(elsewhere("large/i-" + i, "http://localhost")));
        }
        apply(state, register(elsewhere("large/a", FIRST)));
        apply(state, register(elsewhere("large/b", "http://pod-5:80")));
        state.beginEntry(new LogEntryHeader(
                header.term(), header.logIndex() + 1, header.term(), header.timeMillis() + 1_000, 0));
        apply(state, new ExpireLeases(header.term(), pay.subList(0, 5)));

        for (RegistryState node : List.of(state, new RegistryState(state.image()))) {
            node.beginEntry(new LogEntryHeader(
                    header.term(), header.logIndex() + 2, header.term(), header.timeMillis() + 1_000, 0));
            apply(node, new ExpireLeases(header.term(), pay.subList(5, 7)));
            assertThat(new CatalogView(node.image()).instancesOf(service("pay")))
                    .filteredOn(view -> !view.isOffered())
                    .extracting(view -> view.instance().key())
                    .containsExactly(key("pay/i-0"), key("pay/i-5"));
        }
    }

    private static void apply(RegistryState state, Command command) {
        state.apply(LoggedCommand.internal(command));
    }

    private List<LeaseExpiryCandidate> startPay(int level) {
        registry.apply(new RaiseFeatureLevel(registry.term(), level));
        List<LeaseExpiryCandidate> leases = new ArrayList<>();
        for (int i = 0; i < SIZE; i++) {
            leases.add(registry.register(register(atEndpoint("http://pod-" + i + ":80", spec("pay/i-" + i)))));
        }
        return leases;
    }

    private void expirePay() {
        registry.advance(TTL_MILLIS);
        registry.expire(pay);
        assertThat(registry.healthy("pay")).hasSize(SIZE);
    }

    private void startOrdersAtAllEndpoints() {
        for (int i = 0; i < SIZE; i++) {
            start("orders/i-" + i, "http://pod-" + i + ":80");
        }
    }

    private LeaseExpiryCandidate start(String path, String uri) {
        return registry.register(register(elsewhere(path, uri)));
    }

    private static InstanceSpec elsewhere(String path, String uri) {
        return inZone("zone-b", atEndpoint(uri, spec(path)));
    }
}
