package io.serviceregistry.node.replication.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualReplicator;
import io.serviceregistry.node.testkit.RemoteSamples;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteCostTest {
    private static final int LIMIT = WriteCost.MAX_LIGHT_ROWS;
    private static final ServiceKey PAY = Fixtures.service("pay");

    private final ManualReplicator log = new ManualReplicator();

    @BeforeEach
    void upgrade() {
        log.apply(0, new RaiseFeatureLevel(1, FeatureLevel.NEWEST));
    }

    @Test
    void aCommandOnManyInstancesIsHeavy() {
        List<Command> wide = List.of(
                Fixtures.override(OverrideScope.of(PAY), DeclaredInstanceStatus.DOWN),
                Fixtures.override(Fixtures.zone("zone-a"), DeclaredInstanceStatus.DOWN),
                new ClearOverride(OverrideScope.of(PAY)),
                SetWeightOverride.clear(new WeightScope(PAY, "", "")),
                new ReleaseHold(PAY));
        assertThat(wide).map(this::cost).containsOnly(new WriteCost(WriteCost.Kind.VARIABLE, 1));
        for (int i = 0; i < LIMIT; i++) {
            log.apply(0, Fixtures.register("pay/i-" + i));
        }
        assertThat(wide)
                .map(this::cost)
                .containsOnly(new WriteCost(WriteCost.Kind.VARIABLE, LIMIT))
                .noneMatch(WriteCost::isHeavy);

        log.apply(0, Fixtures.register("pay/last"));

        assertThat(wide)
                .map(this::cost)
                .containsOnly(new WriteCost(WriteCost.Kind.HEAVY, LIMIT + 1))
                .allMatch(WriteCost::isHeavy);
        assertThat(cost(Fixtures.override("pay/last", DeclaredInstanceStatus.DOWN)))
                .isEqualTo(WriteCost.FIXED);
    }

    @Test
    void aDrainOfAHostCostsItsInstancesAndTheSearchForOneThatRemains() {
        for (int i = 0; i <= LIMIT; i++) {
            log.apply(
                    0,
                    Fixtures.register(
                            Fixtures.atEndpoint("http://h" + i / 5 + ":80", Fixtures.spec("pay/i-" + (1_000 + i)))));
        }
        OverrideScope host = InstanceGroup.first(InstanceGroup.ALL_NAMESPACES, "", "h0");
        Command conditional = new SetOverride(host, DeclaredInstanceStatus.DRAINING, "", "", 0, List.of(), true);

        assertThat(cost(Fixtures.override(host, DeclaredInstanceStatus.DRAINING))
                        .rows())
                .isEqualTo(5);
        assertThat(cost(new ClearOverride(host)).rows()).isEqualTo(5);
        assertThat(cost(conditional)).isEqualTo(new WriteCost(WriteCost.Kind.VARIABLE, 5 + 6));

        log.apply(0, Fixtures.override(OverrideScope.of(PAY), DeclaredInstanceStatus.DOWN));

        assertThat(cost(conditional).isHeavy()).isTrue();
    }

    @Test
    void closingASessionCostsItsKeysAndLocks() {
        long session = openSession();
        log.apply(0, new AcquireLock(new QualifiedName("default", "lock"), session, "", true));
        putKeys(3, session);

        assertThat(cost(new CloseSession("default", session)).rows()).isEqualTo(4);
        assertThat(cost(new ReleaseLock(new QualifiedName("default", "lock"), session))
                        .rows())
                .isEqualTo(4);
    }

    @Test
    void settingARemoteCostsTheOverridesAndSessions() {
        openSession();
        log.apply(
                0,
                Fixtures.register("pay/i-1"),
                Fixtures.override("pay/i-1", DeclaredInstanceStatus.DOWN),
                new SetWeightOverride(new WeightScope(PAY, "", ""), 5, "", "", 0));

        assertThat(cost(new SetRemote(RemoteSamples.WEST, false)).rows()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({
        "SET, 4096, SMALL_KEY_WRITE",
        "PUT, 4097, LARGE_KEY_WRITE",
        "ACQUIRE, 4096, KEY_LOCK",
        "RELEASE, 4097, LARGE_KEY_LOCK"
    })
    void locksAndSmallValuesDoNotShareAQueueWithLargeValues(KeyOperation.Type type, int bytes, WriteCost.Kind kind) {
        assertThat(keyCost(type, bytes)).isEqualTo(new WriteCost(kind, 1));
    }

    @Test
    void deletingManyKeysDoesNotShareAQueueWithLocks() {
        putKeys(LIMIT - 1, 0);
        assertThat(keyCost(KeyOperation.Type.DELETE_PREFIX, 100).kind()).isEqualTo(WriteCost.Kind.KEY_LOCK);
        assertThat(keyCost(KeyOperation.Type.DELETE_PREFIX, 5_000).kind()).isEqualTo(WriteCost.Kind.LARGE_KEY_LOCK);

        putKeys(LIMIT, 0);

        assertThat(keyCost(KeyOperation.Type.DELETE_PREFIX, 100).kind()).isEqualTo(WriteCost.Kind.HEAVY);
        assertThat(keyCost(KeyOperation.Type.DELETE_PREFIX, 5_000).kind()).isEqualTo(WriteCost.Kind.LARGE_KEY_WRITE);
    }

    private long openSession() {
        Command open = new OpenSession(SessionSpec.of(new QualifiedName("default", "lock"), 10_000));
        return ((CommandOutcome.Registered) log.apply(0, open).get(0).outcome()).leaseId();
    }

    private void putKeys(int count, long session) {
        for (int i = 0; i < count; i++) {
            log.apply(
                    0,
                    new KeyTransaction("default", List.of(KeyOperation.of(KeyOperation.Type.PUT, "k" + i, session))));
        }
    }

    private WriteCost keyCost(KeyOperation.Type type, int bytes) {
        Command write = new KeyTransaction("default", List.of(KeyOperation.of(type, "k", 0)));
        return WriteCost.of(
                WritePriority.KEY_VALUE, write, bytes, log.views().current().image());
    }

    private WriteCost cost(Command command) {
        return WriteCost.of(
                WritePriority.LEAVE, command, 100, log.views().current().image());
    }
}
