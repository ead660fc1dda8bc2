package io.serviceregistry.node.http.small;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.QueryParams;
import io.serviceregistry.node.service.InvalidFieldException;
import io.serviceregistry.node.testkit.Fuzz;
import io.serviceregistry.node.testkit.Fuzz.NoRefusal;
import org.junit.jupiter.api.Test;

/** Fuzzes path and query parameters of the simple HTTP API, which must be parsed or rejected with an error that names them. */
class ParametersFuzzTest {
    @Test
    void queries() {
        Fuzz.text(
                getClass(),
                "tag=blue&meta.v=%22a%5C,b&limit=100000&consistency=local",
                InvalidFieldException.class,
                query -> DiscoverParameters.read("orders", QueryParams.fromQueryString(query)));
    }

    @Test
    void anIdNamesItsOwnInstanceOrNone() {
        Fuzz.text(
                getClass(),
                "orders:10.0.0.7:8080",
                NoRefusal.class,
                id -> InstanceIds.read(id)
                        .ifPresent(key -> assertThat(InstanceIds.of(key)).isEqualTo(id)));
    }
}
