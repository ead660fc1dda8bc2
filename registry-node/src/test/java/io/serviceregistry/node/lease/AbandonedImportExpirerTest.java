package io.serviceregistry.node.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.sync.KubeImportMarks;
import io.serviceregistry.internal.sync.Reconciler;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import org.junit.jupiter.api.Test;

class AbandonedImportExpirerTest {
    private static final long TTL_MILLIS = 15_000;
    private static final long MAX_AGE_MILLIS = Reconciler.MAX_COPY_AGE.toMillis();
    private static final int PODS = AbandonedImportExpirer.MAX_UPDATES + 1;

    private final StateMachineDriver registry = StateMachineDriver.started();
    private final AbandonedImportExpirer expirer = new AbandonedImportExpirer();

    AbandonedImportExpirerTest() {
        for (int i = 0; i < PODS; i++) {
            registerPod("prod", i);
        }
        registerPod("staging", 0);
        registerBridge("system", "prod", TTL_MILLIS);
        registerBridge("system", "staging", InstanceSpec.NO_TTL);
        expirer.beginTerm(1, this::view);
        registry.advance(TTL_MILLIS);
        registry.expireAll();
    }

    @Test
    void marksOnlyTheInstancesOfABridgeThatStaysExpired() {
        runAfter(MAX_AGE_MILLIS - AbandonedImportExpirer.POLL_MILLIS);
        assertThat(down()).isZero();

        runAfter(AbandonedImportExpirer.POLL_MILLIS);
        assertThat(down()).isEqualTo(AbandonedImportExpirer.MAX_UPDATES);
        runAfter(1);
        assertThat(down()).isEqualTo(PODS);
        assertThat(dueAfter(AbandonedImportExpirer.POLL_MILLIS)).isEmpty();
    }

    @Test
    void repeatsAnUpdateThatHadNoEffect() {
        assertThat(dueAfter(MAX_AGE_MILLIS)).isNotEmpty();
        runAfter(1);

        runAfter(AbandonedImportExpirer.POLL_MILLIS);

        assertThat(down()).isEqualTo(PODS);
    }

    @Test
    void stopsWhenTheBridgeReturnsAndStartsAgainWhenItIsGone() {
        assertThat(dueAfter(MAX_AGE_MILLIS)).isNotEmpty();
        registerBridge("system", "prod", TTL_MILLIS);
        assertThat(dueAfter(1)).isEmpty();

        registry.advance(TTL_MILLIS);
        registry.expireAll();

        assertThat(dueAfter(MAX_AGE_MILLIS)).isNotEmpty();
    }

    @Test
    void anInstanceThatTheBridgeStillWritesGetsTheFullTime() {
        runAfter(MAX_AGE_MILLIS);
        runAfter(1);
        registerPod("prod", PODS);

        runAfter(MAX_AGE_MILLIS - AbandonedImportExpirer.POLL_MILLIS);
        assertThat(down()).isEqualTo(PODS);

        runAfter(AbandonedImportExpirer.POLL_MILLIS);
        assertThat(down()).isEqualTo(PODS + 1);
    }

    @Test
    void anExpiredNamesakeInAnotherNamespaceHasNoEffect() {
        registerBridge("other", "prod", InstanceSpec.NO_TTL);

        assertThat(dueAfter(MAX_AGE_MILLIS)).isEmpty();
    }

    private void registerPod(String cluster, int number) {
        registry.apply(Fixtures.register(InstanceSpec.builder(InstanceKey.of("shop", "web", cluster + '/' + number))
                .metadata(Fixtures.metadata(KubeImportMarks.SOURCE_KEY, KubeImportMarks.source(cluster)))
                .ttlMillis(InstanceSpec.NO_TTL)
                .build()));
    }

    private void registerBridge(String namespace, String cluster, long ttlMillis) {
        registry.apply(Fixtures.register(
                InstanceSpec.builder(InstanceKey.of(namespace, KubeImportMarks.BRIDGE_SERVICE, cluster))
                        .ttlMillis(ttlMillis)
                        .removeAfterMillis(InstanceSpec.NEVER_REMOVE)
                        .build()));
    }

    private void runAfter(long millis) {
        dueAfter(millis).forEach(registry::apply);
    }

    private List<Command> dueAfter(long millis) {
        registry.advance(millis);
        return expirer.dueCommands(view(), registry.image().timeMillis());
    }

    private long down() {
        return view().instances("shop")
                .filter(each -> each.instance().spec().status() == DeclaredInstanceStatus.DOWN)
                .count();
    }

    private CatalogView view() {
        return new CatalogView(registry.image());
    }
}
