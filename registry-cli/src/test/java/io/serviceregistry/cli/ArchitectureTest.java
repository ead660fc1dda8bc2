package io.serviceregistry.cli;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.grpc.MethodDescriptor;
import io.serviceregistry.cli.apply.InstanceImporter;
import io.serviceregistry.cli.output.Terminal;
import java.time.Instant;

/** Enforces the dependency and naming rules of registryctl. */
@AnalyzeClasses(packages = "io.serviceregistry.cli", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule onlyTheClientCallsNodes = noClasses()
            .that()
            .doNotBelongToAnyOf(StubGrpcServer.class) // used only to create the class archive
            .and()
            .doNotBelongToAnyOf(LibraryPreloader.class) // only initializes classes
            .and()
            .doNotBelongToAnyOf(InstanceImporter.class) // converts the client's InstanceSpec
            .and()
            .resideOutsideOfPackage("io.serviceregistry.cli.apply.backup")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                            "io.grpc..", "io.serviceregistry.proto..", "io.serviceregistry.client.internal..")
                    .and(not(resideInAnyPackage(
                            "io.serviceregistry.proto.v1",
                            "io.serviceregistry.client.internal.admin",
                            "io.serviceregistry.client.internal.backup")))
                    .and(not(equivalentTo(MethodDescriptor.class))))
            .because(
                    "commands use the client's public API, or send the messages of the public schema through AdminCalls");

    @ArchTest
    static final ArchRule theBackupReaderMakesNoCalls = noClasses()
            .that()
            .resideInAPackage("io.serviceregistry.cli.apply.backup")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.grpc..", "io.serviceregistry.proto.peer..")
            .because("it reads files offline, and calls no node");

    @ArchTest
    static final ArchRule nothingDependsOnTheNode =
            noClasses().should().dependOnClassesThat().resideInAnyPackage("io.serviceregistry.node..");

    @ArchTest
    static final ArchRule applyAndTheAgentAreIndependent =
            slices().matching("io.serviceregistry.cli.(apply|agent)..").should().notDependOnEachOther();

    @ArchTest
    static final ArchRule onlyTheTerminalPrints = noClasses()
            .that()
            .doNotBelongToAnyOf(Terminal.class)
            .should()
            .accessField(System.class, "out")
            .orShould()
            .accessField(System.class, "err");

    @ArchTest
    static final ArchRule onlyTimeReadsTheClock = noClasses()
            .that()
            .resideOutsideOfPackage("io.serviceregistry.cli.time")
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Instant.class, "now");

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("io.serviceregistry.cli.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule commandPackagesAreFreeOfCycles =
            slices().matching("io.serviceregistry.cli.command.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule noVagueClassNameSuffixes = noClasses()
            .should()
            .haveNameMatching(".*(Manager|Utils?|Helper|Impl)")
            .because("a class is named after what it is");
}
