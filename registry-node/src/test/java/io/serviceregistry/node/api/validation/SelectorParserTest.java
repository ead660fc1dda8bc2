package io.serviceregistry.node.api.validation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.SelectorSyntax;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.view.InstanceSelector;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests selectors against an instance in zone a that has the tags canary and blue, and some metadata. */
class SelectorParserTest {
    private static final InstanceSpec INSTANCE = instance();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            ''                             | true
            canary                         | true
            !canary                        | false
            green                          | false
            !green                         | true
            ! green                        | true
            version=2                      | true
            version == 2                   | true
            version=3                      | false
            version!=3                     | true
            version != 2                   | false
            version in (1,2)               | true
            version in ( 1 , 3 )           | false
            version notin (1,3)            | true
            version notin (2)              | false
            missing=1                      | false
            missing!=1                     | true
            missing notin (1)              | true
            zone=a                         | true
            zone in (b,c)                  | false
            zone!=b                        | true
            metadata.zone=z                | true
            metadata.zone=a                | false
            metadata.version=2             | true
            note="a, (b) = \\"c\\" \\\\ d" | true
            note="a"                       | false
            canary,blue,version=2          | true
            canary , blue , version=3      | false
            in=out                         | true
            notin in (x, in)               | false
            """)
    void selects(String text, boolean matches) {
        assertThat(SelectorParser.parse("selector", text).matches(INSTANCE)).isEqualTo(matches);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            ,                | 1 | a name
            canary,          | 8 | a name
            !                | 2 | the name of a tag
            !a=b             | 3 | a comma or the end
            a=               | 3 | a value
            =b               | 1 | a name
            a b              | 3 | =, ==, !=, in, notin
            a in b           | 6 | (
            a in ()          | 7 | a value
            a in (b          | 8 | a comma or )
            a in (b,)        | 9 | a value
            a="b             | 5 | a closing "
            a="b\\c"         | 6 | \\" or \\\\
            a=b c            | 5 | a comma or the end
            a=b)             | 4 | a comma or the end
            grün             | 3 | a comma or the end
            """)
    void reportsThePositionOfASyntaxError(String text, int at, String expected) {
        assertThatThrownBy(() -> SelectorParser.parse("selector", text))
                .isInstanceOfSatisfying(FieldValidationException.class, error -> {
                    assertThat(error.field()).isEqualTo("selector");
                    assertThat(error.rule()).contains("at character " + at + ": " + expected);
                });
    }

    @Test
    void hasLimits() {
        assertThat(SelectorParser.parse("selector", terms(SelectorSyntax.MAX_TERMS))
                        .terms())
                .hasSize(SelectorSyntax.MAX_TERMS);
        assertThatThrownBy(() -> SelectorParser.parse("selector", terms(SelectorSyntax.MAX_TERMS + 1)))
                .isInstanceOf(FieldValidationException.class);
        assertThat(SelectorParser.parse("selector", "a in (" + terms(SelectorSyntax.MAX_VALUES) + ")")
                        .terms())
                .hasSize(1);
        assertThatThrownBy(
                        () -> SelectorParser.parse("selector", "a in (" + terms(SelectorSyntax.MAX_VALUES + 1) + ")"))
                .isInstanceOf(FieldValidationException.class);
        assertThatThrownBy(() -> SelectorParser.parse("selector", "a=" + "x".repeat(SelectorSyntax.MAX_BYTES)))
                .isInstanceOf(FieldValidationException.class);
        assertThat(SelectorParser.parse("selector", " ")).isEqualTo(InstanceSelector.ALL);
    }

    private static String terms(int count) {
        StringBuilder terms = new StringBuilder("t0");
        for (int i = 1; i < count; i++) {
            terms.append(",t").append(i);
        }
        return terms.toString();
    }

    private static InstanceSpec instance() {
        SortedMap<String, String> metadata = new TreeMap<>();
        metadata.put("version", "2");
        metadata.put("zone", "z");
        metadata.put("in", "out");
        metadata.put("note", "a, (b) = \"c\" \\ d");
        return InstanceSpec.builder(Fixtures.key("payments/i-1"))
                .metadata(metadata)
                .tags(List.of("canary", "blue"))
                .zone("a")
                .ttlMillis(Fixtures.TTL_MILLIS)
                .removeAfterMillis(Fixtures.REMOVE_AFTER_MILLIS)
                .build();
    }
}
