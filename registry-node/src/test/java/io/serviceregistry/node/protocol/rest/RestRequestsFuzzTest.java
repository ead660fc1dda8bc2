package io.serviceregistry.node.protocol.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.MissingNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.QueryParams;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.http.json.JsonRequestParser;
import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.ParserFuzzer.NeverThrown;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.RegisterRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes each part of a REST request, which must be parsed or rejected with an error that names the field. */
class RestRequestsFuzzTest {
    @Test
    void bodies() {
        String good = """
                {"request_id": {"clientId": "c\\u00e4", "sequence": 1.0e1, "issued_at_millis": "18446744073709551615"},
                "if_absent": true, "instance": {"key": {"instance_id": "p1"}, "endpoints": [{"uri": "http://a:1"}],
                "metadata": {"ü": "\\ud83d\\ude00"}, "tags": ["a"], "zone": null, "weight": 1e2, "status": "up",
                "checks": [{"name": "db", "status": 1}], "lease": {"ttl_millis": 6e+00000004}}}""";

        ParserFuzzer.bytes(
                getClass(), good.getBytes(UTF_8), FieldValidationException.class, RestRequestsFuzzTest::read);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1e999999999", "1e99999999999", "1e-2147483649", "0.1e-2147483647"})
    void rejectsNumbersWithHugeExponents(String number) {
        assertThatThrownBy(() -> read(("{\"previous_lease_id\": " + number + '}').getBytes(UTF_8)))
                .isInstanceOf(FieldValidationException.class);
    }

    @Test
    void eventIds() {
        ParserFuzzer.text(
                getClass(),
                "prod-1@1800000000000123:18446744073709551615",
                FieldValidationException.class,
                id -> assertThat(id)
                        .startsWith(
                                ResumePointTracker.parse("last-event-id", id).getClusterId()));
    }

    @Test
    void entityTags() {
        ParserFuzzer.text(
                getClass(),
                "W/\"AAAAAAAAAAAAAAAAAAAA-_.999999999999999999\"",
                NeverThrown.class,
                tag -> assertThat(EntityTag.revision(tag).orElse(1)).isPositive());
    }

    @Test
    void paths() {
        PathTemplate template = new PathTemplate("/v1/{key.service}/instances/{key.instance_id}");

        ParserFuzzer.text(
                getClass(), "/v1/pay%20/instances/a%2Fb+%C3%A4.%FF.", FieldValidationException.class, template::values);
    }

    @Test
    void queries() {
        RestBinding discover =
                RestBinding.of(DiscoverRequest.getDescriptor().getFile().findServiceByName("DiscoveryService")).stream()
                        .filter(binding -> binding.method().getName().equals("Discover"))
                        .findFirst()
                        .orElseThrow();
        RestRequestReader reader = new RestRequestReader(discover);

        ParserFuzzer.text(
                getClass(),
                "filter=all&selector=a%3Db&read.consistency=at_least&read.min_revision=1.0e2",
                FieldValidationException.class,
                query -> reader.read(
                        discover.path().displayName(),
                        QueryParams.fromQueryString(query),
                        MissingNode.getInstance(),
                        DiscoverRequest.newBuilder()));
    }

    private static void read(byte[] body) {
        ProtoJsonReader.read(
                JsonRequestParser.read(
                        AggregatedHttpRequest.of(HttpMethod.POST, "/", MediaType.JSON, body), bytes -> {}),
                RegisterRequest.newBuilder());
    }
}
