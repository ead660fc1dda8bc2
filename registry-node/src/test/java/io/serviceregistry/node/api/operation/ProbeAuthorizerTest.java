package io.serviceregistry.node.api.operation;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.checks.ProbeHostResolver;
import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.RequestIdGenerator;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualReadiness;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the cases of probe authorization that need a scripted name server or a race. No probe is run. */
class ProbeAuthorizerTest {
    private static final InstanceKey KEY = InstanceKey.of("default", "web", "i");
    private static final List<HealthCheck> PROBED =
            List.of(new HealthCheck("tcp", CheckStatus.CRITICAL, "", ProbeSpec.of(ProbeSpec.Kind.TCP), 0, 0));

    private final RecordingWrites log = new RecordingWrites();
    private final AtomicInteger barriers = new AtomicInteger();
    private final AdmissionControl admission = new AdmissionControl(
            new ManualReadiness(),
            AuthFixtures.auth(AuthFixtures.OPEN, AuthFixtures.NO_RATE_LIMITS, new ManualClock()),
            log.views(),
            timeout -> {
                barriers.incrementAndGet();
                return completedFuture(log.views().current());
            },
            (caller, action) -> {});
    private CompletableFuture<List<InetAddress>> lookup = addresses();
    private final RegistrationOperations registrations = new RegistrationOperations(
            new ApiCommandSubmitter(
                    log, log.views(), new RequestIdGenerator("n1", new SplittableRandom(1), log.views()), admission),
            log,
            admission,
            host -> lookup);

    @Test
    void aNameWithSeveralAddressesIsProbedOnlyAtTheCallers() {
        enforceAt(FeatureLevel.NEWEST);
        lookup = addresses("192.0.2.9", "192.0.2.1");

        register(from("192.0.2.1"), "web.example", PROBED);

        assertThat(confinement()).containsExactly("192.0.2.1");
    }

    @Test
    void anUnresolvedNameIsAcceptedAndConfined() {
        enforceAt(FeatureLevel.NEWEST);
        register(from("192.0.2.1"), "unknown.example", PROBED);
        assertThat(confinement()).containsExactly("192.0.2.1");

        lookup = CompletableFuture.failedFuture(new IllegalStateException("too many lookups"));
        register(from("192.0.2.2"), "other.example", PROBED);
        assertThat(confinement()).containsExactly("192.0.2.2");
    }

    @Test
    void anApplicationReturnsFromANewAddressBeforeItsNameFollows() {
        enforceAt(FeatureLevel.NEWEST);
        lookup = addresses("192.0.2.1");
        register(from("192.0.2.1"), "web.example", PROBED);

        register(from("192.0.2.2"), "web.example", PROBED);

        assertThat(confinement()).containsExactlyInAnyOrder("192.0.2.1", "192.0.2.2");
    }

    @Test
    void comparesAddressesInAnyNotation() {
        enforceAt(FeatureLevel.NEWEST);
        register(from("2001:db8:0:0:0:0:0:7"), "[2001:DB8::7]", PROBED);
        assertThat(confinement()).containsExactly("2001:db8:0:0:0:0:0:7");

        register(from("192.0.2.1"), "[::ffff:192.0.2.1]", PROBED);
        assertThat(confinement()).containsExactly("192.0.2.1");
    }

    @Test
    void aCallerWithoutAKnownAddressOwnsNone() {
        enforceAt(FeatureLevel.NEWEST);

        assertThatThrownBy(() -> register(from(""), "unknown.example", PROBED))
                .hasCauseInstanceOf(AuthorizationException.class);
    }

    @Test
    void aLowerLevelRejectsOtherHostsButLogsNoConfinement() {
        enforceAt(FeatureLevel.CONFINED_PROBES - 1);

        register(from("192.0.2.1"), "192.0.2.1", PROBED);

        assertThat(confinement()).isEmpty();
        assertThatThrownBy(() -> register(from("192.0.2.1"), "192.0.2.9", PROBED))
                .hasMessageContaining("add the rule operate:default/web");
    }

    @Test
    void aConcurrentRegistrationCannotMoveAnUnconfinedProbe() {
        enforceAt(FeatureLevel.NEWEST);
        register(ApiCaller.INTERNAL, "192.0.2.8", PROBED);
        log.beforeNextWrite(() -> register(from("192.0.2.1"), "192.0.2.9", List.of()));

        assertThatThrownBy(() -> update(from("192.0.2.1"))).hasCauseInstanceOf(CommandRejectedException.class);

        assertThat(stored().checks()).isEmpty();
    }

    @Test
    void anUpdateThatOvertakesItsRegistrationIsConfined() {
        enforceAt(FeatureLevel.NEWEST);
        log.beforeNextWrite(() -> register(from("192.0.2.1"), "192.0.2.9", List.of()));

        update(from("192.0.2.1"));

        assertThat(confinement()).containsExactly("192.0.2.1");
    }

    @Test
    void onlyARegistrationWithOperateLiftsAConfinement() {
        enforceAt(FeatureLevel.NEWEST);
        register(from("192.0.2.1"), "192.0.2.1", PROBED);

        update(ApiCaller.INTERNAL);
        assertThat(confinement()).containsExactly("192.0.2.1");

        allow(AccessVerb.REGISTER, AccessVerb.OPERATE);
        update(from("192.0.2.1"));
        assertThat(confinement()).containsExactly("192.0.2.1");

        register(from("192.0.2.1"), "192.0.2.1", PROBED);
        assertThat(confinement()).isEmpty();
    }

