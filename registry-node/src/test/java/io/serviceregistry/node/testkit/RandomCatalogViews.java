package io.serviceregistry.node.testkit;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Generates the views in which a cache may see the services {@code a}, {@code A} and {@code b}: with gaps, out of order, and restored. */
public final class RandomCatalogViews {
    private static final int STEPS = 150;
    private static final int INSTANCES = 14;

    private final SplittableRandom random;
    private final Consumer<CatalogView> reader;
    private final List<CatalogView> history = new ArrayList<>();

    private RandomCatalogViews(long seed, Consumer<CatalogView> reader) {
        this.random = new SplittableRandom(seed);
        this.reader = reader;
    }

    /** Passes the views of a {@link RandomLog} to the reader, and then those of {@link #forEachOfOneCluster}. */
    public static void forEach(long seed, Consumer<CatalogView> reader) {
        RandomCatalogViews views = new RandomCatalogViews(seed, reader);
        StateMachineDriver registry = new StateMachineDriver();
        RandomLog log = new RandomLog(seed);
        for (int step = 0; step < STEPS; step++) {
            RandomLog.LogEntry entry = log.next(registry.image());
            registry.apply(entry.header(), entry.commands());
            views.offer(registry);
        }
        forEachOfOneCluster(seed, reader);
    }

    /** Passes views to the reader in which instances share tags and addresses, expire together, and are removed together. */
    public static void forEachOfOneCluster(long seed, Consumer<CatalogView> reader) {
        RandomCatalogViews views = new RandomCatalogViews(seed, reader);
        StateMachineDriver registry = StateMachineDriver.startedAt(
                seed % 2 == 0 ? FeatureLevel.NEWEST : FeatureLevel.PARTITION_DETECTION - 1);
        for (int step = 0; step < STEPS; step++) {
            views.change(registry);
            views.offer(registry);
        }
    }

    /** Returns a local view in which the caller may see everything. */
    public static AuthorizedReadView read(CatalogView view) {
        return new AuthorizedReadView(view, OptionalLong.empty(), new Permissions(true, List.of()));
    }

    private void offer(StateMachineDriver registry) {
        if (random.nextInt(50) == 0) {
            registry.restart();
        }
        history.add(new CatalogView(registry.image()));
        if (random.nextInt(4) > 0) {
            reader.accept(history.get(random.nextInt(6) == 0 ? random.nextInt(history.size()) : history.size() - 1));
        }
    }

    private void change(StateMachineDriver registry) {
        String service = oneOf(List.of("a", "a", "a", "a", "A", "b"));
        String path = service + "/i-" + random.nextInt(INSTANCES);
        InstanceKey key = Fixtures.key(path);
        OverrideScope scope = oneOf(List.of(
                OverrideScope.of(key),
                OverrideScope.of(key.service()),
                OverrideScope.of(new ZoneKey(key.service().namespace(), "zone-0"))));
        switch (random.nextInt(20)) {
            case 0, 1 -> registry.apply(Fixtures.deregister(path, 0));
            case 2, 3 ->
                registry.apply(Fixtures.updateStatus(path, 0, oneOf(List.of(DeclaredInstanceStatus.values()))));
            case 4 ->
                registry.apply(new SetOverride(scope, DeclaredInstanceStatus.DRAINING, "", "", StatusOverride.NEVER));
            case 5, 6 -> registry.image().overrides().keySet().forEach(each -> registry.apply(new ClearOverride(each)));
            case 7, 8 -> {
                registry.advance(Fixtures.TTL_MILLIS);
                registry.expireAll();
            }
            case 9 ->
                registry.applyTogether(
                        new ReleaseHold(key.service()),
                        new SetWeightOverride(
                                new WeightScope(key.service(), random.nextBoolean() ? "" : key.instanceId(), ""),
                                50 * random.nextInt(3),
                                "",
                                "",
                                0));
            case 10 ->
                IntStream.range(0, INSTANCES).forEach(i -> registry.apply(Fixtures.deregister(service + "/i-" + i, 0)));
            case 11, 12 -> IntStream.range(0, INSTANCES).forEach(i -> register(registry, service + "/i-" + i));
            case 13, 14, 15 ->
                registry.apply(Fixtures.renew(registry.image().leases().keySet().stream()
                        .filter(any -> random.nextInt(4) == 0)
                        .mapToLong(id -> id)
                        .toArray()));
            default -> register(registry, path);
        }
    }

    private void register(StateMachineDriver registry, String path) {
        String host = oneOf(List.of("10.0.0.1", "10.0.0.2", "10.0.0.3", "[fd00::1]", "db.example.com"));
        registry.apply(Fixtures.register(Fixtures.spec(path).toBuilder()
                .endpoints(
                        random.nextInt(10) == 0
                                ? List.of()
                                : List.of(new Endpoint("http", "http://" + host + ":8" + random.nextInt(2))))
                .tags(oneOf(List.of(List.of(), List.of("blue"), List.of("Blue", "green"), List.of("blue", "green"))))
                .zone("zone-" + random.nextInt(2))
                .weight(random.nextInt(20) == 0 ? 150 : oneOf(List.of(100, 200, 100_000)))
                .build()));
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
