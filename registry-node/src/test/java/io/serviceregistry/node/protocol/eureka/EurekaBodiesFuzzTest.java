package io.serviceregistry.node.protocol.eureka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstance;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstanceParser;
import io.serviceregistry.node.protocol.eureka.model.EurekaMapper;
import io.serviceregistry.node.protocol.eureka.model.EurekaXmlWriter;
import io.serviceregistry.node.protocol.http.DeflatedChunk;
import io.serviceregistry.node.testkit.ParserFuzzer;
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
    private static final EurekaInstance VALID = EurekaInstanceParser.parse(EurekaTestClient.instance(
            "ORDERS/a",
            "'metadata': {'a:b:c': '<ä>\\r\\n', ':': '', '@x': ' 1', '$': '2', '名_.0041': '😀', 'metadata': ']]>'}"));
    private static final List<String> BODIES =
            List.of(VALID.json().toString(), "<?xml version=\"1.0\"?>" + EurekaXmlWriter.instance(VALID.json()));

    @Test
    void readsJsonAndXmlOnlyInUtf8() {
        for (String body : BODIES) {
            assertThat(read(("\uFEFF\r\n" + body).getBytes(UTF_8))).isEqualTo(VALID);
            assertThatThrownBy(() -> read(body.getBytes(StandardCharsets.UTF_16)))
                    .hasMessage("body: line 1 is not UTF-8 (expected: JSON or XML in UTF-8)");
            assertThat(read(gzip(body))).isEqualTo(VALID);
        }
    }

    @Test
    void rejectsEntitiesDeepNestingAndOversizedBodies(@TempDir Path directory) throws IOException {
        URI file = Files.writeString(directory.resolve("entity"), "h1").toUri();
        String entity = "<!DOCTYPE instance [<!ENTITY e SYSTEM \"" + file + "\">]>"
                + EurekaXmlWriter.instance(VALID.json()).replace("h1", "&e;");
        assertThatThrownBy(() -> read(entity.getBytes(UTF_8))).hasMessageStartingWith("body: a DOCTYPE");
        assertThatThrownBy(() -> read("<a>".repeat(30_000).getBytes(UTF_8))).hasMessageContaining("too deep");
        assertThatThrownBy(() -> read("<a>".repeat(50_000).getBytes(UTF_8))).hasMessageContaining("too many elements");
        assertThatThrownBy(() -> read(gzip(" ".repeat(MAX_BYTES + 1)))).hasMessageContaining("at most " + MAX_BYTES);
    }

    @Test
    void omitsAnOverlongMetadataKeyFromXml() {
        EurekaInstance longest = VALID.plusMetadata(Map.of("k".repeat(1_000), "v"));
        String xml = EurekaXmlWriter.instance(
                longest.plusMetadata(Map.of("名".repeat(167), "v")).json());
        assertThat(read(xml.getBytes(UTF_8))).isEqualTo(longest);
        assertThat(EurekaXmlWriter.instance(
                        VALID.withMetadata(Map.of("k".repeat(1_001), "v")).json()))
                .contains("<metadata class=\"java.util.Collections$EmptyMap\"></metadata>");
    }

    @Test
    void everyAcceptedInstanceIsWrittenAsValidXml() {
        for (String body : BODIES) {
            ParserFuzzer.bytes(
                    EurekaBodiesFuzzTest.class, body.getBytes(UTF_8), FieldValidationException.class, bytes -> {
                        EurekaInstance accepted = read(bytes);
                        assertThat(EurekaMapper.draft(
                                                EurekaMapper.key("default", accepted.app(), accepted.id()), accepted)
                                        .build()
                                        .weight())
                                .isPositive();
                        assertThatCode(() -> DocumentBuilderFactory.newDefaultNSInstance()
                                        .newDocumentBuilder()
                                        .parse(new InputSource(
                                                new StringReader(EurekaXmlWriter.instance(accepted.json())))))
                                .doesNotThrowAnyException();
                    });
        }
    }

    private static EurekaInstance read(byte[] body) {
        return EurekaInstanceParser.parse(EurekaBodyReader.read(
                AggregatedHttpRequest.of(RequestHeaders.of(HttpMethod.POST, "/"), HttpData.wrap(body)),
                MAX_BYTES,
                bytes -> {}));
    }

    private static byte[] gzip(String text) {
        return DeflatedChunk.gzip(List.of(new DeflatedChunk(text)));
    }
}
