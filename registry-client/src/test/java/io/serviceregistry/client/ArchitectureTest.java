package io.serviceregistry.client;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.cycle_detection.CycleDetector;
import com.tngtech.archunit.library.cycle_detection.Edge;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.client.internal.endpoint.EndpointAddress;
import io.serviceregistry.internal.ExponentialDelay;
import io.serviceregistry.internal.SystemErrors;
import io.serviceregistry.internal.TrafficRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Enforces the allowed dependencies of the client library. {@link ReleasedApiTest} checks that its signatures have no internal types. */
@AnalyzeClasses(packages = "io.serviceregistry.client", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {

    private static final String INTERNAL = "io.serviceregistry.client.internal";

    @ArchTest
    static final ArchRule clientUsesOnlyThePublicSchema = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.serviceregistry.proto.log..", "io.serviceregistry.proto.peer..")
            .allowEmptyShould(true)
            .because("the peer protocol and the log format may change with every release");

    @ArchTest
    static final ArchRule clientDoesNotDependOnTheNode = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.serviceregistry.node..", "io.serviceregistry.cli..")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule balancingIsTransportIndependent = classes()
            .that()
            .resideInAPackage("io.serviceregistry.client.balance")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            "io.serviceregistry.client",
                            "io.serviceregistry.client.balance",
                            "java..",
                            "javax.net.ssl",
                            "org.jspecify..")
                    .or(belongToAnyOf(
                            TrafficRule.class, ExponentialDelay.class, SystemErrors.class, EndpointAddress.class)))
            .allowEmptyShould(true)
            .because("instances are chosen for calls of any kind");

    @ArchTest
    static final ArchRule publicTypesExtendNothingInternal = noClasses()
            .that()
            .resideOutsideOfPackage(INTERNAL + "..")
            .and()
            .arePublic()
            .should()
            .beAssignableTo(describe("an internal type", ArchitectureTest::isInternal))
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule onlyInternalAndGrpcPackagesUseGrpc = noClasses()
            .that()
            .resideOutsideOfPackages(INTERNAL + "..", "io.serviceregistry.client.grpc..")
            .and()
            .doNotBelongToAnyOf(RegistryClient.Builder.class) // accepts the interceptors of an application
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.grpc..", "io.netty..", "com.google..")
            .because("applications should not compile against the client's transport");

    @ArchTest
    static final ArchRule onlyMetricsUseMicrometer = noClasses()
            .that()
            .resideOutsideOfPackage("io.serviceregistry.client.metrics")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.micrometer..", "io.serviceregistry.client.metrics")
            .because("an application without Micrometer loads no class of it");

    @ArchTest
    static final ArchRule metricsUseOnlyPublicTypes = classes()
            .that()
            .resideInAPackage("io.serviceregistry.client.metrics")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.serviceregistry.client",
                    "io.serviceregistry.client.metrics",
                    "io.micrometer..",
                    "java..",
                    "org.jspecify..")
            .because("bindings for other metrics libraries must be possible with the public API");

    @ArchTest
    static final ArchRule onlyClientLogCallsSlf4j = noClasses()
            .that()
            .doNotBelongToAnyOf(ClientLog.class)
            .and()
            .doNotHaveSimpleName("DependencyCheck") // runs on the application's thread, before other classes are loaded
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.slf4j..")
            .because("a blocked appender must not stop the client's threads");

    @ArchTest
    static final ArchRule noVagueClassSuffixes = noClasses()
            .should()
            .haveNameMatching(".*(Manager|Utils?|Helper|Impl)")
            .allowEmptyShould(true)
            .because("a class is named after what it is");

    /** The root package is exempt: its released names include both the facades and the values that all other packages use. */
    @ArchTest
    static final ArchRule subpackagesHaveNoCycles =
            slices().matching("io.serviceregistry.client.(**)").should().beFreeOfCycles();

    /** Reads the sources, because class files omit the imports of Javadoc. */
    @Test
    void importsHaveNoCycles() throws IOException {
        Path root = Path.of("src/main/java");
        Pattern importedClass = Pattern.compile("(?m)^import (?:static )?([a-z.]+[A-Z]\\w*)");
        List<Edge<Path>> imports = new ArrayList<>();
        try (Stream<Path> tree = Files.walk(root)) {
            List<Path> files =
                    tree.filter(file -> file.toString().endsWith(".java")).toList();
            for (Path file : files) {
                importedClass
                        .matcher(Files.readString(file))
                        .results()
                        .map(found -> root.resolve(found.group(1).replace('.', '/') + ".java"))
                        .filter(files::contains)
                        .distinct()
                        .forEach(target -> imports.add(Edge.create(file, target)));
            }
            assertThat(CycleDetector.detectCycles(files, imports)).isEmpty();
        }
    }

    private static boolean isInternal(JavaClass type) {
        String name = type.getBaseComponentType().getPackageName();
        return name.startsWith(INTERNAL) || name.startsWith("io.serviceregistry.internal");
    }
}
