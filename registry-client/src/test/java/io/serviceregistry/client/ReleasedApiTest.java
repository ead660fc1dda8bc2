package io.serviceregistry.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.JavaSignatures;
import io.serviceregistry.node.testkit.ReleasedNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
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

    /** A record pattern lists every component, so it stops compiling even if the released constructor is kept. */
    @Test
    void keepsTheComponentsOfReleasedRecords() throws ClassNotFoundException {
        SortedSet<String> released = ReleasedNames.of(FILE);
        SoftAssertions softly = new SoftAssertions();
        for (Class<?> type : releasedTypes(Class::isRecord)) {
            String constructor = "new " + type.getName() + '(';
            // The other constructors of a record omit components, so the canonical one is the longest.
            softly.assertThat(released.stream()
                            .filter(line -> line.startsWith(constructor))
                            .max(Comparator.comparingInt(line -> line.split(",", -1).length)))
                    .contains(Arrays.stream(type.getRecordComponents())
                            .map(component -> component.getGenericType().getTypeName())
                            .collect(Collectors.joining(", ", constructor, ")")));
        }
        softly.assertAll();
    }

    /** A switch without a default stops compiling if its sealed type gets another subtype. */
    @Test
    void addsNoSubtypesToReleasedSealedTypes() throws ClassNotFoundException {
        assertThat(releasedTypes(type -> type.isSealed() && !type.isEnum()).stream()
                        .flatMap(type -> Arrays.stream(type.getPermittedSubclasses())
                                .map(subtype -> "type " + subtype.getName() + " is a " + type.getName())))
                .isNotEmpty()
                .isSubsetOf(ReleasedNames.of(FILE));
    }

    private static List<Class<?>> releasedTypes(Predicate<Class<?>> wanted) throws ClassNotFoundException {
        List<Class<?>> types = new ArrayList<>();
        for (String line : ReleasedNames.of(FILE)) {
            if (line.matches("type \\S+")) {
                types.add(Class.forName(line.substring("type ".length())));
            }
        }
        return types.stream().filter(wanted).toList();
    }
}
