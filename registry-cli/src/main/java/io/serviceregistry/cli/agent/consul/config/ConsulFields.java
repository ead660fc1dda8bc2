package io.serviceregistry.cli.agent.consul.config;

import static io.serviceregistry.internal.consul.ConsulObject.normalize;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.definition.YamlOrJsonParser;
import io.serviceregistry.cli.definition.YamlValue;
import io.serviceregistry.cli.text.SecretRedactor;
import io.serviceregistry.internal.GoDurationSyntax;
import io.serviceregistry.internal.consul.ConsulHeaders;
import io.serviceregistry.internal.consul.ConsulObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The fields of one object in a Consul file or request. Names ignore case and underscores, so that {@code service_id} equals {@code
 * ServiceID}, and null means absent. An invalid value causes a {@link DefinitionException}. Not thread-safe.
 */
public final class ConsulFields implements ConsulObject {
    /** Maximum number of fields of an object, and of items of a list. */
    private static final int MAX_ITEMS = 10_000;

    private static final String REQUEST = "request";

    private final String location;
    private final List<YamlValue> fields;
    private final Set<String> read = new HashSet<>();
    private final Map<String, ConsulFields> nested = new HashMap<>();

    ConsulFields(YamlValue object) {
        this(object.location(), object.pairs(MAX_ITEMS));
    }

    private ConsulFields(String location, List<YamlValue> fields) {
        this.location = location;
        this.fields = fields.stream().filter(field -> !field.isNull()).toList();
    }

    /** Parses the body of an API request, or the result of {@link #toJson}. */
    public static ConsulFields ofRequest(String json) {
        return new ConsulFields(YamlOrJsonParser.json(REQUEST, json));
    }

    /** Returns the value of a field that may have any of the names. If it is repeated, the last non-empty value applies. */
    public Optional<YamlValue> find(String... names) {
        return all(names).stream()
                .filter(value -> !value.isText() || !value.text().isEmpty())
                .reduce((first, second) -> second);
    }

    @Override
    public String text(String name) {
        return find(name).map(YamlValue::text).orElse("");
    }

    @Override
    public boolean flag(String name) {
        return find(name).map(YamlValue::flag).orElse(false);
    }

    @Override
    public int number(String name, int defaultValue) {
        return find(name).map(value -> value.number(0, 65_535)).orElse(defaultValue);
    }

    @Override
    public long millis(String name) {
        return find(name)
                .map(value -> {
                    String text = value.text().strip();
                    boolean nanos = location.equals(REQUEST) && text.matches("[0-9]+");
                    return GoDurationSyntax.parseMillis(nanos ? text + "ns" : text)
                            .orElseThrow(() -> value.invalid("a duration such as 500ms, 10s or 1m30s"));
                })
                // Longer than any process runs, and still a valid number of nanoseconds.
                .map(millis -> Math.min(millis, Duration.ofDays(36_500).toMillis()))
                .orElse(0L);
    }

    /** Returns the namespace of this definition, or else the given one. The result is empty for the default namespace. */
    public String namespace(String otherwise) {
        String namespace = ConsulHeaders.selectNamespace(Stream.of(text("namespace"), otherwise));
        ConsulHeaders.findInvalidNamespace(namespace).ifPresent(message -> {
            throw error(message);
        });
        return namespace;
    }

    /** Returns the items of a list field. A single value is one item, and a repeated field adds its items. */
    List<YamlValue> items(String... names) {
        List<YamlValue> items = all(names).stream()
                .flatMap(value -> value.list(MAX_ITEMS).stream())
                .filter(item -> !item.isNull())
                .toList();
        // The limit also applies to the sum, which is saved and read again as one list.
        return YamlValue.ofList(location, names[0].toLowerCase(Locale.ROOT), items)
                .list(MAX_ITEMS);
    }

    @Override
    public List<String> texts(String name) {
        return items(name).stream().map(YamlValue::text).toList();
    }

    /** Returns each object of a field that is a block, a repeated block or a list. Omits those that have only empty values. */
    List<ConsulFields> objects(String... names) {
        return items(names).stream()
                .filter(ConsulFields::isSet)
                .map(ConsulFields::new)
                .toList();
    }

    @Override
    public List<ConsulFields> objects(String name) {
        return objects(new String[] {name});
    }

    /** Returns the object of a field. Repeated blocks are merged. */
    @Override
    public ConsulFields object(String name) {
        return nested.computeIfAbsent(
                normalize(name),
                unused -> new ConsulFields(
                        location,
                        items(name).stream()
                                .flatMap(each -> each.pairs(MAX_ITEMS).stream())
                                .toList()));
    }

