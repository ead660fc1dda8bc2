package io.serviceregistry.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.JavaSignatures;
import io.serviceregistry.node.testkit.ReleasedNames;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;

/** Verifies that applications written against a released client library still compile and run with the current one. */
class ReleasedApiTest {
    private static final String FILE = "client-api.txt";

    private final SortedSet<String> currentApi = JavaSignatures.of(
            "io.serviceregistry.client", type -> !type.getPackageName().contains(".internal"));

    @Test
    void keepsAllReleasedSignatures() {
        assertThat(currentApi).hasSizeGreaterThan(500);
        ReleasedNames.assertKept(FILE, currentApi);
    }

    @Test
    void addsNoAbstractMethodsToReleasedTypes() {
        SortedSet<String> released = ReleasedNames.of(FILE);
        assertThat(currentApi)
                .filteredOn(line -> line.startsWith(JavaSignatures.TO_IMPLEMENT)
                        && released.contains("type " + line.replaceAll("implement |\\.[^.(]*\\(.*", "")))
                .isSubsetOf(released);
    }
}
