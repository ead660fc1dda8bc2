package io.serviceregistry.node.api.federation;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.operation.WatchParameters.ResumePoint;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.common.Change;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.CoalescedRevisions;
import io.serviceregistry.node.mirror.ManualMirror;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.watch.RandomExecutor;
import io.serviceregistry.node.watch.WatchBatchLimits;
import io.serviceregistry.node.watch.WatchLimits;
import io.serviceregistry.node.watch.WatchTooSlowException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Watches mirrors with gaps, coalesced ranges and resets on two nodes, with slow watchers that move between the nodes. Every update must
 * give the true state of its cluster and revision, and a watcher with failover must always be given a healthy instance if its node has one.
 */
class FederatedWatchSimulation {
    private static final List<String> REMOTES = List.of("west", "north");
    private static final ServiceKey ORDERS = Fixtures.service("orders");

    @Test
    void everyUpdateIsTrueAndFailoverLeavesNoGap() {
        SeededProperty.check(FederatedWatchSimulation.class, 25, seed -> new Run(seed).play(400));
    }

    private static final class Run {
        private final SplittableRandom random;
        private final ManualClock clock = new ManualClock();
        private final RecordedCluster east = new RecordedCluster("east");
        private final Map<String, RecordedCluster> remotes = new TreeMap<>();
        private final Map<String, RecordedCluster> byId = new TreeMap<>(Map.of("east", east));
        private final List<FederatedNode> nodes = new ArrayList<>();
        private final Map<FederatedWatcher, FederatedNode> watchers = new LinkedHashMap<>();

        Run(long seed) {
            random = new SplittableRandom(seed);
            REMOTES.forEach(this::wipe);
            for (int i = 0; i < 2; i++) {
                WatchBatchLimits batch = new WatchBatchLimits(1 + random.nextInt(8), 1 + random.nextInt(3), 1 << 20);
                WatchLimits limits = new WatchLimits(4 + random.nextInt(100), 1 << 20, 8, batch);
                FederatedNode node = new FederatedNode(east, clock, RandomExecutor.anyOrder(random.split()), limits);
                remotes.forEach(node::load);
                nodes.add(node);
            }
            Stream.of(
                            FederatedWatcher.of("west"),
                            FederatedWatcher.of("north"),
                            FederatedWatcher.withFailover(1),
                            FederatedWatcher.withFailover(1),
                            FederatedWatcher.withFailover(2))
                    .forEach(watcher -> {
                        watcher.onUpdate = () -> verify(watcher);
                        reconnect(watcher);
                    });
        }

        void play(int steps) {
            for (int i = 0; i < steps; i++) {
                step();
            }
            for (FederatedNode node : nodes) {
                REMOTES.forEach(
                        remote -> deliver(node, remote, remotes.get(remote).revision()));
            }
            watchers.keySet().forEach(watcher -> watcher.read(Integer.MAX_VALUE));
            nodes.forEach(FederatedNode::settle);
            List.copyOf(watchers.keySet()).stream()
                    .filter(watcher -> watcher.end != null)
                    .forEach(this::reconnect);
            nodes.forEach(FederatedNode::settle);
            watchers.forEach(this::verifyCurrent);
            assertThat(nodes.stream().mapToInt(node -> node.hub.open()).sum()).isEqualTo(watchers.size());
        }

        private void step() {
            FederatedNode node = pick(nodes);
            String remote = pick(REMOTES);
            FederatedWatcher watcher = pick(List.copyOf(watchers.keySet()));
            switch (random.nextInt(16)) {
                case 0, 1 -> change(east);
                case 2, 3, 4 -> change(remotes.get(remote));
                case 5, 6 -> deliver(node, remote, remotes.get(remote).revision() - random.nextInt(3));
                case 7, 8 -> watcher.read(random.nextInt(8));
                case 9 -> reconnect(watcher);
                case 10 -> node.hub.tick();
                case 11 -> rarely(node, remote);
                case 12 -> node.settle();
                case 13 -> node.thread.run(random.nextInt(10));
                default -> node.pool.run(random.nextInt(10));
            }
        }

        private void rarely(FederatedNode node, String remote) {
            switch (random.nextInt(5)) {
                case 0 -> wipe(remote);
                case 1 -> {
                    clock.jump(FederatedNode.STALE_AFTER.plusSeconds(1));
                    nodes.forEach(each -> each.mirror(remote).mirror().notifyListeners());
                }
                case 2 -> node.connect(remote, REMOTES.get(1 - REMOTES.indexOf(remote)));
                default -> node.load(remote, remotes.get(remote));
            }
        }

