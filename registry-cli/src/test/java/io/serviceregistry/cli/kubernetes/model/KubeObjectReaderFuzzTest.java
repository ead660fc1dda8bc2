package io.serviceregistry.cli.kubernetes.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.kubernetes.KubeFixtures;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class KubeObjectReaderFuzzTest {
    private static final JsonNode VALUES = KubeFixtures.json(
                    "{'all':[null,true,-1,1e99,99999999999,'','x y','../a','::','010.0.0.1','TRUE',[],[null],[[]],{},{'a':1}]}")
            .path("all");

    @Test
    void anyValueInAnyFieldGivesAnObjectOrIsRejectedForItsName() {
        SeededProperty.check(KubeObjectReaderFuzzTest.class, 300, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            ObjectNode service = KubeFixtures.service(
                    "web",
                    KubeMarks.IMPORT,
                    "true",
                    KubeMarks.EXPORT,
                    "true",
                    KubeMarks.NAME,
                    "w",
                    KubeMarks.TAGS,
                    "a",
                    KubeMarks.WEIGHT,
                    "5",
                    KubeMarks.METADATA_PREFIX + "k",
                    "v");
            check(mutate(service, random), KubeServiceReader::read);
            check(
                    mutate(KubeFixtures.slice("web-1", "web", KubeFixtures.readyPods(2)), random),
                    KubeEndpointSliceReader::read);
        });
    }

    @Test
    void anInvalidTagWeightOrMetadataEntryIsSkippedOnItsOwn() {
        KubeService service = KubeServiceReader.read(KubeFixtures.service(
                "web",
                KubeMarks.IMPORT,
                " True\n",
                KubeMarks.TAGS,
                "a, two words,b\r\nc,",
                KubeMarks.WEIGHT,
                "1,000",
                KubeMarks.METADATA_PREFIX + "big",
                "x".repeat(8_000),
                KubeMarks.METADATA_PREFIX + "version",
                "2"));

        assertThat(service.imported()).isTrue();
        assertThat(service.attributes())
                .isEqualTo(new KubeService.InstanceAttributes(Set.of("a", "b", "c"), 100, Map.of("version", "2")));
        assertThat(service.problems()).hasSize(3).allMatch(problem -> problem.contains("Service shop/web"));
    }

    @Test
    void anUnclearSwitchMakesTheServiceMalformedRatherThanUnannotated() {
        KubeService service = KubeServiceReader.read(KubeFixtures.service("web", KubeMarks.IMPORT, "maybe"));

        assertThat(service.malformed()).isTrue();
        assertThat(service.problems())
                .containsExactly("Service shop/web: serviceregistry.io/import: 'maybe' (expected: true or false)");
    }

    @Test
    void theUsualSpellingsOfASwitchAreUnderstood() {
        Map.of("Yes", true, "on", true, "1", true, "no", false, "OFF", false, "0", false)
                .forEach((value, imported) -> {
                    KubeService service = KubeServiceReader.read(KubeFixtures.service("web", KubeMarks.IMPORT, value));

                    assertThat(service.imported()).as(value).isEqualTo(imported);
                    assertThat(service.malformed()).as(value).isFalse();
                });
    }

    @Test
    void aMisspelledAnnotationIsReported() {
        KubeService service = KubeServiceReader.read(KubeFixtures.service("web", "serviceregistry.io/imports", "true"));

        assertThat(service.problems()).singleElement().asString().contains("'serviceregistry.io/imports'");
    }

    @Test
    void aServiceWithASelectorIsNotExported() {
        ObjectNode json = KubeFixtures.service("web", KubeMarks.EXPORT, "true");
        json.withObject("/spec/selector").put("app", "web");

        assertThat(KubeServiceReader.read(json).exported()).isFalse();
        assertThat(KubeServiceReader.read(json).problems())
                .singleElement()
                .asString()
                .contains("no selector");
    }

    private static void check(JsonNode json, Function<JsonNode, KubeObject> reader) {
        if (!json.at("/metadata/name").asText().matches("web(-1)?")
                || !json.at("/metadata/namespace").asText().equals("shop")) {
            assertThatThrownBy(() -> reader.apply(json))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("expected");
            return;
        }
        KubeObject object = reader.apply(json);
        assertThat(object.problems())
                .allMatch(problem -> problem.contains(object.name().toString()));
        assertThat(object.problems().isEmpty() && object.malformed()).isFalse();
    }

    private static JsonNode mutate(ObjectNode root, SplittableRandom random) {
        List<Consumer<JsonNode>> setters = new ArrayList<>();
        collectSetters(root, setters);
        setters.get(random.nextInt(setters.size())).accept(VALUES.get(random.nextInt(VALUES.size())));
        return root;
    }

    private static void collectSetters(JsonNode node, List<Consumer<JsonNode>> setters) {
        if (node instanceof ObjectNode object) {
            object.fieldNames().forEachRemaining(name -> setters.add(value -> object.set(name, value)));
        } else if (node instanceof ArrayNode array) {
            setters.add(value -> array.set(0, value));
        }
        node.forEach(child -> collectSetters(child, setters));
    }
}
