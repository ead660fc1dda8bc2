package io.serviceregistry.node.eureka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import io.serviceregistry.node.service.InvalidFieldException;
import io.serviceregistry.node.testkit.Fuzz;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xml.sax.InputSource;

/** Tests the parsing of Eureka request bodies, and verifies that no accepted registration makes an XML list unreadable. */
class EurekaBodiesFuzzTest {
    private static final int MAX_BYTES = 1 << 20;
    private static final EurekaInstance GOOD = InstanceReader.read(EurekaClient.instance(
            "ORDERS/a",
            "'metadata': {'a:b:c': '<ä>\\r\\n', ':': '', '@x': ' 1', '$': '2', '名_.0041': '😀', 'metadata': ']]>'}"));
    private static final List<String> BODIES =
            List.of(GOOD.json().toString(), "<?xml version=\"1.0\"?>" + XmlWriter.instance(GOOD.json()));

    @Test
    void bothFormsAreReadInEveryEncoding() {
        for (String body : BODIES) {
            assertThat(read(("\uFEFF\r\n" + body).getBytes(UTF_8))).isEqualTo(GOOD);
            assertThat(read(body.getBytes(StandardCharsets.UTF_16))).isEqualTo(GOOD);
            assertThat(read(gzip(body))).isEqualTo(GOOD);
        }
    }

    @Test
    void entitiesDepthAndSizeAreRefused(@TempDir Path directory) throws IOException {
        URI file = Files.writeString(directory.resolve("entity"), "h1").toUri();
        String entity = "<!DOCTYPE instance [<!ENTITY e SYSTEM \"" + file + "\">]>"
                + XmlWriter.instance(GOOD.json()).replace("h1", "&e;");
        assertThatThrownBy(() -> read(entity.getBytes(UTF_8))).hasMessageStartingWith("body: a DOCTYPE");
        assertThatThrownBy(() -> read("<a>".repeat(50_000).getBytes(UTF_8))).hasMessageContaining("too deep");
        assertThatThrownBy(() -> read(gzip(" ".repeat(MAX_BYTES + 1)))).hasMessageContaining("at most " + MAX_BYTES);
    }

    @Test
    void aKeyThatIsTooLongForXmlIsLeftOutThere() {
        EurekaInstance longest = GOOD.adding(Map.of("k".repeat(1_000), "v"));
        String xml =
                XmlWriter.instance(longest.adding(Map.of("名".repeat(167), "v")).json());
        assertThat(read(xml.getBytes(UTF_8))).isEqualTo(longest);
        assertThat(XmlWriter.instance(
                        GOOD.withMetadata(Map.of("k".repeat(1_001), "v")).json()))
                .contains("<metadata class=\"java.util.Collections$EmptyMap\"></metadata>");
    }

    @Test
    void whateverIsTakenCanBeListedAsXml() {
        for (String body : BODIES) {
            Fuzz.bytes(EurekaBodiesFuzzTest.class, body.getBytes(UTF_8), InvalidFieldException.class, bytes -> {
                EurekaInstance taken = read(bytes);
                assertThat(EurekaMapper.draft(EurekaMapper.key("default", taken.app(), taken.id()), taken)
                                .weight())
                        .isPositive();
                assertThatCode(() -> DocumentBuilderFactory.newDefaultNSInstance()
                                .newDocumentBuilder()
                                .parse(new InputSource(new StringReader(XmlWriter.instance(taken.json())))))
                        .doesNotThrowAnyException();
            });
        }
    }

    private static EurekaInstance read(byte[] body) {
        return InstanceReader.read(Bodies.read(
                AggregatedHttpRequest.of(RequestHeaders.of(HttpMethod.POST, "/"), HttpData.wrap(body)), MAX_BYTES));
    }

    private static byte[] gzip(String text) {
        return Deflated.gzip(List.of(new Deflated(text)));
    }
}