        private void wipe(String remote) {
            RecordedCluster cluster = new RecordedCluster(remote + '-' + byId.size());
            remotes.put(remote, cluster);
            byId.put(cluster.id, cluster);
        }

        private void change(RecordedCluster cluster) {
            String path = "orders/i-" + random.nextInt(3);
            OverrideScope service = OverrideScope.of(ORDERS);
            switch (random.nextInt(10)) {
                case 0, 1, 2 -> cluster.register(path);
                case 3, 4, 5 -> cluster.deregister(path);
                case 6 -> cluster.apply(Fixtures.override(service, DeclaredInstanceStatus.DRAINING));
                case 7, 8 -> cluster.apply(new ClearOverride(service));
                default -> cluster.skipRevision();
            }
        }

        private void deliver(FederatedNode node, String remote, long through) {
            RecordedCluster cluster = remotes.get(remote);
            ManualMirror mirror = node.mirror(remote);
            long after = node.revision(remote);
            if (!mirror.mirror().current().orElseThrow().clusterId().equals(cluster.id)) {
                mirror.replace(cluster.view(), cluster.id);
            } else if (through > after) {
                CatalogView view = cluster.views.get(through);
                mirror.advance(
                        view,
                        random.nextInt(3) == 0
                                ? List.of(coalesced(cluster.views.get(after), view))
                                : cluster.between(after, through));
            }
        }

        private static ChangeSet coalesced(CatalogView from, CatalogView to) {
            Map<InstanceKey, InstanceView> before = instances(from);
            Map<InstanceKey, InstanceView> after = instances(to);
            List<Change> events =
                    new ArrayList<>(List.of(new CoalescedRevisions(from.image().revision())));
            Stream.concat(before.keySet().stream(), after.keySet().stream())
                    .distinct()
                    .sorted()
                    .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                    .forEach(key ->
                            events.add(new InstanceChange(key, before.get(key), after.get(key), ChangeReason.UPDATED)));
            return new ChangeSet(to.image().revision(), 0, events);
        }

        private void reconnect(FederatedWatcher watcher) {
            assertThat(watcher.end)
                    .satisfiesAnyOf(
                            end -> assertThat(end).isNull(),
                            end -> assertThat(end).isInstanceOf(WatchTooSlowException.class));
            watchers.put(watcher, pick(nodes));
            watcher.open(watchers.get(watcher));
        }

        /** Throws an {@link Error}, which the subscription that called the watcher does not catch. */
        private void verify(FederatedWatcher watcher) {
            ResumePoint position = watcher.position;
            assertThat(watcher.instances)
                    .as("the instances at %s", position)
                    .isEqualTo(instances(byId.get(position.clusterId()).views.get(position.revision())));
            if (watcher.cluster.isEmpty() && !hasHealthy(watcher.instances.values())) {
                assertThat(hasHealthy(
                                choice(watcher, watchers.get(watcher)).view().instancesOf(ORDERS)))
                        .as("the node has a healthy instance, but sent none at %s", position)
                        .isFalse();
            }
        }

        private void verifyCurrent(FederatedWatcher watcher, FederatedNode node) {
            if (watcher.cluster.isEmpty()) {
                AuthorizedReadView chosen = choice(watcher, node);
                assertThat(watcher.position.clusterId())
                        .isEqualTo(
                                chosen.origin().isLocal()
                                        ? "east"
                                        : chosen.origin().clusterId());
            } else {
                assertThat(watcher.position.clusterId()).isEqualTo(remotes.get(watcher.cluster).id);
            }
            assertThat(watcher.instances)
                    .isEqualTo(instances(byId.get(watcher.position.clusterId()).view()));
        }

        /** Chooses by scanning the instances, unlike the watches. */
        private static AuthorizedReadView choice(FederatedWatcher watcher, FederatedNode node) {
            return node.federation
                    .candidates(FederatedNode.ANONYMOUS, "default")
                    .join()
                    .choose(from -> from.view().instancesOf(ORDERS), watcher.minHealthy)
                    .from();
        }

        private static boolean hasHealthy(Collection<InstanceView> instances) {
            return instances.stream().anyMatch(InstanceView::isOffered);
        }

        private static Map<InstanceKey, InstanceView> instances(CatalogView view) {
            Map<InstanceKey, InstanceView> found = new TreeMap<>();
            view.instancesOf(ORDERS).forEach(each -> found.put(each.instance().key(), each));
            return found;
        }

        private <T> T pick(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }
    }
}
