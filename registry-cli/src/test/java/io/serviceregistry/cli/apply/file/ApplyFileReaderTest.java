package io.serviceregistry.cli.apply.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.apply.ApplySet;
import io.serviceregistry.cli.apply.GrantResource;
import io.serviceregistry.cli.apply.InstanceResource;
import io.serviceregistry.cli.apply.KeyResource;
import io.serviceregistry.cli.apply.ManagedResource;
import io.serviceregistry.client.kv.StoredKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ApplyFileReaderTest {

    private static final ApplySet SET = new ApplySet("shop");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            service: {service: a} | unknown key 'service'
            keys: | for none, write keys: []
            keys: [{key: a}] | either value or base64
            keys: [{key: a, value: }] | put it in quotes
            keys: [{key: a, value: {b: 1}}] | put it in quotes
            keys: [{key: a, value: 1,5}] | unknown key '5'
            keys: [{key: a, value: !env B}] | has no effect
            keys: [{key: 'a ', value: b}] | surrounding spaces
            keys: [{key: a, base64: abc}] | Base64 with padding
            keys: [{key: a, value: 1}, {key: a, value: 2}] | already defined
            grants: [{who: pay, allow: none}] | token:NAME
            grants: [{who: anonymous, allow: [register,discover:a]}] | each rule in quotes
            grants: [{who: anonymous, allow: 'kv-read:default/a, kv-write:b'}] | one rule for each list item
            grants: [{who: anonymous, allow: 'admin:a'}] | admin on */* or NAMESPACE/*
            services: [{service: a, id: b, ttl: 5s}] | only an agent renews
            services: [{service: a, id: b, namespace: }] | namespace: nothing
            services: [{service: a, id: b, check: {ttl: 5s}}] | need an agent
            services: [{service: a, id: b, metadata: {registry-apply-set: c}}] | which apply adds
            services: [{service: a, endpoint: 'tcp://a:1', check: {tcp: 'a:2'}}] | NAME=URI
            services: [{service: a, endpoint: 'tcp://a:1', check: {tcp: , interval: 200ms}}] | 1s to 1d
            services: [{service: a, endpoint: 'http://a', check: {http: /, method: PUT}}] | one of [GET
            """)
    void anErrorNamesItsLineAndRemedy(String line, String remedy) throws IOException {
        Files.writeString(folder.resolve("a.yaml"), "set: shop\n" + line);
        assertThatThrownBy(() -> ApplyFileReader.read(folder, null)).hasMessageContainingAll("a.yaml:2: ", remedy);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.10", "007", "0x1F", "1_000", "1e3", "NO", "True", "2026-01-02", "12:30", "${HOME}"})
    void aValueIsStoredAsWritten(String value) {
        KeyResource key = (KeyResource) ApplyFileReader.parse("keys:\n- key: a\n  value: " + value, SET)
                .resources()
                .get(0);
        assertThat(key.entry().text()).isEqualTo(value);
    }

    @Test
    void aNoBreakSpaceInAValueCausesAWarning() {
        assertThat(ApplyFileReader.parse("keys: {key: a, value: 5\u00A0s}", SET).warnings())
                .singleElement()
                .asString()
                .contains("U+00A0");
    }

    @Test
    void exactlyOneFileNamesTheSet() throws IOException {
        Files.writeString(folder.resolve("a.yaml"), "keys: []");
        assertThatThrownBy(() -> ApplyFileReader.read(folder, null)).hasMessageContaining("has no name");
        Files.writeString(folder.resolve("b.yaml"), "set: other");
        assertThatThrownBy(() -> ApplyFileReader.read(folder, SET)).hasMessageContaining("as in --set");
        Files.writeString(Files.createDirectory(folder.resolve("sub")).resolve("c.yaml"), "set: other");
        assertThatThrownBy(() -> ApplyFileReader.read(folder, null)).hasMessageContaining("in one file only");
    }

    @Test
    void ownershipMarksKeepTheirFormat() {
        List<ManagedResource> read = ApplyFileReader.parse(
                        "{services: {service: a, id: b}, grants: {who: anonymous, allow: none}, keys: {key: a, value: b}}",
                        SET)
                .resources();
        assertThat(((InstanceResource) read.get(0)).spec().metadata())
                .containsEntry("registry-apply-set", "shop:42ac93ad");
        assertThat(((GrantResource) read.get(1)).grant().getNote()).isEqualTo("[apply-set shop:79e4c92b]");
        assertThat(((KeyResource) read.get(2)).entry().flags()).isEqualTo(4575972718955682L);
    }

    @Test
    void exportedValuesAreReadBackExactly() throws IOException {
        List<String> values = new ArrayList<>(List.of(
                "",
                "null",
                " a ",
                "a\r\nb",
                "a\n\n",
                "\n",
                " a\nb",
                "a\tb\n",
                "#",
                "\0",
                "\u2028",
                "\uFEFFa",
                "😀".repeat(2_000)));
        values.addAll(Collections.nCopies(3, "line\n".repeat(50_000)));
        ApplyFileWriter writer = new ApplyFileWriter(SET);
        for (int i = 0; i < values.size(); i++) {
            assertThat(writer.add(new KeyResource(
                            "default", new StoredKey("k" + i, values.get(i).getBytes(UTF_8), -1, 0, 0, 0))))
                    .isEmpty();
        }
        for (Map.Entry<String, String> file : writer.files().entrySet()) {
            Files.writeString(folder.resolve(file.getKey()), file.getValue());
        }

        assertThat(folder.resolve("keys-2.yaml")).exists();
        assertThat(ApplyFileReader.read(folder, null).resources())
                .map(key -> ((KeyResource) key).entry().text())
                .containsExactlyInAnyOrderElementsOf(values);
    }
}
