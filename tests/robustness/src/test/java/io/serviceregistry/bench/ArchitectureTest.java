package io.serviceregistry.bench;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks the package dependencies and class names of registry-bench. */
@AnalyzeClasses(packages = "io.serviceregistry.bench", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule doesNotDependOnNodeClasses = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.serviceregistry.node..")
            .because("nodes are measured as separate processes, as an operator runs them");

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("io.serviceregistry.bench.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule subpackagesAreFreeOfCycles =
            slices().matching("io.serviceregistry.bench.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule benchmarksAndRobustnessTestsAreIndependent = slices().matching(
                    "io.serviceregistry.bench.(benchmark|robustness)..")
            .should()
            .notDependOnEachOther();

    @ArchTest
    static final ArchRule sharedPackagesUseNeither = noClasses()
            .that()
            .resideInAnyPackage("..bench.cluster..", "..bench.load..", "..bench.report..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("..bench.benchmark..", "..bench.robustness..");

    @ArchTest
    static final ArchRule classNamesHaveNoVagueSuffix = noClasses()
            .should()
            .haveNameMatching(".*(Manager|Utils?|Helper|Impl)")
            .because("a class name should describe the class");
}
