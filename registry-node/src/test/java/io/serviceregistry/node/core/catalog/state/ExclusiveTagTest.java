package io.serviceregistry.node.core.catalog.state;

import static io.serviceregistry.node.testkit.Fixtures.claiming;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.StoredSelector;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.testkit.ChangeSetReplay;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExclusiveTagTest {
    private static final String PRIMARY = "primary";

    private final StateMachineDriver registry = StateMachineDriver.started();

    static List<Command> failuresOfTheHolder() {
        return List.of(
                Fixtures.updateChecks("pg/c", Fixtures.check("role", CheckStatus.WARNING)),
                Fixtures.updateChecks("pg/c", Fixtures.check("role", CheckStatus.CRITICAL)),
                Fixtures.updateStatus("pg/c", 0, DeclaredInstanceStatus.DRAINING),
                Fixtures.override("pg/c", DeclaredInstanceStatus.DRAINING),
                Fixtures.deregister("pg/c", 0),
                register("pg/c"),
                register(claiming("pg/c", PRIMARY).withStatus(DeclaredInstanceStatus.STARTING)));
    }

    @ParameterizedTest
    @MethodSource("failuresOfTheHolder")
    void passesToTheOldestEligibleClaimantInTheRevisionOfTheFailure(Command failure) {
        claim("pg/c");
        registry.register(register(claiming("pg/d", PRIMARY).withStatus(DeclaredInstanceStatus.DOWN)));
        claim("pg/b");
        claim("pg/a");
        assertThat(holders()).containsExactly("pg/c");
        registry.restart();

        registry.apply(failure);

        assertThat(holders()).containsExactly("pg/b");
        assertThat(registry.lastChanges())
                .extracting(InstanceChange::gainedTags, InstanceChange::lostTags)
                .containsExactly(tuple(List.of(PRIMARY), List.of()), tuple(List.of(), List.of(PRIMARY)));
    }

    @Test
    void aFormerHolderThatReturnsDoesNotTakeTheTagBack() {
        LeaseExpiryCandidate old = claim("pg/a");
        registry.advance(Fixtures.TTL_MILLIS + 60_000);
        claim("pg/b");

        registry.expire(old);
        assertThat(registry.lastChanges())
                .extracting(InstanceChange::reason)
                .containsExactly(ChangeReason.LAPSED, ChangeReason.UPDATED);
        assertThat(registry.image().history().values())
                .extracting(ChangeHistoryRecord::detail)
                .containsExactly("holds the tag primary", "", "lost the tag primary", "holds the tag primary");

        registry.renew(old);
        assertThat(registry.status("pg/a")).isEqualTo(EffectiveStatus.UP);
        assertThat(holders()).containsExactly("pg/b");
        claim("pg/a");
        assertThat(holders()).containsExactly("pg/b");
    }

    @Test
    void theHolderKeepsTheTagIfItRegistersAgainOrIsUpdated() {
        claim("pg/a");
        claim("pg/b");

        claim("pg/a");
        registry.apply(Fixtures.updateWeight("pg/a", 0, 7));
        registry.register(register(registry.instance("pg/a").instance().spec()));
        assertThat(holders()).containsExactly("pg/a");

        long revision = registry.revision();
        registry.apply(new RegisterInstance(
                claiming("pg/a", PRIMARY).withWeight(7), RegisterInstance.Condition.KEEP_LEASE, 0));
        assertThat(registry.revision()).isEqualTo(revision);
    }

    @Test
    void copyingTheSpecOfTheHolderOnlyClaimsTheTag() {
        claim("pg/b");
        InstanceSpec read = registry.instance("pg/b").instance().spec();

        registry.register(register(read.toBuilder().key(Fixtures.key("pg/a")).build()));

        assertThat(holders()).containsExactly("pg/b");
    }

    @Test
    void eachServiceAndEachTagHasItsOwnHolder() {
        claim("pg/a");
        claim("redis/a");
        registry.register(register(claiming("pg/b", PRIMARY, "backup")));

        assertThat(holders()).containsExactly("pg/a", "redis/a");
        assertThat(registry.instance("pg/b").instance().spec().heldTags()).containsExactly("backup");
    }

    @Test
    void aRetainedInstanceHoldsNothing() {
        List<LeaseExpiryCandidate> leases =
                IntStream.range(0, 10).mapToObj(i -> claim("pg/i-" + i)).toList();
        registry.advance(Fixtures.TTL_MILLIS + 60_000);

        registry.expire(leases);

        assertThat(registry.healthy("pg")).hasSize(10);
        assertThat(holders()).isEmpty();
        registry.renew(leases.get(4));
        assertThat(holders()).containsExactly("pg/i-4");
    }

    @ParameterizedTest
    @ValueSource(strings = {PRIMARY, "Primary", "eu,primary"})
    void anOrdinaryTagIsWithheldWhileTheServiceHasAClaim(String tag) {
        InstanceSpec plain =
                Fixtures.spec("pg/a").toBuilder().tags(List.of("blue", tag)).build();
        registry.register(register(plain));

        registry.register(register(claiming("pg/b", PRIMARY).withStatus(DeclaredInstanceStatus.DOWN)));
        assertThat(registry.instance("pg/a").instance().spec().tags()).containsExactly("blue");
        registry.register(register(plain));
        assertThat(registry.instance("pg/a").instance().spec().tags()).containsExactly("blue");

        registry.restart();
        registry.apply(Fixtures.deregister("pg/b", 0));
        assertThat(registry.instance("pg/a").instance().spec()).isEqualTo(plain);
    }

    @Test
    void aDrainThatSelectsTheTagCoversAllClaimantsUntilItIsCleared() {
        claim("pg/a");
        claim("pg/b");
        registry.register("pg/c");
        InstanceGroup group = new InstanceGroup("default", "pg", "", "", new StoredSelector(PRIMARY));

        registry.apply(Fixtures.override(group, DeclaredInstanceStatus.DRAINING));
        assertThat(registry.healthy("pg")).containsExactly("c");
        assertThat(holders()).isEmpty();

        registry.apply(new ClearOverride(group));
        assertThat(holders()).containsExactly("pg/a");
    }

    @Test
    void aClaimIsRejectedBelowItsFeatureLevel() {
        StateMachineDriver old = StateMachineDriver.startedAt(FeatureLevel.EXCLUSIVE_TAGS - 1);

        assertThat(old.apply(register(claiming("pg/a", PRIMARY))))
                .isEqualTo(new CommandOutcome.Rejected(
                        RejectionReason.FEATURE_LEVEL_TOO_LOW, FeatureLevel.EXCLUSIVE_TAGS));
    }

    private LeaseExpiryCandidate claim(String path) {
        return registry.register(register(claiming(path, PRIMARY)));
    }

    private List<String> holders() {
        return ChangeSetReplay.catalog(registry.image()).values().stream()
                .map(view -> view.instance().spec())
                .filter(spec -> spec.tags().contains(PRIMARY))
                .map(spec -> spec.key().service().service() + '/' + spec.key().instanceId())
                .toList();
    }
}
