package io.serviceregistry.cli.command.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.apply.KeyResource;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.client.kv.StoredKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsulExportFileTest {
    private static final String EXPORT = """
        [{"key": "grüße/", "flags": 16210313421097356768, "value": ""},
         {"Key": "b", "Value": "/wA=", "LockIndex": 0}]
        """;

    @ParameterizedTest
    @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true"})
    void readsUnsignedFlagsAndBinaryValues(String charset, boolean bom) throws IOException {
        byte[] file = ((bom ? "\uFEFF" : "") + EXPORT).getBytes(Charset.forName(charset));
        assertThat(ConsulExportFile.read(new ByteArrayInputStream(file), "p/"))
                .map(entry -> ConsulExportFile.toJson(entry).toString().replace('"', '\''))
                .containsExactly(
                        "{'key':'p/grüße/','flags':16210313421097356768,'value':''}",
                        "{'key':'p/b','flags':0,'value':'/wA='}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        ``| a JSON array
        [{'key':'a','value':''} | truncated
        [{'key':'a','value':s3cret}] | not valid JSON
        [][] | after the array
        [null] | entry 1 in line 1
        [{'key':'a','value':''},{'key':'','value':''}] | entry 2
        [{'key':'a\\n','value':''}] | control characters
        [{'key':'a\\ud800','value':''}] | control characters
        [{'key':'a','valeu':''}] | in Base64
        [{'key':'a','value':'s3cret'}] | not Base64
        [{'key':'a','value':'s3cret!!'}] | not Base64
        [{'key':'a','value':'','flags':-1}] | unsigned
        [{'key':'a','value':'','flags':1.5}] | unsigned
        [{'key':'a','value':'','flags':18446744073709551616}] | unsigned
        """)
    void rejectsInvalidFilesWithoutQuotingValues(String file, String expected) {
        assertThatThrownBy(() -> ConsulExportFile.read(
                        new ByteArrayInputStream(file.replace('\'', '"').getBytes(UTF_8)), ""))
                .isInstanceOf(CliException.class)
                .hasMessageContaining(expected)
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void readsAnExportOfTheMostKeysAndTheLargestValue() throws IOException {
        byte[] largest = new byte[KeyResource.MAX_VALUE_BYTES];
        String file = IntStream.range(0, 200_000)
                .mapToObj(i -> i == 0
                        ? new StoredKey("k".repeat(KeyResource.MAX_KEY_BYTES), largest, -1, 0, 0, 0)
                        : new StoredKey("k" + i, new byte[1], 0, 0, 0, 0))
                .map(key -> ConsulExportFile.toJson(key).toString())
                .collect(Collectors.joining(",", "[", "]"));

        List<StoredKey> read = readText(file);

        assertThat(read).hasSize(200_000);
        assertThat(read.get(0).value()).isEqualTo(largest);
    }

    @Test
    void rejectsAnExportThatWasCutShort() {
        for (int length = 0; length < EXPORT.strip().length(); length++) {
            String torn = EXPORT.substring(0, length);
            assertThatThrownBy(() -> readText(torn)).as(torn).hasMessageEndingWith("nothing was imported");
        }
    }

    @Test
    void buildsNoTreeOfALargeEntry() throws IOException {
        assertThat(readText("[{\"key\": \"a\", \"value\": \"\", \"x\": [" + "{},".repeat(1 << 20) + "0]}]"))
                .hasSize(1);
        assertThatThrownBy(() -> readText("[{\"key\": \"a\", \"value\": \"" + "A".repeat(4 << 20) + "\"}]"))
                .hasMessageStartingWith("entry 1 in line 1: too large");
    }

    private static List<StoredKey> readText(String file) throws IOException {
        return ConsulExportFile.read(new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8)), "");
    }
}
