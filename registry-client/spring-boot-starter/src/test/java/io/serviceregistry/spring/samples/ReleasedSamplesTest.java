package io.serviceregistry.spring.samples;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ReleasedNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Verifies that the cluster tests of this package contain every Java sample of the manual, and of the manuals of the releases. */
class ReleasedSamplesTest {
    private static final String RECORD = "samples.txt";
    private static final Path TESTS = Path.of("src/test/java/io/serviceregistry/spring/samples");
    private static final Pattern SAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    /** What a test writes instead of a part of a sample that depends on the machine. */
    private static final Map<String, String> REPLACEMENTS = Map.of(
            "\"127.0.0.1:7401\", \"127.0.0.1:7402\", \"127.0.0.1:7403\"", "address",
            "Path.of(\"/var/cache/order\")", "cache",
            "class OrderTest", "class SpringSamplesClusterTest");

    @Test
    void everySampleIsPartOfATest() throws IOException {
        String tests = withoutWhitespace(Files.readString(TESTS.resolve("ClientSamplesClusterTest.java"))
                + Files.readString(TESTS.resolve("SpringSamplesClusterTest.java")));
        SortedSet<String> manual = samplesOfTheManual();
        SortedSet<String> tested = Stream.concat(manual.stream(), ReleasedNames.of(RECORD).stream())
                .filter(sample -> tests.contains(withoutWhitespace(asInATest(sample))))
                .collect(toCollection(TreeSet::new));

        assertThat(manual)
                .as("samples of the manual, which need a copy in %s", TESTS)
                .isNotEmpty()
                .isSubsetOf(tested);
        ReleasedNames.assertKept(RECORD, tested);
    }

    /** Returns each sample as one line. */
    private static SortedSet<String> samplesOfTheManual() throws IOException {
        Path root = Path.of("").toAbsolutePath();
        while (!Files.exists(root.resolve("CONTRIBUTING.md"))) {
            root = root.getParent();
        }
        SortedSet<String> samples = new TreeSet<>();
        try (Stream<Path> docs = Files.walk(root.resolve("docs"))) {
            Stream<Path> files = Stream.concat(Stream.of(root.resolve("README.md")), docs);
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                SAMPLE.matcher(Files.readString(page))
                        .results()
                        .forEach(sample -> samples.add(sample.group(1).strip().replaceAll("\\s+", " ")));
            }
        }
        return samples;
    }

    private static String asInATest(String sample) {
        String code = sample;
        for (Map.Entry<String, String> replacement : REPLACEMENTS.entrySet()) {
            code = code.replace(replacement.getKey(), replacement.getValue());
        }
        return code;
    }

    private static String withoutWhitespace(String code) {
        return code.replaceAll("\\s", "");
    }
}
