package io.serviceregistry.node.core.command;

import static io.serviceregistry.node.testkit.Fixtures.check;
import static io.serviceregistry.node.testkit.Fixtures.key;
import static io.serviceregistry.node.testkit.Fixtures.metadata;
import static io.serviceregistry.node.testkit.Fixtures.renew;
import static io.serviceregistry.node.testkit.Fixtures.service;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static io.serviceregistry.node.testkit.Fixtures.zone;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.codec.CommandCodec;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.ExtendHold;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.CompareStates;
import io.serviceregistry.node.core.cluster.DigestReport;
import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.cluster.SetReplicaWait;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.state.DeleteNamespace;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.CommandTypes;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LockAndKeySamples;
import io.serviceregistry.node.testkit.QuotaSamples;
import io.serviceregistry.node.testkit.RecoverySamples;
import io.serviceregistry.node.testkit.RemoteSamples;
import io.serviceregistry.node.testkit.SingleFieldVariants;
import io.serviceregistry.node.testkit.TokenSamples;
import io.serviceregistry.node.testkit.TrafficSamples;
import io.serviceregistry.node.testkit.WeightSamples;
import io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that every command of every domain has a handler, a codec, and a fingerprint that distinguishes it from other requests. */
class AllCommandsTest {
    private static final List<Command> CATALOG_AND_CLUSTER_COMMANDS = List.of(
            new RegisterInstance(
                    spec("payments/i-3").withChecks(List.of(check("disk", CheckStatus.PASSING))), Condition.NONE, 7),
            new UpdateInstance(
                    key("payments/i-3"),
                    1,
                    2,
                    DeclaredInstanceStatus.UP,
                    metadata("version", "1"),
                    List.of(check("disk", CheckStatus.PASSING)),
                    3),
            new UpdateInstance(key("payments/i-3"), 1, 2, DeclaredInstanceStatus.UP, new TreeMap<>(), null, 3),
            new UpdateInstance(key("payments/i-3"), 1, 2, DeclaredInstanceStatus.UP, null, List.of(), 3),
            new DeregisterInstance(key("payments/i-3"), 1),
            new ExpireLeases(1, List.of(new LeaseExpiryCandidate(1, 2), new LeaseExpiryCandidate(3, 4))),
            new BeginTerm(1),
            new AdoptSettings(ClusterSettings.DEFAULT),
            new SetOverride(OverrideScope.of(key("payments/i-3")), DeclaredInstanceStatus.DOWN, "why", "who", 1_000),
            new ClearOverride(OverrideScope.of(key("payments/i-3"))),
            new SetOverride(OverrideScope.of(service("payments")), DeclaredInstanceStatus.DOWN, "why", "who", 1_000),
            new ClearOverride(OverrideScope.of(service("payments"))),
            new SetOverride(zone("payments"), DeclaredInstanceStatus.DOWN, "why", "who", 1_000),
            new ClearOverride(zone("payments")),
            WeightSamples.COMMANDS.get(0),
            new ReleaseHold(service("payments")),
            new ExtendHold(service("payments"), 60_000),
            new EndDue(1),
            new Barrier(),
            new CompareStates(1, 2, List.of(new DigestReport("n1", 3L), new DigestReport("n2", 4L))),
            new RaiseFeatureLevel(1, 2),
            new FoundCluster(1),
            new SetReplicaWait(1, 2),
            new DeleteNamespace("shop", true),
            new SetGrant("token:a", List.of(AuthFixtures.rule(AccessVerb.DISCOVER, "payments")), "why", 1_000L, "hash"),
            new RevokeGrant("token:a"),
            TokenSamples.ROTATION,
            TokenSamples.USES,
            new SetClosed(true),
            Fixtures.register(spec("payments/i-3").toBuilder()
                    .checks(List.of(Fixtures.probed("ready", CheckStatus.PASSING, Fixtures.probe("/"), 5)))
                    .origin(new ProtocolSpecificData("door", "{}"))
                    .build()),
            new UpdateInstance(key("payments/i-3"), 1, 2, null, null, null, 3, ProtocolSpecificData.NONE),
            new ReportCheck(key("payments/i-3"), 1, "ready", CheckStatus.PASSING, "ok", Fixtures.probe("/")),
            new RemoveCritical(1, List.of(2L, 4L)));

