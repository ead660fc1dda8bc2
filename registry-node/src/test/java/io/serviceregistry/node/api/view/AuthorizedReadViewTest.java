package io.serviceregistry.node.api.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.cluster.ViewFreshness;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.auth.AuthenticationResult;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.consumer.ConsumerTracker;
import io.serviceregistry.node.consumer.ConsumerUsage;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.watch.WatchHub;
import io.serviceregistry.node.watch.WatchLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the views of a caller that may discover only the payments service. */
class AuthorizedReadViewTest {
    private static final ServiceKey PAYMENTS = Fixtures.service("payments");
    private static final ServiceKey ORDERS = Fixtures.service("orders");
    private static final Permissions PERMISSIONS = new Permissions(
            false,
            List.of(new Grant(
                    "token:pay",
                    List.of(new AccessRule(List.of(AccessVerb.DISCOVER), "*", "payments")),
                    "",
                    Grant.NEVER,
                    "")));

    private final RecordingWrites log = new RecordingWrites();
    private final AuthServices auth =
            AuthFixtures.auth(AuthFixtures.OPEN, AuthFixtures.NO_RATE_LIMITS, new ManualClock());
    private final WatchHub hub =
            new WatchHub(new WatchLimits(10_000, 1 << 24, 1), log.views()::current, Runnable::run, Runnable::run);

    @BeforeEach
    void register() {
        ChangeFeed feed = new ChangeFeed(log.views()::current);
        feed.subscribe(hub, Runnable::run).reset();
        log.setListeners(changes -> feed.publish(List.of(changes)), view -> {});
        apply(Fixtures.register("payments/i"));
        apply(Fixtures.register("orders/i"));
        apply(Fixtures.register(
                InstanceSpec.builder(InstanceKey.of("other", "payments", "i")).build()));
    }

    @Test
    void aCallerIsAConsumerOnlyOfServicesThatItMayDiscover() {
        read(ConsumerProtocol.NONE).recordRead(PAYMENTS);
        read(ConsumerProtocol.NONE).recordNamespaceRead("default");
        read(ConsumerProtocol.NONE).recordWatch("default", List.of()).run();
        assertThat(consumers(PAYMENTS)).isEmpty();

        read(ConsumerProtocol.GRPC).recordRead(PAYMENTS);
        read(ConsumerProtocol.GRPC).recordRead(ORDERS);
        read(ConsumerProtocol.DNS).recordNamespaceRead("default");

        assertThat(consumers(PAYMENTS)).extracting(ConsumerUsage::protocol).containsExactlyInAnyOrder("grpc", "dns");
        assertThat(consumers(ORDERS)).isEmpty();
    }

    @Test
    void aWatcherIsCountedUntilItsWatchEnds() {
        Runnable named = read(ConsumerProtocol.GRPC).recordWatch("default", List.of("payments"));
        Runnable all = read(ConsumerProtocol.SSE).recordWatch("default", List.of());
        assertThat(consumers(PAYMENTS)).hasSize(2).allMatch(consumer -> consumer.openWatches() == 1);

        named.run();
        all.run();

        assertThat(consumers(PAYMENTS)).hasSize(2).allMatch(consumer -> consumer.openWatches() == 0);
    }

    @Test
    void aNameIsRegisteredIfItHasAnInstance() {
        AuthorizedReadView from = read(ConsumerProtocol.NONE);

        assertThat(from.isRegistered(PAYMENTS, false)).isTrue();
        assertThat(from.isRegistered(Fixtures.service("PAYMENTS"), false)).isFalse();
        assertThat(from.isRegistered(Fixtures.service("PAYMENTS"), true)).isTrue();
        assertThat(from.isRegistered(Fixtures.service("absent"), true)).isFalse();
        assertThat(from.isRegistered(Fixtures.service(ConsumerTracker.ALL_SERVICES), false))
                .isTrue();
        assertThat(from.isRegistered(new ServiceKey("empty", ConsumerTracker.ALL_SERVICES), false))
                .isFalse();
    }

