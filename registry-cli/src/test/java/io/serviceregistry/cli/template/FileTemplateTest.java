package io.serviceregistry.cli.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ViewQuery;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FileTemplateTest {
    private static final InstanceSpec P1 = InstanceSpec.of("default/pay", "p1", "http://10.0.0.1");

    private final List<String> warnings = new ArrayList<>();

    @Test
    void sectionNamesNamespaceServiceAndSelector() {
        FileTemplate template = new FileTemplate(
                "t",
                "{{#service eu.pay}}{{/service eu.pay}}{{^service a/b zone in (x,y)}}none{{/service a/b zone in (x,y)}}",
                "shop");

        assertThat(template.queries())
                .containsExactly(
                        new TemplateSectionQuery(ViewQuery.of("eu.pay").inNamespace("shop"), ClusterChoice.DEFAULT),
                        new TemplateSectionQuery(
                                ViewQuery.of("b").inNamespace("a").withSelector("zone in (x,y)"),
                                ClusterChoice.DEFAULT));
        assertThat(render(template)).isEqualTo("none");
    }

    @ParameterizedTest
    @CsvSource({
        "http://10.0.0.1, 10.0.0.1:80 true",
        "https://[FD00::1], [fd00::1]:443 true",
        "grpc://user:secret@My_Host:9/a;b, my_host:9 false",
        "http://[fd00:1:2:3:4:5:6::], [fd00:1:2:3:4:5:6:0]:80 true",
        "http://[::1:2:3:4:5:6:7], [0:1:2:3:4:5:6:7]:80 true",
        "http://[fd00:0:0:0:0:0:0:01], [fd00::1]:80 true",
        "http://[::ffff:10.0.0.1], 10.0.0.1:80 true",
        "http://[64:ff9b::10.0.0.1], [64:ff9b::a00:1]:80 true",
        "http://3com.example., 3com.example.:80 false"
    })
    void addressHasOnlyHostAndPort(String uri, String expected) {
        assertThat(renderEach("{{address}} {{ip}}", InstanceSpec.of("default/pay", "p", uri)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a..b",
                ".",
                ".a",
                "-a",
                "a~b",
                "999.0.0.1",
                "010.0.0.1",
                "127.1",
                "0x7f000001",
                "0.0.0.0",
                "[::]",
                "224.0.0.1",
                "255.255.255.255",
                "[fe80::1%eth0]",
                "[1::2::3]",
                "a123456789b123456789c123456789d123456789e123456789f123456789g123.example"
            })
    void skipsAnUnusableHostWithAWarning(String host) {
        InstanceSpec odd = InstanceSpec.of("default/pay", "odd", "http://user:secret@" + host)
                .withWeight(1_000_000);

        assertThat(renderEach("{{address}} {{weight256}}", odd, P1)).isEqualTo("10.0.0.1:80 100");
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("default/pay/odd")
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource({"https, tls", "HTTPS, tls", "grpcs, tls", "wss, tls", "http, plain", "grpc, plain"})
    void tlsSectionFollowsTheSchemeOfEachEndpoint(String scheme, String expected) {
        String section = "{{#tls}}tls{{/tls}}{{^tls}}plain{{/tls}}";
        InstanceSpec spec =
                InstanceSpec.of("default/pay", "p", scheme + "://h:1").withEndpoint("admin", "http://h:2");

        assertThat(renderEach(section + " {{#endpoint.admin}}" + section + "{{/endpoint.admin}}", spec))
                .isEqualTo(expected + " plain");
    }

    @Test
    void endpointNamedIpReplacesAnUnusableHost() {
        assertThat(renderEach(
                        "{{address}}",
                        InstanceSpec.of("default/pay", "p", "http://123456789012")
                                .withEndpoint("ip", "http://10.0.0.2")))
                .isEqualTo("10.0.0.2:80");
    }

    @Test
    void servicesSectionListsEveryServiceWithItsHealthyInstances() {
        FileTemplate template = new FileTemplate(
                "t",
                "{{#services shop/ zone=a}}{{name}}:{{#instances}}{{name}}/{{id}}{{/instances}}{{^instances}}none{{/instances}} {{/services}}",
                "");
        TemplateSectionInstances selection = new TemplateSectionInstances(
                List.of(P1.key(), InstanceKey.of("default/down", "1"), InstanceKey.of("default/Pay", "1")),
                List.of(P1),
                "east",
                false);

        assertThat(template.queries())
                .containsExactly(new TemplateSectionQuery(
                        ViewQuery.of("").inNamespace("shop").withSelector("zone=a"), ClusterChoice.DEFAULT));
        assertThat(template.render(query -> selection, warnings::add)).isEqualTo("down:none pay:pay/p1 ");
        assertThat(warnings).singleElement().asString().contains("default/Pay");
    }

    @Test
    void servicesSectionRendersAndWarnsAfterEachChangeAsANewTemplateDoes() {
        String text = "{{#services */}}{{namespace}}/{{name}} {{cluster}} {{stale}}"
                + "{{#instances}} {{address}} {{weight256}} {{stale}}{{/instances}};{{/services}}";
        List<InstanceSpec> candidates = List.of(
                P1,
                InstanceSpec.of("pay", "p2", "http://10.0.0.2").withWeight(1_000),
                InstanceSpec.of("pay", "p2", "http://10.0.0.3"),
                InstanceSpec.of("Pay", "p1", "http://10.0.0.4"),
                InstanceSpec.of("shop/pay", "p1", "http://10.0.0.5"),
                InstanceSpec.of("odd", "o1", "http://a..b"));
        FileTemplate template = new FileTemplate("t", text, "");
        Random random = new Random(1);
        for (int change = 0; change < 200; change++) {
            List<InstanceSpec> registered =
                    candidates.stream().filter(any -> random.nextInt(5) > 0).toList();
            TemplateSectionInstances selection = new TemplateSectionInstances(
                    registered.stream().map(InstanceSpec::key).toList(),
                    registered.stream().filter(any -> random.nextInt(5) > 0).toList(),
                    random.nextInt(10) > 0 ? "east" : "west",
                    random.nextInt(10) == 0);
            List<String> expectedWarnings = new ArrayList<>();
            warnings.clear();

            assertThat(template.render(query -> selection, warnings::add))
                    .isEqualTo(new FileTemplate("t", text, "").render(query -> selection, expectedWarnings::add));
            assertThat(warnings).isEqualTo(expectedWarnings);
        }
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
    void sanitizesRegistrantTextInEveryKindOfTag(String tag) {
        String text = "x;}\r\ninclude /etc/* #\"'$a`\\" + "y".repeat(5_000);
        InstanceSpec spec = InstanceSpec.of("default/pay", text, "http://h")
                .withMetadata(Map.of("a.b", text))
                .withTags(Set.of(text));

        assertThat(renderEach(tag, spec)).matches("x____include__etc_+a__y+").hasSize(255);
    }

    @Test
    void missingValueRendersAsPlaceholderAndIsFalse() {
        assertThat(renderEach(
                        "{{zone}} {{meta.v}} {{^meta.v}}a{{/meta.v}}{{^tag.t}}b{{/tag.t}}{{^endpoint.e}}c{{/endpoint.e}}",
                        P1))
                .isEqualTo("_ _ abc");
        assertThat(renderEach("{{.}}", P1)).isEqualTo("_");
    }

    @Test
    void namedEndpointHasItsOwnAddress() {
        InstanceSpec spec = P1.withEndpoint("admin", "http://h:9");

        assertThat(renderEach("{{port}} {{#endpoint.admin}}{{id}} {{port}}{{/endpoint.admin}}", spec))
                .isEqualTo("80 p1 9");
    }

    @Test
    void weightsAreScaledIntoTheRangeOfHaproxy() {
        assertThat(renderEach("{{weight256}} ", P1.withWeight(100))).isEqualTo("100 ");
        assertThat(renderEach("{{weight256}} ", P1.withWeight(1), P1.withWeight(500), P1.withWeight(1_000)))
                .isEqualTo("1 128 256 ");
    }

    @Test
    void aLightCanaryKeepsItsShareInTheRangeOfHaproxy() {
        for (int canary = 4; canary < 100; canary++) {
            String[] weights = renderEach("{{weight256}} ", P1.withWeight(canary), P1.withWeight(1_000))
                    .split(" ", -1);
            assertThat(1_000.0 * Integer.parseInt(weights[0]) / Integer.parseInt(weights[1]))
                    .isBetween(0.98 * canary, 1.021 * canary);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "{{#service a}}{{adress}}{{/service a}}, adress",
        "{{#service a}}{{id.class}}{{/service a}}, id.class",
        "{{#service a}}{{tags}}{{/service a}}, is not a scalar",
        "{{^service a}}{{host}}{{/service a}}, line 1",
        "{{#service a}}, close tag",
        "{{#services}}{{host}}{{/services}}, {{#instances}}",
        "{{#service a}}{{#instances}}x{{/instances}}{{/service}}, {{#services}}",
        "{{>other}}, self-contained",
        "{{}}, t:",
        "{{#service a}}server {{address};{{/service a}}, line 1: the tag that starts with '{{address' lacks a brace",
        "{{#service a}}{{host:{{port}}{{/service a}}, lacks a brace",
        "{{#service a}}{{adress}{{/service a}}, lacks a brace",
        "{{#service a}}{port}}{{/service a}}, lacks a brace",
        "{{#service a}x{{/service a}}, lacks a brace",
        "{{#service a}}x{/service a}}, lacks a brace",
        "'', no service"
    })
    void detectsErrorsWhenParsing(String text, String message) {
        assertThatThrownBy(() -> new FileTemplate("t", text, ""))
                .isInstanceOf(CliException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{{range service \"web\"}}server {{.Address}}:{{.Port}};{{end}}",
                "{{- with secret \"db\" -}}{{ .Data.password }}{{- end -}}",
                "{{/* upstreams */}}",
                "{{ $name := env \"NAME\" }}",
                "max = {{ keyOrDefault \"limits/max\" \"5\" }}"
            })
    void namesTheSyntaxOfConsulTemplate(String text) {
        assertThatThrownBy(() -> new FileTemplate("t", "# first line\n" + text, ""))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("t: line 2 has the Go template syntax of consul-template");
    }

    @Test
    void bracesOfOtherLanguagesStayText() {
        assertThat(renderEach("{\"a\":{\"p\":{{port}} }} t = {x={y}} {{! {{port} }}${host}", P1))
                .isEqualTo("{\"a\":{\"p\":80 }} t = {x={y}} ${host}");
        assertThat(renderEach("{{=<% %>=}}{{port}<%={{ }}=%>", P1)).isEqualTo("{{port}");
    }

    @Test
    void sectionNamesAClusterOrRequestsFailover() {
        FileTemplate template = new FileTemplate(
                "t",
                "{{#service a~cluster=west}}{{/service}}{{^service eu/b~failover zone=a}}{{/service}}"
                        + "{{#service c ~failover=3}}{{/service}}{{#services~cluster=west}}{{/services}}"
                        + "{{#services eu/~cluster=north canary}}{{/services}}",
                "default");

        assertThat(template.queries())
                .containsExactly(
                        new TemplateSectionQuery(ViewQuery.of("default/a"), ClusterChoice.named("west")),
                        new TemplateSectionQuery(
                                ViewQuery.of("b").inNamespace("eu").withSelector("zone=a"), ClusterChoice.failover(1)),
                        new TemplateSectionQuery(ViewQuery.of("default/c"), ClusterChoice.failover(3)),
                        new TemplateSectionQuery(ViewQuery.of("").inNamespace("default"), ClusterChoice.named("west")),
                        new TemplateSectionQuery(
                                ViewQuery.of("").inNamespace("eu").withSelector("canary"),
                                ClusterChoice.named("north")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "service a~west",
                "service a~cluster=",
                "service a~failover=0",
                "service a~failover~cluster=b",
                "services ~failover"
            })
    void rejectsAnInvalidClusterOption(String section) {
        assertThatThrownBy(() -> new FileTemplate("t", "{{#" + section + "}}{{/" + section + "}}", ""))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("~failover");
    }

    @Test
    void rendersNothingUntilEveryViewHasSynced() {
        Map<String, ServiceSnapshot> known = new HashMap<>();
        TemplateRenderer rendering = new TemplateRenderer(
                Map.of(
                        Path.of("f"),
                        new FileTemplate("t", "{{^service a}}a{{/service a}}{{^service b}}b{{/service b}}", "")),
                query -> known.getOrDefault(query.view().service(), ServiceSnapshot.NONE),
                query -> false,
                warnings::add);
        for (String service : List.of("a", "b")) {
            assertThat(rendering.tryRender()).isEmpty();
            known.put(service, ServiceSnapshot.registry(1, List.of(), EmptyReason.NO_SUCH_SERVICE));
        }

        assertThat(rendering.tryRender()).contains(Map.of(Path.of("f"), "ab"));
    }

    @Test
    void limitsTheDepthOfSectionsWithAnyDelimiters() {
        for (String text : List.of(
                "{{#service a}}".repeat(150_000) + "{{/service}}".repeat(150_000),
                "{{=<% %>=}}" + "<%^tags%>".repeat(150_000) + "<%/tags%>".repeat(150_000))) {
            assertThatThrownBy(() -> new FileTemplate("t", text, ""))
                    .isInstanceOf(CliException.class)
                    .hasMessageContaining("nested too deeply");
        }
    }

    @Test
    void limitsTheWorkAndTheOutputOfNestedSections() {
        InstanceSpec[] two = {
            InstanceSpec.of("default/pay", "1", "http://h:1"), InstanceSpec.of("default/pay", "2", "http://h:2")
        };
        String open = "{{#service pay}}".repeat(40);
        String close = "{{/service pay}}".repeat(40);

        assertThatThrownBy(() -> renderEach(open + close, two)).hasMessageContaining("repeat too often");
        assertThatThrownBy(() -> renderEach(open + "x".repeat(1 << 20) + close, two))
                .hasMessageContaining("too large");
    }

    private String renderEach(String body, InstanceSpec... instances) {
        return render(new FileTemplate("t", "{{#service pay}}" + body + "{{/service pay}}", ""), instances);
    }

    private String render(FileTemplate template, InstanceSpec... instances) {
        return template.render(query -> TemplateSectionInstances.ofHealthy(List.of(instances)), warnings::add);
    }
}
