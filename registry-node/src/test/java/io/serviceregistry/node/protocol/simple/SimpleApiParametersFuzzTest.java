package io.serviceregistry.node.protocol.simple;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.QueryParams;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.ParserFuzzer.NeverThrown;
import org.junit.jupiter.api.Test;

/** Fuzzes path and query parameters of the simple HTTP API, which must be parsed or rejected with an error that names them. */
class SimpleApiParametersFuzzTest {
    @Test
    void queries() {
        ParserFuzzer.text(
                getClass(),
                "tag=blue&meta.v=%22a%5C,b&limit=100000&consistency=local",
                FieldValidationException.class,
                query -> DiscoverParameters.read("orders", QueryParams.fromQueryString(query)));
    }

    @Test
    void parsedIdsRoundTrip() {
        ParserFuzzer.text(
                getClass(),
                "orders:10.0.0.7:8080",
                NeverThrown.class,
                id -> QualifiedInstanceIds.parse(id)
                        .ifPresent(
                                key -> assertThat(QualifiedInstanceIds.of(key)).isEqualTo(id)));
    }
}
