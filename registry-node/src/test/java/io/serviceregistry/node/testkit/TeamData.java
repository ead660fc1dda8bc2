package io.serviceregistry.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.mirror.ManualMirror;
import io.serviceregistry.node.mirror.NamespaceMirror;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.replication.WritePriority;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Fills a node that enforces access control with the same kinds of data for each {@link Team}: an instance, overrides, a
 * session, a lock, a key and a mirror. It also creates the tokens of {@link RequiredPermission}.
 */
public final class TeamData {
    /** A token with all permissions. */
    public static final String ROOT = AuthFixtures.token("root");

    private static final long SHORT_TTL_MILLIS = 1_000;
    private static final long LONG_MILLIS = 3_600_000;

    /** Adds a team's data through the protocol under test, which serves only the default namespace. */
    public interface ProtocolData {
        void add(Team team) throws Exception;
    }

    public final Team own = Team.own();
    final List<Team> others = Team.others();

    private final List<Team> all =
            Stream.concat(others.stream(), Stream.of(own)).toList();
    private final GrpcApiFixture node;
    private final ProtocolData protocolData;
    private long restoredIndex;

    public TeamData(GrpcApiFixture node, ProtocolData protocolData) throws Exception {
        this.node = node;
        this.protocolData = protocolData;
        List<String> namespaces = List.of("default", "foreign-ns");
        RemoteCluster west =
                new RemoteCluster("west", List.of("127.0.0.1:1"), false, "", "", "", namespaces, List.of(), 0, 1);
        node.clock.advance(Duration.ofDays(1)); // the manual clock starts before 1970
        node.applyAsOperator(
                new SetClosed(true),
                new SetRemote(west, false),
                AuthFixtures.grant("root", AccessRule.EVERYTHING, AccessRule.ALL_LOCKS_AND_KEYS));
        node.applyAsOperator(RequiredPermission.grants().toArray(Command[]::new));
        node.applyAsOperator(RequiredPermission.grantsForOneService().toArray(Command[]::new));
        node.mirrors.configure(List.of(west));
        node.diary.tick(); // the event log records only the changes after its first check
        node.heldServices =
                all.stream().map(team -> team.expand("$ns/$service")).toList();
        node.diary.tick();
        restore();
        for (NamespaceMirror mirror : node.mirrors.all()) {
            new ManualMirror(mirror).replace(view(), "west");
            new ManualMirror(mirror).confirm(node.clock.monotonicNanos());
        }
    }

    /** Undoes the writes of earlier requests. */
    void restore() throws Exception {
        if (view().image().logIndex() == restoredIndex) {
            return;
        }
        clear();
        for (Team team : all) {
            add(team);
            if (team.service().namespace().equals("default")) {
                protocolData.add(team);
            }
        }
        restoredIndex = view().image().logIndex();
    }

    /** Leaves every service with a removed instance, in self-preservation, and without a healthy instance. */
    void startOutage() {
        clear();
        for (Team team : all) {
            expire(Stream.of(instance(team, "removed", SHORT_TTL_MILLIS, 0)));
        }
        expire(all.stream()
                .flatMap(team -> Stream.of("held-1", "held-2", "held-3")
                        .map(id -> instance(team, id, SHORT_TTL_MILLIS, LONG_MILLIS))));
        for (Team team : all) {
            apply(Fixtures.override(OverrideScope.of(team.service()), DeclaredInstanceStatus.DOWN));
        }
    }

    /** Returns all that the other teams have stored, in a form that can be compared. */
    List<?> stateOfOthers() {
        StateImage image = view().image();
        return Stream.<Collection<?>>of(
                        others.stream()
                                .map(team -> view().instancesOf(team.service()))
                                .toList(),
                        image.leases().values(),
                        image.overrides().values(),
                        image.weightOverrides().values(),
                        image.preserved().entrySet(),
                        image.locks().sessions().values(),
                        image.locks().claims().values(),
                        image.keys().entries().values())
                .flatMap(Collection::stream)
                .filter(entry -> Team.FOREIGN.matcher(entry.toString()).find())
                .toList();
    }

    private void clear() {
        StateImage image = view().image();
        image.locks()
                .sessions()
                .forEach((id, session) ->
                        apply(new CloseSession(session.spec().name().namespace(), id)));
        image.overrides().keySet().forEach(scope -> apply(new ClearOverride(scope)));
        image.services().keySet().stream()
                .flatMap(service -> view().instancesOf(service).stream())
                .forEach(instance ->
                        apply(new DeregisterInstance(instance.instance().key(), UpdateInstance.ANY)));
    }

    private void add(Team team) {
        String label = team.expand("$label");
        QualifiedName name =
                new QualifiedName(team.service().namespace(), team.service().service());
        team.set("lease", view().image().scalars().nextLeaseId());
        apply(Fixtures.register(instance(team, "$id", LONG_MILLIS, LONG_MILLIS)));
        long session = view().image().scalars().nextLeaseId();
        team.set("session", session);
        apply(new OpenSession(new SessionSpec(name, LONG_MILLIS, false, 0, "")));
        apply(new AcquireLock(name, session, label, false));
        apply(new KeyTransaction(
                name.namespace(),
                List.of(new KeyOperation(KeyOperation.Type.PUT, name.name(), LockAndKeySamples.bytes(label), 0, 0))));
        OverrideScope absent = OverrideScope.of(new InstanceKey(team.service(), "absent-" + label));
        apply(Fixtures.override(absent, DeclaredInstanceStatus.DOWN));
        apply(new SetWeightOverride(new WeightScope(team.service(), "", ""), 7, label, label, 0));
    }

    private void expire(Stream<InstanceSpec> instances) {
        instances.forEach(spec -> apply(Fixtures.register(spec)));
        node.log.change(registry -> {
            registry.stampWallTime(node.clock.wallMillis() - registry.timeMillis() - SHORT_TTL_MILLIS);
            registry.advance(SHORT_TTL_MILLIS);
            registry.expireAll();
        });
    }

    private static InstanceSpec instance(Team team, String id, long ttlMillis, long removeAfterMillis) {
        return InstanceSpec.builder(new InstanceKey(team.service(), team.expand(id)))
                .endpoints(List.of(new Endpoint("", team.expand("http://$label.example:1"))))
                .tags(List.of("shared", team.expand("$label")))
                .zone(team.expand("$label"))
                .checks(List.of(Fixtures.check("up", CheckStatus.PASSING)))
                .ttlMillis(ttlMillis)
                .removeAfterMillis(removeAfterMillis)
                .build();
    }

    private void apply(Command command) {
        CommandResult result = node.log
                .submit(WritePriority.LEAVE, AuthFixtures.byOperator(command), Duration.ZERO)
                .join();
        assertThat(result.outcome()).as("%s", command).isNotInstanceOf(CommandOutcome.Rejected.class);
    }

    private CatalogView view() {
        return node.log.views().current();
    }
}