    @Override
    public SortedMap<String, String> textMap(String name) {
        SortedMap<String, String> map = new TreeMap<>();
        object(name).entries().forEach((key, value) -> map.put(key, value.text()));
        return map;
    }

    @Override
    public <V> SortedMap<String, V> objectMap(String name, Function<ConsulObject, V> reader) {
        SortedMap<String, V> map = new TreeMap<>();
        object(name).entries().forEach((key, value) -> {
            var block = new ConsulFields(value.list(1).stream().findFirst().orElse(value));
            map.put(key, reader.apply(block));
            block.rejectUnread();
        });
        return map;
    }

    @Override
    public boolean isPresent(String name) {
        return find(name).isPresent();
    }

    /** Returns all fields by their exact names, for an object whose names are data. */
    Map<String, YamlValue> entries() {
        Map<String, YamlValue> entries = new TreeMap<>();
        fields.forEach(field -> entries.put(field.key(), field));
        entries.keySet().forEach(key -> read.add(normalize(key)));
        return entries;
    }

    @Override
    public boolean has(String name) {
        return all(name).stream().anyMatch(ConsulFields::isSet);
    }

    /** Returns the fields that have a value and were not requested by any method. */
    private List<YamlValue> unread() {
        return fields.stream()
                .filter(field -> !read.contains(normalize(field.key())) && isSet(field))
                .toList();
    }

    /** Visits the fields that were not requested, also within each {@link #object}, with their dotted names. Zero and false count as values. */
    void forEachUnread(BiConsumer<String, YamlValue> visitor) {
        Set<ConsulFields> visited = new HashSet<>();
        for (YamlValue field : fields) {
            ConsulFields object = nested.get(normalize(field.key()));
            if (object != null && visited.add(object)) {
                object.forEachUnread((name, value) -> visitor.accept(field.key() + '.' + name, value));
            } else if (!read.contains(normalize(field.key()))) {
                visitor.accept(SecretRedactor.key(field.key()), field);
            }
        }
    }

    /** Throws if a field was neither read nor listed as an argument, because its author assumes that it takes effect. */
    void rejectUnread(String... ignored) {
        Stream.of(ignored).map(ConsulObject::normalize).forEach(read::add);
        for (YamlValue field : unread()) {
            // Clients that are written for Consul Enterprise send these two.
            if (!(normalize(field.key()).matches("namespace|partition")
                    && field.text().equals("default"))) {
                throw new DefinitionException(
                        field.location(),
                        "the key " + SecretRedactor.key(field.key()) + " is unknown or not supported");
            }
        }
    }

    @Override
    public SortedMap<String, List<String>> textLists(String name) {
        SortedMap<String, List<String>> map = new TreeMap<>();
        object(name)
                .entries()
                .forEach((key, values) -> map.put(
                        key,
                        values.list(MAX_ITEMS).stream().map(YamlValue::text).toList()));
        return map;
    }

    @Override
    public boolean isInFile() {
        return !location.equals(REQUEST);
    }

    @Override
    public DefinitionException error(String message) {
        return new DefinitionException(location, message);
    }

    @Override
    public DefinitionException invalid(String field, String value, String expected) {
        return YamlValue.of(location, field, value).invalid(expected);
    }

    /** Returns the object as JSON in which every scalar is a string. */
    String toJson() {
        return toJson(YamlValue.ofMapping(location, "", fields)).toString();
    }

    private static JsonNode toJson(YamlValue value) {
        if (value.isText()) {
            return value.isNull() ? NullNode.getInstance() : TextNode.valueOf(value.text());
        }
        if (value.isList()) {
            return JsonNodeFactory.instance
                    .arrayNode()
                    .addAll(value.children().stream().map(ConsulFields::toJson).toList());
        }
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        value.children().forEach(field -> json.set(field.key(), toJson(field)));
        return json;
    }

    private List<YamlValue> all(String... names) {
        List<String> wanted = Stream.of(names).map(ConsulObject::normalize).toList();
        read.addAll(wanted);
        return fields.stream()
                .filter(field -> wanted.contains(normalize(field.key())))
                .toList();
    }

    private static boolean isSet(YamlValue value) {
        return value.isText()
                ? !value.text().matches("|0s?|false")
                : value.children().stream().anyMatch(ConsulFields::isSet);
    }
}
