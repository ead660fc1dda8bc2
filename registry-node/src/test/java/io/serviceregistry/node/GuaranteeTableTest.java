package io.serviceregistry.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the table that names the tests of each guarantee. */
class GuaranteeTableTest {
    private static final Path CHECKOUT = Path.of("..");
    private static final Pattern TEST_CLASS = Pattern.compile("`(\\w+(?:Test|Simulation))`");
    private static final Pattern OPTIONAL_CLASS =
            Pattern.compile("(?m)^@(LongForm|Tag\\(\"(long-form|planted-faults))");

    @Test
    void everyGuaranteeHasATestInARequiredLane() throws IOException {
        Map<String, Boolean> required = findTests();
        List<String> rows = Files.readAllLines(CHECKOUT.resolve("docs/internals/guarantee-mechanisms.md")).stream()
                .filter(line -> line.startsWith("| "))
                .skip(2)
                .toList();

        assertThat(rows).hasSizeGreaterThan(30).allSatisfy(row -> {
            List<String> tests = TEST_CLASS
                    .matcher(row)
                    .results()
                    .map(match -> match.group(1))
                    .toList();
            assertThat(tests).allMatch(required::containsKey, "exists").anyMatch(required::get);
        });
    }

    /** Returns the names of all test classes, and whether a required lane runs each. */
    private static Map<String, Boolean> findTests() throws IOException {
        Map<String, Boolean> required = new HashMap<>();
        try (Stream<Path> modules =
                Files.find(CHECKOUT, 2, (module, attributes) -> Files.isDirectory(module.resolve("src/test/java")))) {
            for (Path module : modules.toList()) {
                try (Stream<Path> files = Files.walk(module.resolve("src/test/java"))) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        required.merge(
                                file.getFileName().toString().replace(".java", ""),
                                !OPTIONAL_CLASS.matcher(Files.readString(file)).find(),
                                Boolean::logicalOr);
                    }
                }
            }
        }
        return required;
    }
}
