package io.serviceregistry.node.core.federation.state;

import static io.serviceregistry.node.testkit.RemoteSamples.WEST;
import static io.serviceregistry.node.testkit.RemoteSamples.remote;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandOutcome.Rejected;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.federation.FederationChange;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.federation.RemoveRemote;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.kv.ByteValue;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FederationDomainTest {
    private static final Command REGISTER = Fixtures.register(
            InstanceSpec.builder(InstanceKey.of("shop", "orders", "i-1")).build());

    private final RegistryState state = new RegistryState(StateImage.empty());

    @BeforeEach
    void raiseTheLevel() {
        state.beginEntry(new LogEntryHeader(1, 1, 1, 0));
        apply(new RaiseFeatureLevel(1, FeatureLevel.NEWEST));
    }

    @Test
    void ordersRemotesByPriorityAndThenByName() {
        set(remote("c"));
        set(remote("b"));
        set(remote("a").withPriority(2));
        set(remote("c", "far"));

        assertThat(state.image().federation().remotes())
                .extracting(each -> each.name() + each.priority())
                .containsExactly("c1", "a2", "b2");
    }

    @Test
    void onlyAChangeAdvancesTheRevision() {
        LoggedCommand command = LoggedCommand.internal(new SetRemote(WEST, false));

        assertThat(state.apply(command).changes().events()).containsExactly(new FederationChange());
        assertThat(state.apply(command).changes()).isNull();
    }

    @Test
    void limitsTheNumberOfRemotesButStillReplacesOne() {
        for (int i = 0; i < FederationDomain.MAX_REMOTES; i++) {
            assertThat(set(remote("r" + i))).isEqualTo(CommandOutcome.DONE);
        }

        assertThat(set(remote("more"))).isEqualTo(new Rejected(RejectionReason.TOO_MANY_REMOTES, 16));
        assertThat(set(remote("r0", "far"))).isEqualTo(CommandOutcome.DONE);
    }

    @Test
    void aNamespaceWithAnyDataGetsNoHome() {
        List<Command> writes = List.of(
                Fixtures.register(InstanceSpec.builder(InstanceKey.of("n0", "orders", "i-1"))
                        .build()),
                new SetOverride(OverrideScope.of(new ZoneKey("n1", "a")), DeclaredInstanceStatus.DOWN, "", "", 0),
                new OpenSession(new SessionSpec(new QualifiedName("n2", "s"), 10_000, false, 0, "")),
                new KeyTransaction(
                        "n3",
                        List.of(new KeyOperation(KeyOperation.Type.PUT, "k", ByteValue.wrap(new byte[1]), 0, 0))));
        writes.forEach(write -> assertThat(apply(write)).isNotInstanceOf(Rejected.class));

        for (int i = 0; i < writes.size(); i++) {
            assertThat(set(remote("west", "n", "n" + i))).isEqualTo(new Rejected(RejectionReason.NAMESPACE_IN_USE, 1));
        }
        assertThat(set(remote("west", "n", "n00", "n4"))).isEqualTo(CommandOutcome.DONE);
    }

    @Test
    void aNamespaceHasOneHomeAndIsLocalAgainWithoutIt() {
        set(remote("west", "shop"));
        assertThat(set(remote("north", "shop"))).isEqualTo(new Rejected(RejectionReason.NAMESPACE_IN_USE, 0));
        assertThat(apply(REGISTER)).isEqualTo(CommandOutcome.rejected(RejectionReason.WRONG_CLUSTER));

        apply(new RemoveRemote("west"));

        assertThat(apply(REGISTER)).isInstanceOf(CommandOutcome.Registered.class);
        assertThat(apply(new RemoveRemote("west"))).isEqualTo(CommandOutcome.rejected(RejectionReason.UNKNOWN_CLUSTER));
    }

    @Test
    void keepsTheTokenOnlyForServersThatWereTrustedBefore() {
        assertThat(keepsToken(link(true, "ca", "", "a:1"), link(true, "ca", "", "b:1")))
                .isTrue();
        assertThat(keepsToken(link(false, "", "", "a:1", "b:1"), link(false, "", "", "b:1")))
                .isTrue();

        assertThat(keepsToken(link(false, "", "", "a:1"), link(false, "", "", "a:1", "b:1")))
                .isFalse();
        assertThat(keepsToken(link(true, "", "", "a:1"), link(true, "", "", "b:1")))
                .isFalse();
        assertThat(keepsToken(link(true, "", "", "a:1"), link(false, "", "", "a:1")))
                .isFalse();
        assertThat(keepsToken(link(true, "ca", "", "a:1"), link(true, "other", "", "a:1")))
                .isFalse();
        assertThat(keepsToken(link(true, "ca", "", "a:1"), link(true, "ca", "other", "a:1")))
                .isFalse();
        assertThat(apply(new SetRemote(remote("new"), true)))
                .isEqualTo(CommandOutcome.rejected(RejectionReason.INVALID_FIELD));
    }

    @Test
    void aRestoredBackupKeepsTheLinks() {
        set(WEST);

        assertThat(BackupRestorer.of(state.image()).federation().remotes()).containsExactly(WEST);
    }

    private boolean keepsToken(RemoteCluster before, RemoteCluster after) {
        set(before.withToken("secret"));
        boolean done = apply(new SetRemote(after, true)).equals(CommandOutcome.DONE);
        assertThat(state.image().federation().remotes()).containsExactly((done ? after : before).withToken("secret"));
        return done;
    }

    private static RemoteCluster link(boolean tls, String caPem, String serverName, String... addresses) {
        return new RemoteCluster(
                "west", List.of(addresses), tls, caPem, serverName, "", List.of("default"), List.of(), 0, 1);
    }

    private CommandOutcome set(RemoteCluster remote) {
        return apply(new SetRemote(remote, false));
    }

    private CommandOutcome apply(Command command) {
        return state.apply(LoggedCommand.internal(command)).result().outcome();
    }
}