    private static final List<Command> COMMANDS = Stream.of(
                    CATALOG_AND_CLUSTER_COMMANDS,
                    LockAndKeySamples.LOCK_COMMANDS,
                    LockAndKeySamples.KEY_COMMANDS,
                    RemoteSamples.COMMANDS,
                    RecoverySamples.COMMANDS,
                    QuotaSamples.COMMANDS,
                    TrafficSamples.COMMANDS)
            .flatMap(List::stream)
            .toList();

    /** Listed separately because {@code RenewLeases} is not a record, so its variants cannot be generated. */
    private static final List<RenewLeases> RENEWALS =
            List.of(renew(), renew(1), renew(2), renew(1, 2), renew(1, 3), renew(1, 2, 3));

    @Test
    void fingerprintsDifferBetweenDifferentCommands() {
        Map<Long, Command> seen = new TreeMap<>();
        for (Command command : COMMANDS) {
            assertUnique(seen, command);
            // A retry may derive another weight from the same share.
            Set<String> derived = command instanceof ShiftTraffic shift && shift.share() != null
                    ? Set.of("ShiftTraffic.weight", "Share.restFactor")
                    : Set.of();
            SingleFieldVariants.of(command, derived::contains).values().forEach(variant -> assertUnique(seen, variant));
        }
        RENEWALS.forEach(renewal -> assertUnique(seen, renewal));
        assertThat(seen).hasSizeGreaterThan(80);
    }

    @Test
    void coversEveryCommandType() {
        assertThat(CommandTypes.ALL)
                .contains(RenewLeases.class)
                .allMatch(type -> type == RenewLeases.class || COMMANDS.stream().anyMatch(type::isInstance));
    }

    @Test
    void everyCommandHasAHandler() {
        for (Command command : allCommands()) {
            RegistryState state = new RegistryState(StateImage.empty());
            state.beginEntry(new LogEntryHeader(1, 1, 1, 0));
            state.apply(LoggedCommand.internal(new RaiseFeatureLevel(1, FeatureLevel.NEWEST)));
            // The operator may run every command, so only a missing handler or a handler's own checks can stop it.
            CallerIdentity operator = new CallerIdentity(List.of(CallerIdentity.OPERATOR_PREFIX + "test"), "", "", "");
            CommandOutcome outcome = state.apply(new LoggedCommand(null, LoggedCommand.NO_LIMIT, command, operator))
                    .result()
                    .outcome();
            if (outcome instanceof CommandOutcome.Rejected rejected) {
                assertThat(rejected.reason())
                        .as("%s", command)
                        .isNotIn(
                                RejectionReason.FEATURE_LEVEL_TOO_LOW,
                                RejectionReason.UNAUTHENTICATED,
                                RejectionReason.PERMISSION_DENIED);
            }
        }
    }

    @Test
    void everyCommandHasACodecAndEveryFieldOfTheSchemaHasACommand() {
        Set<CommandCase> fields = EnumSet.of(CommandCase.COMMAND_NOT_SET);
        for (Command command : allCommands()) {
            // The codec rejects a previous lease id without its condition.
            Command valid = command instanceof RegisterInstance register
                    ? new RegisterInstance(register.spec(), Condition.PREVIOUS_LEASE, 7)
                    : command;
            var proto = CommandCodec.toProto(LoggedCommand.internal(valid));
            assertThat(CommandCodec.fromProto(proto).command()).isEqualTo(valid);
            fields.add(proto.getCommandCase());
        }
        assertThat(fields).containsExactlyInAnyOrder(CommandCase.values());
    }

    private static List<Command> allCommands() {
        return Stream.<Command>concat(COMMANDS.stream(), RENEWALS.stream()).toList();
    }

    private static void assertUnique(Map<Long, Command> seen, Command command) {
        Command other = seen.put(new Fingerprint(0).add(command).value(), command);
        assertThat(other == null ? command : other)
                .as("the command with the same fingerprint")
                .isEqualTo(command);
    }
}