    @Test
    void theNodesOwnRegistrationKeepsAConfinement() {
        enforceAt(FeatureLevel.NEWEST);
        register(from("192.0.2.1"), "192.0.2.1", PROBED);

        register(ApiCaller.INTERNAL, "192.0.2.1", PROBED);
        assertThat(confinement()).containsExactly("192.0.2.1");

        register(ApiCaller.INTERNAL, "192.0.2.9", PROBED);
        assertThat(confinement()).containsExactly("192.0.2.1");
    }

    @Test
    void aProbeOfTheCallersIpAddressNeedsNoLinearizableRead() {
        enforceAt(FeatureLevel.NEWEST);

        register(from("192.0.2.1"), "192.0.2.1", PROBED);
        register(from("192.0.2.1"), "192.0.2.1", PROBED);
        update(from("192.0.2.1"));

        assertThat(barriers).hasValue(0);
        assertThat(confinement()).containsExactly("192.0.2.1");
    }

    @Test
    void aProbeThatCouldReachAnotherAddressNeedsALinearizableRead() {
        enforceAt(FeatureLevel.NEWEST);
        register(from("192.0.2.1"), "web.example", PROBED);
        assertThat(barriers).as("a host name").hasValue(1);

        allow(AccessVerb.REGISTER, AccessVerb.OPERATE);
        register(from("192.0.2.1"), "192.0.2.1", PROBED);
        assertThat(barriers).as("a permission that may have been revoked").hasValue(2);

        allow(AccessVerb.REGISTER);
        register(from("192.0.2.1"), "192.0.2.1", PROBED);
        assertThat(barriers)
                .as("an unconfined probe that may have been removed")
                .hasValue(3);
    }

    @Test
    void aLowerLevelAlwaysNeedsALinearizableRead() {
        enforceAt(FeatureLevel.CONFINED_PROBES - 1);

        register(from("192.0.2.1"), "192.0.2.1", PROBED);

        assertThat(barriers).hasValue(1);
    }

    @Test
    void aRegistrationOnBehalfOfACallerNeedsOneLinearizableRead() {
        enforceAt(FeatureLevel.NEWEST);
        RegisterInstance command =
                new RegisterInstance(draft("web.example", PROBED).build(), Condition.NONE, 0);

        registrations
                .registerOnBehalf(from("192.0.2.1"), "register", command.requiredPermission(), null, command)
                .join();

        assertThat(barriers).hasValue(1);
        assertThat(confinement()).containsExactly("192.0.2.1");
    }

    @Test
    void aRetryFromAnotherAddressGetsTheFirstResult() {
        enforceAt(FeatureLevel.NEWEST);
        RequestId registration = new RequestId("app", 1, 1, RequestId.ISSUED_UNKNOWN);
        RequestId change = new RequestId("app", 2, 1, RequestId.ISSUED_UNKNOWN);
        UpdateInstance update = new UpdateInstance(KEY, 0, 0, null, null, PROBED, 0);
        Function<String, List<?>> attempt = address -> List.of(
                registrations
                        .register(from(address), registration, draft("web.example", PROBED), Condition.NONE, 0)
                        .join(),
                registrations.update(from(address), change, update).join());

        List<?> first = attempt.apply("192.0.2.1");

        assertThat(attempt.apply("192.0.2.2")).isEqualTo(first);
        assertThat(confinement()).containsExactly("192.0.2.1");
    }

    private void enforceAt(int level) {
        log.startOverAt(level);
        allow(AccessVerb.REGISTER);
        apply(AuthFixtures.byOperator(new SetClosed(true)));
    }

    private void allow(AccessVerb... verbs) {
        List<AccessRule> rules = List.of(new AccessRule(List.of(verbs), "default", "web"));
        apply(AuthFixtures.byOperator(new SetGrant(CallerIdentity.ANONYMOUS, rules, null, null, "")));
    }

    private void apply(LoggedCommand command) {
        log.submit(WritePriority.REGISTRATION, command, Duration.ofSeconds(1)).join();
    }

    private void register(ApiCaller caller, String host, List<HealthCheck> checks) {
        registrations
                .register(caller, null, draft(host, checks), Condition.NONE, 0)
                .join();
    }

    private static InstanceSpec.Builder draft(String host, List<HealthCheck> checks) {
        return InstanceSpec.builder(KEY)
                .endpoints(List.of(new Endpoint("", "tcp://" + host + ":80")))
                .checks(checks);
    }

    private void update(ApiCaller caller) {
        registrations
                .update(caller, null, new UpdateInstance(KEY, 0, 0, null, null, PROBED, 0))
                .join();
    }

    private InstanceSpec stored() {
        return log.views().current().find(KEY).orElseThrow().instance().spec();
    }

    private List<String> confinement() {
        return stored().checks().get(0).probe().confinedTo();
    }

    private static ApiCaller from(String address) {
        return new ApiCaller(address, Duration.ofSeconds(10), RequestCredentials.NONE);
    }

    private static CompletableFuture<List<InetAddress>> addresses(String... literals) {
        return completedFuture(Stream.of(literals)
                .map(text -> ProbeHostResolver.parseAddress(text).orElseThrow())
                .toList());
    }
}
