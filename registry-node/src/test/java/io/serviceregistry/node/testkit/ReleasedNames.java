package io.serviceregistry.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Checks lists of released names on which external programs depend, stored one per line in {@link Released} files. A name leaves its list
 * only together with an upgrade step in the changelog.
 */
public final class ReleasedNames {
    private static final Pattern INTERNAL_TYPE = Pattern.compile(
            "io\\.serviceregistry\\.(?!client\\.(?!internal)|spring\\.|test\\.|node\\.boot\\.EmbeddedRegistry\\b)");

    private ReleasedNames() {}

    /** Fails if a released name in the file is missing from the current names. */
    public static void assertKept(String file, SortedSet<String> current) {
        if (Released.isWritten()) {
            SortedSet<String> all = new TreeSet<>(current);
            all.addAll(Files.exists(Released.file(file)) ? of(file) : List.of());
            Released.write(file, String.join("\n", all) + '\n');
        }
        assertThat(current)
                .as("names in %s (to remove one, give its upgrade step in CHANGELOG.md)", Released.file(file))
                .containsAll(of(file));
    }

    /** Fails if {@link JavaSignatures} would break a program that was written against a release, or if they expose an internal type. */
    public static void assertKeptApi(String file, SortedSet<String> current) {
        assertThat(current).as("signatures with internal types").noneMatch(INTERNAL_TYPE.asPredicate());
        assertKept(file, current);
        SortedSet<String> released = of(file);
        assertThat(current)
                .as("abstract methods of released types")
                .filteredOn(line -> line.startsWith(JavaSignatures.TO_IMPLEMENT)
                        && released.contains("type " + line.replaceAll("implement |\\.[^.(]*\\(.*", "")))
                .isSubsetOf(released);
    }

    /** Returns the released names in a file. */
    public static SortedSet<String> of(String file) {
        return new TreeSet<>(Released.text(file).lines().toList());
    }

    /** Adds the full path of every key in a JSON value to {@code names}. */
    public static void addKeys(String path, JsonNode value, SortedSet<String> names) {
        if (value.isArray()) {
            value.forEach(each -> addKeys(path + "[]", each, names));
        }
        value.properties().forEach(entry -> {
            names.add(path + '.' + entry.getKey());
            addKeys(path + '.' + entry.getKey(), entry.getValue(), names);
        });
    }
}
