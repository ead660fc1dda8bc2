package io.serviceregistry.cli.apply.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.apply.ApplySet;
import io.serviceregistry.cli.apply.ManagedResource;
import io.serviceregistry.cli.definition.DefinitionException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the content of ordinary repositories: files of other tools, several documents, and anchors. */
class ApplyRepositoryTest {

    private static final String KEY = "keys: [{key: a, value: b}]";

    @TempDir
    private Path folder;

    @BeforeEach
    void nameTheSet() throws IOException {
        write("set.yaml", "set: shop");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Makefile | keys: certs
            CODEOWNERS | * @platform
            LICENSE.txt | MIT
            infra/main.tf | terraform {}
            renovate.json | {"extends": ["config:recommended"]}
            package.json | {"name": "shop", "version": "1.0.0"}
            compose.yaml | services: {web: {image: nginx}}
            mkdocs.yml | site_name: !ENV NAME
            docs/mkdocs.yml | {site_name: a, format: !!python/name:fences.code ""}
            pod.yaml | {apiVersion: v1, kind: Pod, spec: {tolerations: [{key: a, value: b}]}}
            """)
    void aFileOfAnotherToolIsIgnored(String name, String content) throws IOException {
        write(name, content);
        assertThat(read().resources()).isEmpty();
        assertThat(read().skipped()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "---\n# keys: []\n---",
                "ke",
                "kyes: [{kye: a}]",
                "keys: [{key: a",
                "- {key: a, value: b}",
                "<<<<<<< HEAD",
                "version https://git-lfs.github.com/spec/v1",
                "{$schema: a, kyes: [{key: a, value: b}]}",
                "{apiVersion: v1, keys: }",
                "{apiVersion: v1, spec: {" + KEY + "}}",
                "apiVersion: v1\n---\nkyes: []",
                "{service: a, name: a, version: 1}",
                "services: {web: {id: a}}",
                "services: {service: a, metadata: {image: b}}",
                "x-a: &a\n  zone: a\n  " + KEY,
                "{<<: {" + KEY + "}, keys: []}"
            })
    void aBrokenResourceFileIsAnErrorUnderAnyName(String content) throws IOException {
        write("renovate.yaml", content);
        assertThatThrownBy(this::read).isInstanceOf(DefinitionException.class).hasMessageContaining("renovate.yaml:");
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "web.yam", "web.ymal", "web.yaml.txt", "web.txt", "web.js", "Makefile"})
    void aMisnamedResourceFileIsReported(String name) throws IOException {
        Path file = write(name, KEY);
        assertThat(read().skipped()).hasSize(1);
        Files.writeString(file, KEY, StandardCharsets.UTF_16);
        assertThat(file.toFile().setExecutable(true)).isTrue();
        assertThat(read().skipped()).hasSize(1);
    }

    @Test
    void aResourceFileIsReadEvenWithTheNameOfAnotherTool() throws IOException {
        write("compose.yaml", KEY);
        assertThat(read().resources()).hasSize(1);
    }

    @Test
    void theIgnoreListHidesAResourceFileOnlyByItsNameOrDirectory() throws IOException {
        write(".registryignore", "# other tools\r\nexamples/\r\n/draft.yaml\r\n**/*.yml\r\n");
        write("docs/examples/a.yaml", KEY);
        write("draft.yaml", KEY);
        write("team/draft.yaml", KEY);
        write("values.yml", "{{ template }}");
        write("team/web.yml", KEY);

        assertThat(read().locations().values()).singleElement().asString().endsWith("team/draft.yaml:1");
        assertThat(read().skipped()).singleElement().asString().contains("web.yml");
        write(".registryignore", "**/team\nvalues.yml\nd*");
        assertThat(read().skipped()).hasSize(2).first().asString().contains("docs/examples/a.yaml");
        write(".registryignore", "*\n!*.yaml");
        assertThatThrownBy(this::read).hasMessageContaining(".registryignore:2: a negation");
    }

    @Test
    void referencesEqualTheValuesThatTheyStandFor() {
        assertThat(parse("""
                set: shop
                x-defaults: {db: &db {service: db, zone: a}, more: &more {zone: b, weight: 5}}
                services:
                  - {<<: [*db, *more], id: a, tags: &tags [x], metadata: {version: &version 1.10, "<<": y}}
                  - {zone: c, <<: *db, id: b, tags: *tags}
                keys: {key: a, value: *version}
                ---
                ---
                set: shop
                keys: {key: b, value: c}
                """)).isEqualTo(parse("""
                services:
                  - {service: db, id: a, zone: a, weight: 5, tags: [x], metadata: {version: "1.10", <<: y}}
                  - {service: db, id: b, zone: c, tags: [x]}
                keys: [{key: a, value: "1.10"}, {key: b, value: c}]
                """));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "keys: *secret",
                "keys: &secret [*secret]",
                "keys: &secret {<<: *secret}",
                "keys: &secret []\n---\nkeys: *secret"
            })
    void aReferenceNeedsACompleteAnchorInItsDocument(String text) {
        assertThatThrownBy(() -> parse(text))
                .hasMessageContaining("unknown reference")
                .hasMessageNotContaining("secret");
    }

    @Test
    void oneAnchorServesManyEntries() {
        String entries = IntStream.range(0, 100)
                .mapToObj(i -> "- {<<: *defaults, key: k" + i + "}\n")
                .collect(Collectors.joining());
        assertThat(parse("x-a: &defaults {value: 2026-01-02}\nkeys:\n" + entries))
                .hasSize(100);
    }

    @Test
    void theExpansionOfReferencesIsLimited() throws IOException {
        assertThatThrownBy(() -> parse(nestedReferences(10))).hasMessageContaining("expand too far");
        assertThatThrownBy(() -> parse(nestedReferences(1))).hasMessageContaining("nested too deeply");

        String large = "x-a: &a " + "a".repeat(20_000) + "\nkeys: [" + "*a,".repeat(1_000) + ']';
        write("a.yaml", large);
        write("b.yaml", large);
        assertThatThrownBy(this::read).hasMessageContaining("b.yaml:2: references expand too far");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"set: shop\n---\n" + KEY, "{\n\t\"set\": \"shop\"}\n{\"keys\": {\"key\": \"a\", \"value\": 1}}"})
    void aStreamIsWholeOnlyWithItsEndMarker(String text) {
        assertThat(ApplyFileReader.readStream(text, null, false).resources()).hasSize(1);
        assertThat(ApplyFileReader.readStream(text + "\n...\n", null, true).resources())
                .hasSize(1);
        assertThatThrownBy(() -> ApplyFileReader.readStream(text, null, true)).hasMessageContaining("may be truncated");
    }

    private static String nestedReferences(int width) {
        StringBuilder text = new StringBuilder("x-0: &a0 []\n");
        for (int i = 1; i < 20; i++) {
            text.append("x-%d: &a%d [%s]\n".formatted(i, i, ("*a" + (i - 1) + ',').repeat(width)));
        }
        return text.toString();
    }

    private static List<ManagedResource> parse(String text) {
        return ApplyFileReader.parse(text, new ApplySet("shop")).resources();
    }

    private ApplyFiles read() {
        return ApplyFileReader.read(folder, null);
    }

    private Path write(String name, String content) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }
}
