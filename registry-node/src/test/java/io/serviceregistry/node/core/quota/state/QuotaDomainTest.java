package io.serviceregistry.node.core.quota.state;

import static io.serviceregistry.node.testkit.Fixtures.check;
import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.override;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.registerAgain;
import static io.serviceregistry.node.testkit.Fixtures.report;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static io.serviceregistry.node.testkit.Fixtures.updateMetadata;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.ExceededLimit;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.quota.SetDataLimit;
import io.serviceregistry.node.core.quota.SetQuota;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the limit on all data, the quotas of namespaces, and the limits that follow from them. */
class QuotaDomainTest {
    private static final long LIMIT = 64 << 10;
    private static final CommandOutcome FULL = exceeded(ExceededLimit.DATA_SIZE, LIMIT);

    private final StateMachineDriver registry = StateMachineDriver.startedAt(
            FeatureLevel.FIRST, new ClusterSettings(0, 1_000, 1_000_000, 200, 1_000, 100, 5, 600_000));

    @BeforeEach
    void raiseLevel() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.QUOTAS));
    }

    @Test
    void rejectsNewInstancesAtTheLimitUntilOneIsRemoved() {
        limit(LIMIT);
        assertThat(fill(i -> register("a/" + i))).isEqualTo(FULL);
        assertThat(bytes()).isBetween(LIMIT - 1_000, LIMIT);
        registry.restart();
        assertThat(registry.apply(register("a/x"))).isEqualTo(FULL);

        registry.apply(deregister("a/0", 0));

        assertThat(registry.apply(register("a/x"))).isInstanceOf(CommandOutcome.Registered.class);
    }

    @Test
    void theReserveServesExistingInstancesAndLocksButNoNewData() {
        limit(LIMIT);
        LeaseExpiryCandidate removed = registry.register("a/removed");
        registry.apply(deregister("a/removed", 0));
        fill(i -> register("a/" + i));
        fill(i -> override("absent/" + i, DeclaredInstanceStatus.DOWN));

        assertThat(registry.applyTogether(
                        register(spec("a/0").withMetadata(Fixtures.metadata("build", "x".repeat(1_000)))),
                        registerAgain("a/removed", removed.id()),
                        override("a/1", DeclaredInstanceStatus.DRAINING),
                        new OpenSession(SessionSpec.of(new QualifiedName("default", "s"), 0))))
                .noneMatch(CommandOutcome.Rejected.class::isInstance);
        assertThat(registry.applyTogether(register("a/new"), override("absent/x", DeclaredInstanceStatus.DOWN)))
                .containsOnly(FULL);
    }

    @Test
    void withoutAReserveAFailingCheckTakesEffectWithoutItsOutput() {
        limit(LIMIT);
        InstanceSpec checked = spec("a/checked").withChecks(List.of(check("disk", CheckStatus.PASSING)));
        LeaseExpiryCandidate lease = registry.register(register(checked));
        fill(i -> register("a/" + i));
        assertThat(fill(i -> updateMetadata("a/" + i, 0, "k", "x".repeat(500)))).isEqualTo(FULL);
        assertThat(bytes()).isBetween(LIMIT, LIMIT + LIMIT / 8);

        registry.apply(report("a/checked", "disk", CheckStatus.CRITICAL, "x".repeat(1_000)));

        assertThat(registry.instance("a/checked").instance().spec().checks())
                .singleElement()
                .matches(stored -> stored.status() == CheckStatus.CRITICAL
                        && stored.output().isEmpty());
        assertThat(registry.renew(lease).unknown()).isEmpty();
        assertThat(registry.apply(register("a/100"))).isInstanceOf(CommandOutcome.Registered.class);
    }

    @Test
    void dataAboveTheLimitStaysAndHasAReserve() {
        registry.registerMany("a", 100, 15_000, 0);
        limit(1_000);
        registry.restart();

        assertThat(registry.image().instances()).isEqualTo(100);
        assertThat(registry.apply(override(OverrideScope.of(Fixtures.service("a")), DeclaredInstanceStatus.DRAINING)))
                .isEqualTo(CommandOutcome.DONE);
        assertThat(registry.apply(register("a/new"))).isEqualTo(exceeded(ExceededLimit.DATA_SIZE, 1_000));
    }

    @Test
    void instancesAboveALimitCanBeReplacedButNotAdded() {
        IntStream.range(0, 5).forEach(i -> registry.register("a/old" + i));
        limit(1_000);
        registry.apply(new SetQuota("default", 2, 1_000));
        registry.restart();

        for (int i = 0; i < 5; i++) {
            registry.apply(deregister("a/old" + i, 0));
            assertThat(registry.apply(register("a/new" + i))).isInstanceOf(CommandOutcome.Registered.class);
        }
        assertThat(registry.apply(register("a/new5"))).isEqualTo(exceeded(ExceededLimit.NAMESPACE_INSTANCES, 2));
    }

    @Test
    void anInstanceQuotaHasAReserveForReturningInstances() {
        registry.apply(new SetQuota("default", 2, 0));
        LeaseExpiryCandidate first = registerAndLose("a/first");
        LeaseExpiryCandidate second = registerAndLose("a/second");
        CommandOutcome full = fill(i -> register("a/" + i));
        assertThat(registry.apply(registerAgain("a/invented", first.id()))).isEqualTo(full);

        assertThat(registry.apply(registerAgain("a/first", first.id()))).isInstanceOf(CommandOutcome.Registered.class);
        assertThat(registry.apply(registerAgain("a/second", second.id()))).isEqualTo(full);
    }

    @Test
    void aRemovedInstanceReturnsWithoutALeaseIdButAnInventedOneGetsHalfOfTheReserve() {
        limit(LIMIT);
        registerAndLose("a/lost");
        registry.register("a/left");
        registry.apply(deregister("a/left", 0));
        registry.restart();

        assertThat(fill(i -> registerAgain("a/" + i, 1))).isEqualTo(FULL);
        assertThat(bytes()).isBetween(LIMIT, LIMIT + LIMIT / 16);
        assertThat(registry.apply(register("a/left"))).isEqualTo(FULL);
        assertThat(registry.apply(register("a/lost"))).isInstanceOf(CommandOutcome.Registered.class);
    }

    @Test
    void sessionsAndLargerInstancesLeaveHalfOfTheReserve() {
        limit(LIMIT);
        LeaseExpiryCandidate removed = registerAndLose("a/removed");
        fill(i -> register("a/" + i));
        fill(i -> register(spec("a/" + i).withMetadata(Fixtures.metadata("k", "x".repeat(500)))));
        fill(i -> updateMetadata("a/" + i, 0, "other", "x"));
        fill(i -> new OpenSession(SessionSpec.of(new QualifiedName("default", "s" + i), 0)));
        assertThat(bytes()).isBetween(LIMIT, LIMIT + LIMIT / 16);

        assertThat(registry.applyTogether(
                        registerAgain("a/removed", removed.id()), override("a/1", DeclaredInstanceStatus.DRAINING)))
                .noneMatch(CommandOutcome.Rejected.class::isInstance);
    }

    @Test
    void aQuotaLimitsOnlyItsNamespaceUntilItIsRemoved() {
        registry.apply(new SetQuota("default", 2, 0));
        assertThat(fill(i -> register("a/" + i))).isEqualTo(exceeded(ExceededLimit.NAMESPACE_INSTANCES, 2));
        registry.apply(new SetQuota("default", 0, 5_000));
        assertThat(fill(i -> register("b/" + i))).isEqualTo(exceeded(ExceededLimit.NAMESPACE_SIZE, 5_000));
        assertThat(registry.apply(register(
                        InstanceSpec.builder(InstanceKey.of("other", "a", "1")).build())))
                .isInstanceOf(CommandOutcome.Registered.class);

        registry.apply(new SetQuota("default", 0, 0));

        assertThat(registry.apply(register("c/1"))).isInstanceOf(CommandOutcome.Registered.class);
        assertThat(registry.image().quotas().quotas()).isEmpty();
    }

    @Test
    void limitsTheNumberOfQuotas() {
        limit(LIMIT);

        assertThat(fill(10_001, i -> new SetQuota("n" + i, 1, 0)))
                .isEqualTo(exceeded(ExceededLimit.QUOTAS, QuotaDomain.MAX_QUOTAS));
        assertThat(registry.applyTogether(
                        new SetQuota("n9999", 2, 0), new SetQuota("n0", 0, 0), new SetQuota("new", 1, 0)))
                .containsOnly(CommandOutcome.DONE);
    }

    @Test
    void theOverridesOfOneServiceOrNamespaceBlockNoOther() {
        assertThat(fill(i -> override("a/" + i, DeclaredInstanceStatus.DOWN)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_OVERRIDES, 200));
        assertThat(fill(
                        1_001,
                        i -> override(
                                i % 2 == 0 ? Fixtures.zone("z" + i) : OverrideScope.of(Fixtures.service("s" + i)),
                                DeclaredInstanceStatus.DOWN)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_OVERRIDES, 1_000));

        assertThat(registry.image().overrides()).hasSize(1_200);
        assertThat(registry.applyTogether(
                        override("a-2/1", DeclaredInstanceStatus.DOWN),
                        override(OverrideScope.of(new ZoneKey("default-2", "z")), DeclaredInstanceStatus.DOWN)))
                .containsOnly(CommandOutcome.DONE);
    }

    @Test
    void recordsOfRemovedInstancesCountOnlyBeyondAQuarterOfTheLimit() {
        limit(LIMIT);
        expireAndRemove(40);
        assertThat(bytes()).isZero();
        expireAndRemove(40);
        assertThat(bytes()).isPositive();

        registry.advance(120_000);

        assertThat(bytes()).isZero();
    }

    @Test
    void replacedLeasesWithLongNamesAreEvictedBySize() {
        String name = "x".repeat(100_000);
        registry.applyTogether(
                Stream.generate(() -> register("a/" + name)).limit(300).toArray(Command[]::new));

        assertThat(registry.image().replacedLeases()).hasSizeBetween(240, 260);
    }

    @Test
    void aFullDeduplicationTableStillServesKnownClientsAndRemovals() {
        limit(LIMIT);
        Command write = Fixtures.updateWeight("a/1", 0, 5);
        registry.register("a/1");
        registry.request(new RequestId("known", 1, 1, 0), write);
        registry.apply(
                registry.nextHeader(registry.timeMillis()),
                IntStream.rangeClosed(1, 29_000)
                        .mapToObj(i ->
                                new LoggedCommand(new RequestId("careless", i, 0, 0), LoggedCommand.NO_LIMIT, write))
                        .toList());
        CommandOutcome full = new CommandOutcome.Rejected(RejectionReason.TOO_MANY_REQUESTS_REMEMBERED, 28_672);

        assertThat(outcome(new RequestId("careless", 30_000, 0, 0), write)).isEqualTo(full);
        assertThat(outcome(new RequestId("new", 1, 1, 0), write)).isEqualTo(full);
        assertThat(outcome(new RequestId("known", 2, 1, 0), write)).isInstanceOf(CommandOutcome.Updated.class);
        assertThat(outcome(new RequestId("new", 2, 2, 0), deregister("a/1", 0))).isEqualTo(CommandOutcome.DONE);
        Command delete = new KeyTransaction("default", List.of(KeyOperation.of(KeyOperation.Type.DELETE, "k", 0)));
        Command put = new KeyTransaction("default", List.of(KeyOperation.of(KeyOperation.Type.PUT, "k", 0)));
        assertThat(outcome(new RequestId("deletes", 1, 1, 0), delete)).isNotEqualTo(full);
        assertThat(outcome(new RequestId("puts", 1, 1, 0), put)).isEqualTo(full);

        registry.advance(3_000);

        assertThat(outcome(new RequestId("newer", 1, 1, 0), register("a/1")))
                .isInstanceOf(CommandOutcome.Registered.class);
    }

    @Test
    void stringsInTheListsOfAProtocolDocumentCountTwice() {
        assertThat(documentBytes("{\"t\":[\"a\\\"b\",\"c\"]}") - documentBytes("{\"t\":\"a\\\"b\",\"c\":1}"))
                .isEqualTo(2 * (48 + 44) + 5);
    }

    private static long documentBytes(String document) {
        return spec("a/1").toBuilder()
                .origin(new ProtocolSpecificData("consul", document))
                .build()
                .heapBytes();
    }

    /** Registers an instance, and lets its lease expire until the registry removes it. */
    private LeaseExpiryCandidate registerAndLose(String name) {
        LeaseExpiryCandidate lease = registry.register(register(
                spec(name).toBuilder().ttlMillis(1_000).removeAfterMillis(0).build()));
        registry.advance(2_000);
        registry.expireAll();
        registry.expireAll();
        assertThat(registry.image().instances()).isZero();
        return lease;
    }

    private void expireAndRemove(int instances) {
        registry.registerMany("short-lived", instances, 1_000, 0);
        registry.advance(2_000);
        registry.expireAll();
        registry.expireAll();
    }

    private CommandOutcome outcome(RequestId request, Command command) {
        return registry.request(request, command).result().outcome();
    }

    /** Applies more commands than fit, and returns the first rejection. */
    private CommandOutcome fill(IntFunction<Command> commands) {
        return fill(250, commands);
    }

    private CommandOutcome fill(int count, IntFunction<Command> commands) {
        return registry
                .applyTogether(IntStream.range(0, count).mapToObj(commands).toArray(Command[]::new))
                .stream()
                .filter(CommandOutcome.Rejected.class::isInstance)
                .findFirst()
                .orElseThrow();
    }

    private void limit(long bytes) {
        registry.apply(new SetDataLimit(registry.term(), bytes));
    }

    private long bytes() {
        return registry.image().quotas().bytes();
    }

    private static CommandOutcome exceeded(ExceededLimit limit, long value) {
        return new CommandOutcome.Rejected(RejectionReason.REGISTRY_FULL, value, limit);
    }
}
