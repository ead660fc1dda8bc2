package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideEtag;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.StoredSelector;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.CorrectShare;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.StateImage;
import java.util.List;
import java.util.SplittableRandom;
import org.pcollections.TreePMap;

/** Commands and state of shares and of overrides on groups, with every field set. */
public final class TrafficSamples {
    private static final WeightScope CANARIES = new WeightScope(Fixtures.service("payments"), "", "version=3");
    private static final WeightOverride.Share FIVE_PERCENT = new WeightOverride.Share(500, 10);
    private static final SetOverride DRAIN = new SetOverride(
            new InstanceGroup("default", "web", "10.0.0.7", "a", new StoredSelector("version=2")),
            DeclaredInstanceStatus.DRAINING,
            "disk",
            "ana",
            90_000_000,
            List.of(Fixtures.service("ledger")),
            true);

    public static final List<Command> COMMANDS = List.of(
            DRAIN,
            new ClearOverride(DRAIN.scope()),
            new SetOverride(
                    OverrideScope.of(Fixtures.key("web/w1")), DeclaredInstanceStatus.DOWN, "", "", 0, List.of(), true),
            new ShiftTraffic(CANARIES, 11, FIVE_PERCENT, "canary", "ana", 3_600_000L, true),
            new ShiftTraffic(CANARIES, 12, null, null, "", null, false),
            new CorrectShare(7, CANARIES, 15, FIVE_PERCENT));

    public static final SetOverride HOST_DRAIN = new SetOverride(
            InstanceGroup.first("*", "", "10.0.0.8"),
            DeclaredInstanceStatus.DRAINING,
            "",
            "",
            0,
            List.of(),
            false,
            14_400_000,
            OverrideEtag.ANY);

    /** One command of each log message that can have a condition. */
    public static final List<Command> CONDITIONAL = List.of(
            DRAIN.withIfEtag(7_001),
            new SetOverride(OverrideScope.of(Fixtures.key("web/w1")), DeclaredInstanceStatus.DOWN, "", "", 0)
                    .withIfEtag(OverrideEtag.ABSENT),
            new ClearOverride(DRAIN.scope(), 7_002),
            new ClearOverride(OverrideScope.of(Fixtures.key("web/w1")), 7_003),
            new ShiftTraffic(CANARIES, 12, null, null, "", null, false, 7_004),
            SetWeightOverride.clear(CANARIES).withIfEtag(7_005),
            new ReleaseHold(Fixtures.service("web"), true));

    public static final StatusOverride GROUP_OVERRIDE = DRAIN.toOverride(0);

    public static final TreePMap<WeightScope, WeightOverride> WEIGHTS =
            WeightSamples.OVERRIDES.plus(CANARIES, new WeightOverride(CANARIES, 11, "", "", 0, FIVE_PERCENT, ""));

    private TrafficSamples() {}

    /** Returns the command that gives one instance 5 % of the calls, beside one other instance with the weight 100. */
    public static ShiftTraffic canary(String path) {
        InstanceKey key = Fixtures.key(path);
        return new ShiftTraffic(
                new WeightScope(key.service(), key.instanceId(), ""), 53, FIVE_PERCENT, null, "", null, false);
    }

    /** Returns a command for the instances of {@link RandomLog}. Overrides are short, so that they do not drain everything. */
    static Command randomCommand(SplittableRandom random, long term, InstanceKey key, StateImage image) {
        Command command = unconditionalCommand(random, term, key, image);
        if (image.featureLevel() < FeatureLevel.CONDITIONAL_OVERRIDES || random.nextBoolean()) {
            return command;
        }
        long error = oneOf(random, 0, 0, 1);
        return switch (command) {
            case SetOverride set ->
                set.withIfEtag(OverrideEtag.of(image.overrides().get(set.scope())) + error);
            case ClearOverride clear ->
                new ClearOverride(
                        clear.scope(), OverrideEtag.of(image.overrides().get(clear.scope())) + error);
            case ShiftTraffic shift ->
                shift.withIfEtag(OverrideEtag.of(image.weightOverrides().get(shift.scope())) + error);
            default -> command;
        };
    }

    private static Command unconditionalCommand(SplittableRandom random, long term, InstanceKey key, StateImage image) {
        String selector = oneOf(random, "", "blue", "version=1", "version!=2");
        WeightScope scope = new WeightScope(key.service(), selector.isEmpty() ? key.instanceId() : "", selector);
        var share = new WeightOverride.Share(oneOf(random, 0, 500, 5_000, 10_000), oneOf(random, 0, 1, 10));
        long lifetime = 1 + random.nextLong(4_000);
        int width = random.nextInt(3);
        InstanceGroup group = new InstanceGroup(
                width == 0 ? "*" : "default",
                width == 2 ? key.service().service() : "",
                oneOf(random, "", "10.0.0.1", "10.0.0.2"),
                oneOf(random, "", "zone-1"),
                new StoredSelector(selector));
        if (image.featureLevel() >= FeatureLevel.VACANT_HOSTS && !group.host().isEmpty() && random.nextInt(6) == 0) {
            return new SetOverride(
                    group,
                    DeclaredInstanceStatus.DRAINING,
                    "why",
                    "who",
                    0,
                    List.of(),
                    false,
                    lifetime,
                    OverrideEtag.ANY);
        }
        return switch (random.nextInt(6)) {
            case 0, 1 ->
                new ShiftTraffic(
                        scope,
                        1 + random.nextInt(9),
                        random.nextInt(5) == 0 ? null : share,
                        oneOf(random, "edit", null),
                        "who",
                        oneOf(random, lifetime, lifetime, null),
                        random.nextBoolean());
            case 2 ->
                image.weightOverrides().values().stream()
                        .filter(stored -> stored.hasShare(share.basisPoints()))
                        .findFirst()
                        .map(stored -> new CorrectShare(term, stored.scope(), 7, share))
                        .orElse(new CorrectShare(term, scope, 7, share));
            case 3 ->
                new ClearOverride(
                        image.overrides().isEmpty() ? group : image.overrides().lastKey());
            default ->
                new SetOverride(
                        random.nextInt(4) == 0 ? Fixtures.zone("zone-0") : group,
                        oneOf(random, DeclaredInstanceStatus.DRAINING, DeclaredInstanceStatus.DOWN),
                        "why",
                        "who",
                        lifetime,
                        random.nextInt(3) == 0 ? List.of(key.service()) : List.of(),
                        random.nextBoolean());
        };
    }

    @SafeVarargs
    private static <T> T oneOf(SplittableRandom random, T... values) {
        return values[random.nextInt(values.length)];
    }
}