    @Test
    void onlyALocalViewOfUnknownAgeRejectsAnEmptyResult() {
        OptionalLong unknown = OptionalLong.of(ViewFreshness.UNKNOWN_AGE_MILLIS);
        AuthorizedReadView local = new AuthorizedReadView(log.views().current(), unknown, PERMISSIONS);

        assertThatThrownBy(() -> local.requireKnown(() -> false)).isInstanceOf(NotServingException.class);
        local.requireKnown(() -> true);
        read(ConsumerProtocol.NONE).requireKnown(() -> false);
        new AuthorizedReadView(local.view(), unknown, PERMISSIONS, new CatalogOrigin("west", "west", true))
                .requireKnown(() -> false);
    }

    @Test
    void theRemainingTimeOfALeaseFallsToZero() {
        log.change(registry -> registry.advance(1_000));
        assertThat(remainingMillis()).hasValue(Fixtures.TTL_MILLIS - 1_000);

        log.change(registry -> registry.advance(Fixtures.TTL_MILLIS));
        assertThat(remainingMillis()).hasValue(0);
    }

    @Test
    void aNamespaceShowsOnlyThePermittedServiceAndItsChanges() {
        long since = log.views().current().image().timeMillis() + 1_000;
        log.change(registry -> registry.advance(1_000));
        apply(Fixtures.register("payments/j"));
        AuthorizedNamespaceView namespace = namespace();
        List<ServiceKey> services = new ArrayList<>();
        namespace.forEachService((service, revision) -> services.add(service));

        assertThat(services).containsExactly(PAYMENTS);
        assertThat(namespace.instances(any -> true)).hasSize(2);
        assertThat(namespace.instances("orders"::equals)).isEmpty();
        assertThat(namespace.visibilityKey().services()).containsExactly("payments");
        assertThat(namespace.changesSince(0).changes())
                .extracting(InstanceChange::key)
                .containsExactly(Fixtures.key("payments/j"), Fixtures.key("payments/i"));
        assertThat(namespace.changesSince(since).changes()).hasSize(1);
    }

    @Test
    void theChangesOfOtherTeamsDoNotHideOlderOnes() {
        for (int i = 0; i < 1_000; i++) {
            apply(Fixtures.updateWeight("orders/i", UpdateInstance.ANY, 1 + i % 2));
        }

        assertThat(namespace()
                        .changesSince(log.views().current().image().timeMillis())
                        .changes())
                .extracting(InstanceChange::key)
                .containsExactly(Fixtures.key("payments/i"));
    }

    private OptionalLong remainingMillis() {
        AuthorizedReadView from = read(ConsumerProtocol.NONE);
        return from.remainingMillis(
                from.leaseOf(from.view().instancesOf(PAYMENTS).get(0).instance())
                        .orElseThrow());
    }

    private AuthorizedNamespaceView namespace() {
        return new AuthorizedNamespaceView(read(ConsumerProtocol.NONE), "default", hub.history());
    }

    private AuthorizedReadView read(ConsumerProtocol protocol) {
        AdmittedRequest ticket = new AdmittedRequest(
                new ApiCaller(AuthFixtures.ADDRESS, Duration.ZERO, RequestCredentials.NONE, protocol),
                ApiRequestKind.READ,
                new AuthenticationResult(AuthFixtures.tokenIdentity("pay"), Optional.empty(), () -> true),
                List.of(),
                auth);
        return new AuthorizedReadView(
                log.views().current(), OptionalLong.empty(), PERMISSIONS, CatalogOrigin.LOCAL, ticket);
    }

    private List<ConsumerUsage> consumers(ServiceKey service) {
        return auth.consumers().report("n1", new ConsumerRange(service, "", 10)).consumers();
    }

    private void apply(Command command) {
        log.submit(WritePriority.LEAVE, LoggedCommand.internal(command), Duration.ZERO)
                .join();
    }
}
