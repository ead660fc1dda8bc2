package io.serviceregistry.cli.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.Random;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GlobTest {
    @Test
    void matchesLikeTheGlobsOfTheJdk() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            String pattern =
                    join(random, List.of("a", "b", "/", "a*", "?", "a**", "/**/", "[ab]", "[!a]", "[a-c]", "\\*", "."));
            Path path = Path.of(join(random, List.of("a", "a", "b", "c", "/", "*", ".")));
            PathMatcher jdk = FileSystems.getDefault().getPathMatcher("glob:" + pattern.replace("**/", "{**/,}"));

            assertThat(new Glob(pattern).matches(path.toString()))
                    .as("%s on %s", pattern, path)
                    .isEqualTo(jdk.matches(path));
        }
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void doesNotBacktrack() {
        assertThat(new Glob("*a".repeat(100) + "b").matches("a".repeat(255))).isFalse();
        assertThat(new Glob("**/".repeat(100) + "b").matches("a/".repeat(255))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"[a", "[]", "[z-a]", "a\\"})
    void rejectsAnInvalidPattern(String pattern) {
        assertThatThrownBy(() -> new Glob(pattern)).isInstanceOf(PatternSyntaxException.class);
    }

    private static String join(Random random, List<String> parts) {
        return random.ints(1 + random.nextInt(5), 0, parts.size())
                .mapToObj(parts::get)
                .collect(Collectors.joining());
    }
}
