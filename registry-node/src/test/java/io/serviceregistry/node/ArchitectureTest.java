package io.serviceregistry.node;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.conditions.ArchConditions.callMethod;
import static com.tngtech.archunit.lang.conditions.ArchConditions.never;
import static com.tngtech.archunit.lang.conditions.ArchPredicates.are;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.serviceregistry.internal.AccessSyntax;
import io.serviceregistry.internal.SelectorSyntax;
import io.serviceregistry.internal.WarmupSyntax;
import io.serviceregistry.internal.sync.KubeImportMarks;
import io.serviceregistry.internal.sync.Reconciler;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.KeyValueOperations;
import io.serviceregistry.node.api.operation.LockOperations;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Checks the dependencies between the packages of the node. If a rule blocks a better design, change it and give the reason. */
@AnalyzeClasses(packages = "io.serviceregistry.node", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {

    private static final String NODE = "io.serviceregistry.node.";

    /** Each top-level package, and all others that it may use. Every package may use {@code time} and {@code error}, and {@code boot} may use all. */
    private static final String ALLOWED_DEPENDENCIES = """
        core:
        time:
        error:
        fault:
        jvm:
        codec:       core
        storage:     fault
        config:      core storage
        identity:    config
        net:         config fault
        metrics:     api config consumer
        consumer:    core
        auth:        core config consumer fault net
        backup:      core codec config
        replication: core config
        feed:        core
        lease:       core feed replication
        traffic:     core replication
        consistency: core config replication
        watch:       core feed
        mirror:      core feed
        engine:      core feed replication lease consistency watch traffic
        raft:        core codec config fault identity net replication storage
        api:         core feed auth config consistency consumer mapper mirror net engine replication watch traffic
        health:      core feed api config consistency net engine replication
        membership:  core api config identity replication
        mapper:      consumer
        peer:        core api codec config consumer fault health identity mapper membership net replication
        replica:     core api codec config consumer fault identity membership net peer replication
        datadir:     core codec config fault identity membership raft replication storage
        protocol:    core feed api auth codec config consumer mapper metrics mirror net replication watch traffic
        federation:  core api config mapper mirror net storage
        migration:   core feed api config net.listener protocol replication
        """;

    /** Each package of the core, and all others that it may use. The kernel uses no domain, and only {@code state} assembles them. */
    private static final String CORE_DEPENDENCIES = """
        common:
        permission: common
        command:    common permission
        kernel:     common permission command
        quota:      common permission command kernel
        access:     common permission command kernel quota
        lease:      common permission command kernel
        catalog:    common permission command kernel quota lease
        cluster:    common permission command kernel lease
        lock:       common permission command kernel quota lease
        kv:         common permission command kernel quota lock
        federation: common permission command kernel
        change:     common catalog
        state:      common permission command kernel quota access lease catalog cluster lock kv federation change
        view:       common permission command kernel quota access lease catalog cluster lock kv federation state
        """;

    @ArchTest
    static void packagesUseOnlyTheirAllowedDependencies(JavaClasses node) {
        String listed = checkDependencies(node, ALLOWED_DEPENDENCIES.replace("\n", " time error\n"));
        classes().should().resideInAnyPackage(packages(listed + " boot")).check(node);
    }

    @ArchTest
    static void corePackagesUseOnlyTheirAllowedDependencies(JavaClasses node) {
        String[] listed = packages(checkDependencies(node, CORE_DEPENDENCIES.replaceAll("\\w+", "core.$0")));
        classes()
                .that()
                .resideInAPackage(NODE + "core.*..")
                .should()
                .resideInAnyPackage(listed)
                .check(node);
    }

    @ArchTest
    static final ArchRule onlyTheCoreUsesMutableState = classes()
            .that()
            .resideInAPackage(NODE + "core..")
            .and(nameMatching(".*(Domain|Table|Handlers?|ApplyContext|FingerprintedMap)"))
            .should()
            .onlyHaveDependentClassesThat()
            .resideInAnyPackage(NODE + "core..state..", NODE + "core.kernel..")
            .because("only apply changes the state; all other code reads an immutable image");

    @ArchTest
    static final ArchRule protocolsAreIndependent = slices().matching(NODE + "protocol.(*)..")
            .should()
            .notDependOnEachOther()
            .ignoreDependency(
                    resideInAnyPackage(packages("protocol")),
                    resideInAnyPackage(packages("protocol.common protocol.http")))
            .because("a protocol must be possible to disable, change and remove without affecting the others");

    @ArchTest
    static void packagesAreFreeOfCycles(JavaClasses node) {
        for (String slice : "(*).. core.(**) codec.(**) protocol.(*).. migration.(*).. raft.(**) api.(**) net.(**)"
                .split(" ", -1)) {
            slices().matching(NODE + slice).should().beFreeOfCycles().check(node);
        }
    }

    @ArchTest
    static void theReconcilerDependsOnlyOnTheJdk(JavaClasses unused) {
        String reconciler = Reconciler.class.getPackageName();
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(reconciler, "java..", "org.jspecify.annotations..")
                .andShould(never(callMethod(System.class, "nanoTime")))
                .andShould(never(callMethod(System.class, "currentTimeMillis")))
                .because("a bridge may run outside a node, and a property test drives it with a manual clock")
                .check(new ClassFileImporter().importPackages(reconciler));
    }

    @ArchTest
    static final ArchRule coreDependsOnNothingButTheLanguage = classes()
            .that()
            .resideInAPackage(NODE + "core..")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            NODE + "core..",
                            "java.lang..",
                            "java.util",
                            "java.util.function",
                            "java.util.stream",
                            "org.jspecify.annotations..",
                            "org.pcollections..")
                    .or(equivalentTo(AccessSyntax.class))
                    .or(belongToAnyOf(SelectorSyntax.class, WarmupSyntax.class, KubeImportMarks.class)))
            .because("every node must compute the same state from the same log, on any machine");

    @ArchTest
    static final ArchRule coreReadsNoAmbientInput = noClasses()
            .that()
            .resideInAPackage(NODE + "core..")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(HashMap.class, HashSet.class, Random.class, UUID.class)
            .orShould()
            .callMethod(Set.class, "copyOf", Collection.class)
            .orShould()
            .callMethod(Map.class, "copyOf", Map.class)
            .orShould()
            .callMethod(System.class, "identityHashCode", Object.class)
            .orShould()
            .callMethod(System.class, "getenv", String.class)
            .orShould()
            .callMethod(System.class, "getProperty", String.class)
            .because("hash order depends on insertion history, and Set.copyOf and Map.copyOf order by the JVM run");

    @ArchTest
    static final ArchRule coreUsesNoThreads = noClasses()
            .that()
            .resideInAPackage(NODE + "core..")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Thread.class, ThreadLocal.class)
            .because("the core must not depend on the thread that applies the log");

    @ArchTest
    static final ArchRule onlyTimeReadsTheClock = noClasses()
            .that()
            .resideOutsideOfPackage(NODE + "time..")
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Clock.class)
            .because("a class that needs the time receives a clock, so that a test can advance it");

    @ArchTest
    static final ArchRule randomnessComesFromASeed = noClasses()
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(ThreadLocalRandom.class)
            .orShould()
            .callMethod(Math.class, "random")
            .because("a run must be repeatable from its seed: pass a generator in the constructor");

    @ArchTest
    static final ArchRule ratisStaysInRaft = onlyIn("raft", "org.apache.ratis..")
            .because("the gRPC and Protobuf classes shaded into Ratis must not mix with the regular ones");

    @ArchTest
    static final ArchRule reflectionStaysInRatisInternals = onlyIn("raft.reflect", "java.lang.reflect..")
            .because("every private member of Ratis must be resolved at startup");

    @ArchTest
    static final ArchRule grpcStaysInTransports = onlyIn(
                    "protocol.grpc peer replica federation boot net.listener", "io.grpc..")
            .because("an API operation must be usable from every protocol");

    @ArchTest
    static final ArchRule nettyStaysInTransports =
            onlyIn("net.listener net.http net.tls peer federation protocol", "io.netty..");

    @ArchTest
    static final ArchRule armeriaStaysInHttp = onlyIn("boot net.http protocol", "com.linecorp.armeria..");

    @ArchTest
    static final ArchRule protobufStaysOutOfTheStateAndTheEngine = onlyIn(
                    "codec mapper api.cluster api.message api.operation boot peer replica federation net.listener protocol",
                    "com.google.protobuf..",
                    "com.google.rpc..",
                    "io.serviceregistry.proto..")
            .because(
                    "only the node's status and the operations that only gRPC calls use the public messages as they are");

    @ArchTest
    static final ArchRule sharedOperationsUseNoMessages = noClasses()
            .that(belongToAnyOf(
                    RegistrationOperations.class,
                    DiscoveryOperations.class,
                    WatchOperations.class,
                    LockOperations.class,
                    KeyValueOperations.class))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("com.google.protobuf..", "io.serviceregistry.proto..", NODE + "api.message..")
            .because("several protocols call them, and none should have to build the messages of another");

    @ArchTest
    static final ArchRule onlyGrpcCallsOperationsThatTakeARequest = methods()
            .that()
            .arePublic()
            .and()
            .areDeclaredInClassesThat(are(resideInAnyPackage(packages("api.operation"))))
            .should(new ArchCondition<JavaMethod>("be used only by gRPC if they take a message") {
                @Override
                public void check(JavaMethod method, ConditionEvents events) {
                    if (method.getRawParameterTypes().stream()
                            .anyMatch(type -> type.getPackageName().startsWith("io.serviceregistry.proto"))) {
                        method.getAccessesToSelf()
                                .forEach(access -> events.add(new SimpleConditionEvent(
                                        access,
                                        access.getOriginOwner().getPackageName().startsWith(NODE + "protocol.grpc"),
                                        access.getDescription())));
                    }
                }
            })
            .because("an operation that a second protocol needs takes the node's own types");

    @ArchTest
    static final ArchRule onlyCodecAndPeerUseTheLogSchema = onlyIn("codec peer", "io.serviceregistry.proto.log..")
            .because("the disk format changes more slowly than the public API; peers forward encoded commands");

    @ArchTest
    static final ArchRule onlyPeerUsesThePeerSchema = onlyIn("peer replica", "io.serviceregistry.proto.peer..");

    @ArchTest
    static final ArchRule micrometerStaysInMetrics = noClasses()
            .that()
            .resideOutsideOfPackage(NODE + "metrics..")
            .and()
            .doNotHaveFullyQualifiedName(NODE + "protocol.http.ArmeriaFlags") // disables Armeria's own meters
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.micrometer..", "io.prometheus..")
            .because("a counter is a plain number, which costs nothing until it is scraped");

    @ArchTest
    static final ArchRule onlyTheScrapeEndpointUsesMetrics = noClasses()
            .that()
            .resideOutsideOfPackages(packages("metrics boot protocol.prometheus"))
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage(NODE + "metrics..").and(not(belongToAnyOf(CallMetricsRecorder.class))))
            .because("the protocols only report their calls");

    @ArchTest
    static final ArchRule codecUsesOnlyTheLogSchema = noClasses()
            .that()
            .resideInAPackage(NODE + "codec..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.serviceregistry.proto.v1..")
                    .and(not(
                            nameMatching(".*\\.BackupHeader(\\$.*|OrBuilder)?")))); // clients read it from backup files

    @ArchTest
    static final ArchRule everyOperationTakesTheCallerFirst = methods()
            .that()
            .arePublic()
            .and()
            .haveRawReturnType(CompletableFuture.class)
            .and()
            .areDeclaredInClassesThat(are(resideInAnyPackage(packages("api"))))
            .and()
            .areDeclaredInClassesThat()
            .areNotInterfaces()
            .should(new ArchCondition<JavaMethod>("take the caller as their first parameter") {
                @Override
                public void check(JavaMethod method, ConditionEvents events) {
                    boolean first = !method.getRawParameterTypes().isEmpty()
                            && method.getRawParameterTypes().get(0).isEquivalentTo(ApiCaller.class);
                    events.add(new SimpleConditionEvent(method, first, method.getFullName()));
                }
            })
            .because("permissions, auditing and limits are decided in one place, by caller and action");

    @ArchTest
    static final ArchRule everyOperationPassesAdmissionControl = methods()
            .that()
            .arePublic()
            .and()
            .areDeclaredInClassesThat(are(resideInAnyPackage(packages("api"))))
            .should(new ArchCondition<JavaMethod>("call admission control if they have a caller") {
                @Override
                public void check(JavaMethod method, ConditionEvents events) {
                    events.add(new SimpleConditionEvent(
                            method, !hasCaller(method) || reachesAdmissionControl(method), method.getFullName()));
                }
            });

    @ArchTest
    static final ArchRule protocolsOnlyCallApiOperations = noClasses()
            .that()
            .resideInAnyPackage(packages("protocol migration peer net"))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(NODE + "core..state..", NODE + "core.kernel..")
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching(".*\\.(WatchHub|ChangeFeed|ChangeLog|LocalCatalogSource)")
            .because(
                    "a protocol adapter translates and decides nothing, and reads the catalog through CatalogReadSource");

    @ArchTest
    static final ArchRule aNodeStartsNoProcesses = noClasses()
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(ProcessBuilder.class, Process.class)
            .because("the permission to register a health check must not allow running programs on a node");

    @ArchTest
    static final ArchRule classNamesAreSpecific =
            noClasses().should().haveNameMatching(".*(Manager|Utils?|Helper|Impl)");

    /** The compiler inlines constants, so this reads the sources. Only logs and snapshots still have the levels that no node serves. */
    @ArchTest
    static void onlyApplyAndTheCodecsKnowTheOldFeatureLevels(JavaClasses node) throws Exception {
        List<String> old = new ArrayList<>();
        for (Field level : FeatureLevel.class.getFields()) {
            if (level.getInt(null) <= FeatureLevel.OLDEST_SERVED
                    && !level.getName().matches("FIRST|OLDEST_SERVED|NEWEST")) {
                old.add("FeatureLevel." + level.getName());
            }
        }
        for (JavaClass type : node.that(not(resideInAnyPackage(packages("core codec"))))) {
            if (type.isTopLevelClass()) {
                Path source = Path.of("src/main/java", type.getName().replace('.', '/') + ".java");
                assertThat(old).as("old levels in %s", source).noneMatch(Files.readString(source)::contains);
            }
        }
    }

    /** Checks each line of a table of dependencies, and returns the names in its first column. */
    private static String checkDependencies(JavaClasses node, String table) {
        for (String line : table.lines().toList()) {
            String[] allowed = packages(line);
            noClasses()
                    .that()
                    .resideInAPackage(allowed[0])
                    .should()
                    .dependOnClassesThat(resideInAnyPackage(NODE + ".").and(not(resideInAnyPackage(allowed))))
                    .check(node);
        }
        return table.replaceAll(":.*\n", " ");
    }

    /** Returns a rule that allows the given libraries only in the given packages of the node. */
    private static ArchRule onlyIn(String packageNames, String... libraries) {
        return noClasses()
                .that()
                .resideOutsideOfPackages(packages(packageNames))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(libraries);
    }

    private static String[] packages(String names) {
        return Arrays.stream(names.split("[: ]+"))
                .map(name -> NODE + name + "..")
                .toArray(String[]::new);
    }

    private static boolean hasCaller(JavaMethod method) {
        return method.getRawParameterTypes().stream().anyMatch(type -> type.isEquivalentTo(ApiCaller.class));
    }

    /** Follows the caller through every method that it is passed to, and through every implementation of an abstract method. */
    private static boolean reachesAdmissionControl(JavaMethod method) {
        if (method.getModifiers().contains(JavaModifier.ABSTRACT)) {
            List<JavaMethod> implementations = method.getOwner().getAllSubclasses().stream()
                    .flatMap(type -> type.getMethods().stream())
                    .filter(other -> other.getName().equals(method.getName()) && hasCaller(other))
                    .toList();
            return !implementations.isEmpty()
                    && implementations.stream().allMatch(ArchitectureTest::reachesAdmissionControl);
        }
        return method.getOwner().isEquivalentTo(AdmissionControl.class)
                || method.getMethodCallsFromSelf().stream()
                        .flatMap(call -> call.getTarget().resolveMember().stream())
                        .anyMatch(next -> !next.equals(method) && hasCaller(next) && reachesAdmissionControl(next));
    }
}
