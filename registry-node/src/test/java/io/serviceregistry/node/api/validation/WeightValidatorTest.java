package io.serviceregistry.node.api.validation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.SelectorSyntax;
import io.serviceregistry.internal.WarmupSyntax;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WeightValidatorTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            version == "2" , !canary      | !canary,version=2
            zone notin(b, a), v in (1)    | v=1,zone notin (a,b)
            metadata.zone!="",metadata.=a | metadata.=a,metadata.zone!=""
            note="a, \\"b\\" \\\\"        | note="a, \\"b\\" \\\\"
            """)
    void aSelectorBecomesCanonicalAndKeepsItsMeaning(String given, String canonical) {
        assertThat(scope("", given).selector()).isEqualTo(canonical);
        assertThat(SelectorSyntax.parse(canonical)).hasSameElementsAs(SelectorSyntax.parse(given));
    }

    @Test
    void rejectsInvalidScopes() {
        assertThatThrownBy(() -> scope("p1", "canary")).isInstanceOf(FieldValidationException.class);
        assertThatThrownBy(() -> scope("", "a=")).isInstanceOf(FieldValidationException.class);
        assertThatThrownBy(() -> scope("", "a".repeat(256))).isInstanceOf(FieldValidationException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "60s", "-1", "3600001", "99999999999999999999"})
    void rejectsAnInvalidWarmup(String millis) {
        assertThatThrownBy(() -> WeightValidator.warmup("metadata", Map.of(WarmupSyntax.KEY, millis)))
                .hasMessageContaining(WarmupSyntax.KEY);
    }

    private static WeightScope scope(String id, String selector) {
        return WeightValidator.scope(new WeightScope(new ServiceKey("", "payments"), id, selector));
    }
}
