package io.serviceregistry.cli.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ViewQuery;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FileTemplateTest {
    private static final InstanceSpec P1 = InstanceSpec.of("pay", "p1", "http://10.0.0.1");

    @Test
    void sectionNamesNamespaceServiceAndSelector() {
        FileTemplate template = new FileTemplate(
                "t",
                "{{#service eu.pay}}{{/service eu.pay}}{{^service a/b zone in (x,y)}}none{{/service a/b zone in (x,y)}}",
                "shop");

        assertThat(template.queries())
                .containsExactly(
                        ViewQuery.of("eu.pay").inNamespace("shop"),
                        ViewQuery.of("b").inNamespace("a").withSelector("zone in (x,y)"));
        assertThat(template.render(query -> List.of())).isEqualTo("none");
    }

    @ParameterizedTest
    @CsvSource({
        "http://10.0.0.1, 10.0.0.1:80 true",
        "https://[FD00::1], [fd00::1]:443 true",
        "grpc://user:secret@My_Host:9/a;b, my_host:9 false",
        "http://999.0.0.1, 999.0.0.1:80 false",
        "http://[fe80::1%eth0], ''"
    })
    void addressIsHostAndPortAlone(String uri, String expected) {
        assertThat(each("{{address}} {{ip}}", InstanceSpec.of("pay", "p", uri))).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{{id}}",
                "{{meta.a.b}}",
                "{{{meta.a.b}}}",
                "{{&meta.a.b}}",
                "{{#meta.a.b}}{{.}}{{/meta.a.b}}",
                "{{#tags}}{{.}}{{/tags}}"
            })
    void textOfARegistrantIsOneWordHoweverItIsPrinted(String tag) {
        String text = "x;}\r\ninclude /etc/* #\"'$a`\\" + "y".repeat(5_000);
        InstanceSpec spec = InstanceSpec.of("pay", text, "http://h")
                .withMetadata(Map.of("a.b", text))
                .withTags(Set.of(text));

        assertThat(each(tag, spec)).matches("x____include__etc_+a__y+").hasSize(255);
    }

    @Test
    void whatIsMissingIsAWordTooAndFalse() {
        assertThat(each(
                        "{{zone}} {{meta.v}} {{^meta.v}}a{{/meta.v}}{{^tag.t}}b{{/tag.t}}{{^endpoint.e}}c{{/endpoint.e}}",
                        P1))
                .isEqualTo("_ _ abc");
        assertThat(each("{{.}}", P1)).isEqualTo("_");
    }

    @Test
    void namedEndpointHasItsOwnAddress() {
        InstanceSpec spec = P1.withEndpoint("admin", "http://h:9");

        assertThat(each("{{port}} {{#endpoint.admin}}{{id}} {{port}}{{/endpoint.admin}}", spec))
                .isEqualTo("80 p1 9");
    }

    @Test
    void weightsAreScaledIntoTheRangeOfHaproxy() {
        assertThat(each("{{weight256}} ", P1.withWeight(100))).isEqualTo("100 ");
        assertThat(each("{{weight256}} ", P1.withWeight(1), P1.withWeight(500), P1.withWeight(1_000)))
                .isEqualTo("1 128 256 ");
    }

    @ParameterizedTest
    @CsvSource({
        "{{#service a}}{{adress}}{{/service a}}, adress",
        "{{#service a}}{{id.class}}{{/service a}}, id.class",
        "{{#service a}}{{tags}}{{/service a}}, is no text",
        "{{^service a}}{{host}}{{/service a}}, line 1",
        "{{#service a}}, close tag",
        "{{>other}}, one piece",
        "{{}}, t:",
        "'', no service"
    })
    void mistakeShowsWithoutAnyInstance(String text, String said) {
        assertThatThrownBy(() -> new FileTemplate("t", text, ""))
                .isInstanceOf(CliException.class)
                .hasMessageContaining(said);
    }

    @Test
    void nothingIsRenderedUntilTheRegistryHasToldOfEveryService() {
        Map<String, ServiceSnapshot> known = new HashMap<>();
        Rendering rendering = new Rendering(
                Map.of(
                        Path.of("f"),
                        new FileTemplate("t", "{{^service a}}a{{/service a}}{{^service b}}b{{/service b}}", "")),
                query -> known.getOrDefault(query.service(), ServiceSnapshot.NONE));
        for (String service : List.of("a", "b")) {
            assertThat(rendering.findTexts()).isEmpty();
            known.put(service, ServiceSnapshot.registry(1, List.of(), EmptyReason.NO_SUCH_SERVICE));
        }

        assertThat(rendering.findTexts()).contains(Map.of(Path.of("f"), "ab"));
    }

    private static String each(String body, InstanceSpec... instances) {
        return new FileTemplate("t", "{{#service pay}}" + body + "{{/service pay}}", "")
                .render(query -> List.of(instances));
    }
}
