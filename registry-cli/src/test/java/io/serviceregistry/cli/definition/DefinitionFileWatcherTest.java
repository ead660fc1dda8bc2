package io.serviceregistry.cli.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DefinitionFileWatcherTest {
    private static final String WEB = "services:\n- service: web\n  endpoint: http://web_1\n";

    private final Path folder;

    DefinitionFileWatcherTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void theExamplesAreValidAndShowEveryKindOfCheck() {
        InstanceDefinitionSet examples =
                new DefinitionFileWatcher(Path.of("../cluster-config/agent"), "default").definitions();

        assertThat(examples.errors()).isEmpty();
        // These files can define neither a fixed result, which comes from Docker's HEALTHCHECK, nor an alias of a
        // Consul definition.
        assertThat(CheckKind.class.getPermittedSubclasses())
                .filteredOn(kind -> examples.instances().values().stream()
                        .flatMap(each -> each.checks().stream())
                        .noneMatch(check -> kind.isInstance(check.kind())))
                .containsExactlyInAnyOrder(CheckKind.FixedResult.class, CheckKind.ConsulAlias.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        wieght: 3 | unknown key 'wieght'
        weight: 0 | from 1 to 1000000
        ttl: 15 | without its unit
        ttl: 2d | 1s to 1d
        id: a b | visible ASCII
        zone: a: b | mapping values are not allowed
        zone: a:\u00a0b: c | line 4 has the invisible character U+00A0
        zone: *other | an unknown reference
        service: again | Duplicate field
        endpoints: [] | either endpoint or endpoints
        check: {tcp: '', http: /} | exactly one of
        check: {tcp: db} | host and port
        check: {tcp: '', method: GET} | unknown key 'method'
        check: {http: /, endpoint: admin} | an endpoint that the instance has
        check: {http: 'http://ana:secret@web/'} | 'http://...@web/'
        check: {tcp: 9000} | nothing after tcp:
        check: {tcp: ':9000'} | nothing after tcp:
        check: {alias: cache} | {service: NAME}
        check: {http: /, method: head, body-contains: a} | a method whose response has a body
        id: ${HOSTNAME} | nothing is expanded
        check: {http: '/${PATH}'} | nothing is expanded
        check: {http: /, headers: {X: '${TOKEN}'}} | nothing is expanded
        id: web-$HOSTNAME | nothing is expanded
        id: $(POD_NAME) | nothing is expanded
        id: !env HOSTNAME | the YAML tag !env has no effect
        check: {http: /, headers: {Authorization: Bearer $TOKEN}} | nothing is expanded
        metadata: {version: '${VERSION}'} | nothing is expanded
        check: {command: ~} | a program
        exclusive-tag: Primary | 1 to 63 characters
        check: {tcp: '', exclusive-tag: a.b} | 1 to 63 characters
        tags: a,b | a list in brackets
        check: {command: []} | a program
        check: {alias: {service: web}} | an alias of itself
        checks: [{ttl: 1s}, {ttl: 1s, name: ttl}] | no other check
        """)
    void errorNamesFileLineAndRule(String line, String rule) throws IOException {
        Path file = write("web.yaml", WEB + "  " + line);

        assertThat(new DefinitionFileWatcher(file, "default").definitions().errors())
                .singleElement()
                .asString()
                .startsWith(file + ":4: ")
                .contains(rule);
    }

    @ParameterizedTest
    @CsvSource({"UTF-16, 1", "UTF-16LE, 1", "ISO-8859-1, 4"})
    void aFileInAnotherEncodingIsAnError(Charset charset, int line) throws IOException {
        Path file = Files.writeString(folder.resolve("web.yaml"), WEB + "  metadata: {by: Müller}", charset);

        assertThat(new DefinitionFileWatcher(file, "default").definitions().errors())
                .singleElement()
                .asString()
                .contains(file.toString(), "line " + line + " is not UTF-8");
    }

    @Test
    void theTagsOfChecksCountTowardTheLimit() throws IOException {
        Path file = write(
                "web.yaml", WEB + "  exclusive-tags: [a, b, c, d, e, f, g, h]\n  check: {ttl: 1s, exclusive-tag: i}");

        assertThat(new DefinitionFileWatcher(file, "default").definitions().errors())
                .singleElement()
                .asString()
                .contains("too many tags");
    }

    @Test
    void aTruncatedJsonFileNamesTheOpenBracket() throws IOException {
        Path file = write("web.json", "{\"services\":\n[");

        assertThat(new DefinitionFileWatcher(file, "default").definitions().errors())
                .singleElement()
                .asString()
                .contains("at line 2, column 1)")
                .doesNotContain("Source");
    }

    @Test
    void preservesValuesWithAByteOrderMarkAndCrlf() throws IOException {
        String text =
                "\uFEFF" + WEB + "  Remove_After: Never\n  metadata: {Version: 1.10, land: no, by: Müller}\n---\n";
        Files.writeString(folder.resolve("WEB.YML"), text.replace("\n", "\r\n"));

        assertThat(new DefinitionFileWatcher(folder, "default")
                        .definitions()
                        .instances()
                        .values())
                .extracting(InstanceDefinition::spec)
                .containsExactly(InstanceSpec.of("default/web", "web_1:80", "http://web_1")
                        .withMetadata(Map.of("Version", "1.10", "land", "no", "by", "Müller"))
                        .withLease(LeasePolicy.DEFAULT.withoutRemoval()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "services:", "services: [", "\0", "services: []\n---\nservices: []"})
    void invalidFileKeepsItsLastValidVersionAndBlocksNoOther(String bad) throws IOException {
        write("web.yaml", WEB);
        DefinitionFileWatcher files = new DefinitionFileWatcher(folder, "default");
        write("web.yaml", bad);
        write("web.yaml~", "of an editor");
        write("db.json", "{\n\t\"services\": [{\"service\": \"db\", \"id\": 1}]}");

        assertThat(pollTwice(files).instances().keySet())
                .extracting(InstanceKey::service)
                .containsExactly("web", "db");
        assertThat(files.definitions().errors()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "zone: null",
                "metadata: ~",
                "checks:",
                "id:",
                "endpoints:",
                "check: {http: /, tcp: null, headers: null}"
            })
    void nullEqualsAnAbsentKey(String line) throws IOException {
        assertThat(new DefinitionFileWatcher(write("web.yaml", WEB + "  " + line), "default")
                        .definitions()
                        .instances()
                        .values())
                .extracting(InstanceDefinition::spec)
                .containsExactly(InstanceSpec.of("default/web", "web_1:80", "http://web_1"));
    }

    @Test
    void fileIsRemovedOnlyAfterTwoPollsMissIt() throws IOException {
        Path file = write("web.yaml", WEB);
        DefinitionFileWatcher files = new DefinitionFileWatcher(folder, "default");
        Files.delete(file);

        assertThat(files.poll()).isFalse();
        assertThat(files.poll()).isTrue();
        assertThat(files.definitions().instances()).isEmpty();
    }

    @Test
    void missingFolderDeregistersNothing() throws IOException {
        Path inner = Files.createDirectory(folder.resolve("inner"));
        write("inner/web.yaml", WEB);
        DefinitionFileWatcher files = new DefinitionFileWatcher(inner, "default");
        Path away = Files.move(inner, folder.resolve("away"));

        assertThat(pollTwice(files).instances()).hasSize(1);
        assertThat(files.definitions().errors()).hasSize(1);
        Files.move(away, inner);
        assertThat(pollTwice(files).errors()).isEmpty();
    }

    @Test
    void copyOfAFileDoesNotOverrideTheOriginal() throws IOException {
        Path original = write("web.yaml", WEB);
        DefinitionFileWatcher files = new DefinitionFileWatcher(folder, "default");
        write("copy.yaml", WEB);
        assertThat(pollTwice(files).errors()).singleElement().asString().contains("already defined by " + original);

        write("web.yaml", WEB + "  weight: 7");
        assertThat(pollTwice(files).errors()).singleElement().asString().contains("already defined by " + original);
    }

    @Test
    void originalWinsOverCopiesAtStartup() throws IOException {
        for (String name : List.of("web - Copy.yaml", "Copy of web.yaml", "web-2.yaml", "web.1.yaml")) {
            write(name, WEB + "  weight: 7");
        }
        Path original = write("web.yaml", WEB);

        assertThat(new DefinitionFileWatcher(folder, "default").definitions().errors())
                .hasSize(4)
                .allSatisfy(error -> assertThat(error).contains("already defined by " + original));
    }

    @Test
    void skippedFilesAreAnErrorIfNothingElseIsReadAndAWarningOtherwise() throws IOException {
        for (String name : List.of("web.hcl", "web.conf", "web.yaml.txt", "README", "check.sh", "a.yaml.bak", ".a")) {
            write(name, WEB);
        }
        String skipped = "skipped web.conf, web.hcl, web.yaml.txt (expected: *.yaml";
        DefinitionFileWatcher files = new DefinitionFileWatcher(folder, "default");
        assertThat(files.definitions().errors()).singleElement().asString().contains(skipped, "docs/guides/migrate.md");

        write("web.yaml", WEB);
        assertThat(pollTwice(files).errors()).isEmpty();
        assertThat(files.warnings()).singleElement().asString().contains(skipped);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"service\": {\"name\": \"web\"}}", "{\"Services\": [{\"Name\": \"web\"}]}"})
    void aServiceFileOfConsulIsRecognized(String json) throws IOException {
        assertThat(new DefinitionFileWatcher(write("web.json", json), "default")
                        .definitions()
                        .errors())
                .singleElement()
                .asString()
                .contains("service definition of Consul", "docs/guides/migrate.md");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        tag: a,b | is read as one tag
        id: web-$host | nothing is expanded
        check: {http: /$STAGE/health} | nothing is expanded
        check: {command: [ls, ~]} | no shell expands
        metadata: {a: null} | is read as an empty string
        """)
    void warnsAboutSuspiciousValues(String line, String warning) throws IOException {
        DefinitionFileWatcher files = new DefinitionFileWatcher(write("web.yaml", WEB + "  " + line), "default");

        assertThat(files.definitions().errors()).isEmpty();
        assertThat(files.warnings()).singleElement().asString().contains("web.yaml:4: ", warning);
    }

    @Test
    void ignoresDollarSignsThatAreNotVariables() throws IOException {
        DefinitionFileWatcher files = new DefinitionFileWatcher(write("web.yaml", WEB + """
                  metadata: {price: $5, hash: $2a$10$N9qo8, pattern: ^a$, version: !!str 1}
                  tags: ["a=b,c"]
                  checks: [{http: /$metadata}, {command: test -d $HOME}, {command: [sh, -c, test -d $HOME]}]
                """), "default");

        assertThat(files.definitions().errors()).isEmpty();
        assertThat(files.warnings()).isEmpty();
    }

    @Test
    void valuesThatEarlierReleasesAcceptedStayInForceAsTyped() throws IOException {
        Path file = write("web.yaml", WEB + "  id: web-$HOSTNAME\n  check: {command: [ls, ~, null]}");

        assertThat(new DefinitionFileWatcher(file, "default")
                        .definitions()
                        .instances()
                        .values())
                .singleElement()
                .satisfies(web -> {
                    assertThat(web.key().toString()).endsWith("web-$HOSTNAME");
                    assertThat(web.checks().get(0).kind())
                            .isEqualTo(new CheckKind.Command(List.of("ls", "~", "null"), folder));
                });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "check: {tcp: 'redis://:SECRET@db: 1'}",
                "check: {http: 'web/health?token=SECRET'}",
                "check: {http: /, headers: 'Authorization: Bearer SECRET'}",
                "check: {http: /, headers: {Authorization:Bearer SECRET}}",
                "check: {http: /, Authorization:SECRET}"
            })
    void errorsNeverPrintSecrets(String line) throws IOException {
        write("web.yaml", WEB + "  " + line);
        write("token.yaml", "SECRET");
        write("web.json", "{\"services\": SECRET}");

        assertThat(new DefinitionFileWatcher(folder, "default").definitions().errors())
                .hasSize(3)
                .noneMatch(error -> error.contains("SECRET"));
    }

    private static InstanceDefinitionSet pollTwice(DefinitionFileWatcher files) {
        files.poll();
        files.poll();
        return files.definitions();
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }
}
