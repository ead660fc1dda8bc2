package io.serviceregistry.node.core.quota.state;

import static io.serviceregistry.node.testkit.Fixtures.override;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.codec.StateImageCodec;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.SystemCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.TreePMap;
import org.slf4j.LoggerFactory;

/** Compares the estimated size of each kind of data with the heap that it takes in a state that was read from a snapshot. */
@LongForm
class HeapEstimateIntegrationTest {
    private static final long BYTES = 6 << 20;
    private static final CallerIdentity OPERATOR =
            new CallerIdentity(List.of(CallerIdentity.OPERATOR_PREFIX + "test"), "", "", "");

    static Stream<Arguments> kinds() {
        return Stream.of(
                kind("ordinary instances", i -> register(ordinary(i).build())),
                kind("instances with tags and metadata", i -> register(tagged(i))),
                kind(
                        "minimal instances",
                        i -> register(
                                InstanceSpec.builder(Fixtures.key("a/" + i)).build())),
                kind(
                        "a namespace and zone for each",
                        i -> register(InstanceSpec.builder(InstanceKey.of("n" + i, "a", "1"))
                                .zone("z" + i)
                                .ttlMillis(1_000)
                                .build())),
                kind(
                        "short tags",
                        i -> register(ordinary(i)
                                .tags(IntStream.range(0, 64)
                                        .mapToObj(tag -> i + "-" + tag)
                                        .toList())
                                .build())),
                kind(
                        "wide characters",
                        i -> register(ordinary(i)
                                .metadata(Fixtures.metadata("k", i + "\u20ac" + "x".repeat(4_000)))
                                .build())),
                kind(
                        "check outputs",
                        i -> register(ordinary(i)
                                .checks(List.of(new HealthCheck("c", CheckStatus.PASSING, i + "x".repeat(500))))
                                .build())),
                kind("status overrides", i -> override("s" + i + "/1", DeclaredInstanceStatus.DOWN)),
                kind(
                        "selectors",
                        i -> new SetWeightOverride(
                                new WeightScope(
                                        Fixtures.service("s" + i),
                                        "",
                                        "a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,q,r,s,t,u,v,w,x,y,z"),
                                5,
                                "",
                                "",
                                0)),
                kind(
                        "sessions and locks",
                        i -> i % 11 == 0
                                ? new OpenSession(SessionSpec.of(new QualifiedName("default", "s" + i), 0))
                                : new AcquireLock(new QualifiedName("default", "l" + i), i / 11 + 1, "v", false)),
                kind(
                        "keys",
                        i -> new KeyTransaction(
                                "default", List.of(KeyOperation.of(KeyOperation.Type.PUT, "k" + i, 0)))),
                kind(
                        "grants",
                        i -> new SetGrant(
                                "jwt:" + i,
                                IntStream.range(0, 64)
                                        .mapToObj(rule -> AuthFixtures.rule(AccessVerb.DISCOVER, "s" + rule))
                                        .toList(),
                                null,
                                null,
                                "")));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void theEstimateIsCloseToTheHeap(IntFunction<Command> commands, TestInfo test, @TempDir Path directory)
            throws IOException {
        Path snapshot = Files.write(directory.resolve("snapshot"), snapshot(commands));
        long measured = HeapMeter.measure(snapshot);
        long estimated = HeapMeter.load(snapshot).image().quotas().bytes();

        LoggerFactory.getLogger(getClass())
                .info("{}: {} bytes, estimated {}", test.getDisplayName(), measured, estimated);
        assertThat((double) measured / estimated).isBetween(0.5, 1.2);
    }

    /** An instance as docs/operations/sizing.md assumes it. */
    static InstanceSpec.Builder ordinary(int i) {
        SortedMap<String, String> metadata = new TreeMap<>(Map.of("version", "1.2.3", "team", "payments"));
        return InstanceSpec.builder(Fixtures.key("service-" + i / 100 + "/instance-" + i % 100))
                .endpoints(List.of(new Endpoint("http", "http://10.0." + i / 250 % 250 + '.' + i % 250 + ":8080")))
                .zone("eu-west-1a")
                .metadata(metadata)
                .ttlMillis(15_000);
    }

    /** The larger instance of docs/operations/sizing.md, in services of 15. */
    static InstanceSpec tagged(int i) {
        String service = "svc-" + i / 15;
        return InstanceSpec.builder(Fixtures.key("%s/%s-%012x".formatted(service, service, i)))
                .endpoints(List.of(new Endpoint("", "http://10.0." + i / 250 % 250 + '.' + i % 250 + ":8080")))
                .zone("eu-a")
                .tags(List.of("prod", "traefik.enable=true", "urlprefix-/" + service))
                .metadata(new TreeMap<>(Map.of(
                        "version",
                        "1",
                        "team",
                        "team-" + i / 15 % 10,
                        "git_commit",
                        "%040x".formatted(i / 15),
                        "management_port",
                        "9090",
                        "metrics_path",
                        "/actuator/prometheus",
                        "started",
                        Long.toString(1_700_000_000L + i))))
                .ttlMillis(15_000)
                .build();
    }

    private static Arguments kind(String name, IntFunction<Command> commands) {
        return Arguments.of(Named.of(name, commands));
    }

    /** Returns a snapshot without the change history, which has limits of its own. */
    private static byte[] snapshot(IntFunction<Command> commands) throws IOException {
        RegistryState state = new RegistryState(StateImage.empty());
        state.beginEntry(new LogEntryHeader(1, 1, 1, 0));
        state.apply(LoggedCommand.internal(new RaiseFeatureLevel(1, FeatureLevel.NEWEST)));
        for (int i = 0; state.image().quotas().bytes() < BYTES; i++) {
            LoggedCommand command = new LoggedCommand(null, LoggedCommand.NO_LIMIT, commands.apply(i), OPERATOR);
            assertThat(state.apply(command).result().outcome()).isNotInstanceOf(CommandOutcome.Rejected.class);
        }
        StateImage full = state.image();
        StateImage image = new StateImage(
                full.scalars(),
                full.services(),
                full.instances(),
                full.hosts(),
                full.leases(),
                full.replacedLeases(),
                full.overrides(),
                full.weightOverrides(),
                full.expiries(),
                full.preserved(),
                full.clients(),
                full.comparison(),
                full.access(),
                TreePMap.empty(),
                full.locks(),
                full.keys(),
                full.federation(),
                full.quotas(),
                0);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        StateImageCodec.write(new RegistryState(image).image(), "test", bytes);
        return bytes.toByteArray();
    }

    /** Runs in a JVM of its own, because earlier tests still release memory in the shared one. */
    static final class HeapMeter {
        private HeapMeter() {}

        static long measure(Path snapshot) {
            String output = SystemCommand.run(List.of(
                    System.getProperty("java.home") + "/bin/java",
                    "-XX:+UseSerialGC",
                    // Otherwise the used heap includes dead objects and allocation buffers.
                    "-XX:MarkSweepAlwaysCompactCount=1",
                    "-XX:-UseTLAB",
                    "-cp",
                    System.getProperty("java.class.path"),
                    HeapMeter.class.getName(),
                    snapshot.toString()));
            return Long.parseLong(output.substring(output.lastIndexOf('\n') + 1));
        }

        public static void main(String[] arguments) throws IOException {
            AtomicReference<RegistryState> state = new AtomicReference<>(load(Path.of(arguments[0])));
            long withState = liveBytes();
            state.set(null);
            System.out.println(withState - liveBytes());
        }

        static RegistryState load(Path snapshot) throws IOException {
            return new RegistryState(
                    StateImageCodec.read(new ByteArrayInputStream(Files.readAllBytes(snapshot)), "test"));
        }

        private static long liveBytes() {
            System.gc();
            return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        }
    }
}
