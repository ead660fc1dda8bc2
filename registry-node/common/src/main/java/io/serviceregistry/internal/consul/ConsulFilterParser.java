package io.serviceregistry.internal.consul;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Parses Consul's {@code ?filter=} expressions. Supports {@code ==}, {@code !=}, {@code [not] in}, {@code [not] contains}, {@code [not] matches} and
 * {@code is [not] empty}, combined with {@code and}, {@code or}, {@code not}, {@code any}, {@code all} and parentheses. Anything else is
 * {@linkplain ConsulFilterContext#invalid invalid}. A selector that traverses a list matches if any element matches.
 *
 * <p>The condition of {@code any} or {@code all} sees only the names that it declares. Nested ones therefore cannot multiply the cost.
 */
public final class ConsulFilterParser {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String KEY = "(\\..+)?";

    // Regular expressions for the filter selectors that each response type supports.
    public static final String NODE_SELECTORS = "ID|Node|Address|Datacenter|PeerName|(Meta|TaggedAddresses)" + KEY;
    private static final String SERVICE_FIELDS =
            "ID|Kind|Address|Port|SocketPath|Tags|EnableTagOverride|Weights\\.(Passing|Warning)"
                    + "|Connect\\.Native|Proxy\\.(DestinationService(Name|ID)|LocalService(Address|Port))"
                    + "|Ports(\\.(Name|Port|Default))?|Locality\\.(Region|Zone)|(Meta|TaggedAddresses)"
                    + KEY;
    public static final String SERVICE_SELECTORS = "Service|PeerName|" + SERVICE_FIELDS;
    public static final String CHECK_SELECTORS =
            "Node|CheckID|Name|Status|Notes|Output|Type|PeerName|Service(ID|Name|Tags)";
    public static final String CATALOG_SELECTORS = "ID|Node|Address|Datacenter|PeerName|(NodeMeta|TaggedAddresses)"
            + KEY + "|Service(Name|" + SERVICE_FIELDS + ')';
    public static final String HEALTH_SELECTORS = "Node\\.(" + NODE_SELECTORS + ")|Service\\.(" + SERVICE_SELECTORS
            + ")|Checks(\\.(" + CHECK_SELECTORS + "))?";

    private static final Pattern MAP_SELECTOR = Pattern.compile("(\\w+\\.)?\\w*(Meta|TaggedAddresses)");
    private static final Pattern LIST_SELECTOR = Pattern.compile("Checks|(\\w+\\.)?\\w*(Tags|Ports)");

    /** Maximum number of tokens in a filter. Bounds the recursion depth and the evaluation cost per instance. */
    private static final int MAX_TOKENS = 256;

    /** The steps of the budget of the {@link ConsulFilterContext} that reading and testing one field takes, apart from searching its text. */
    private static final int FIELD_STEPS = 20;

    private static final Pattern TOKEN =
            Pattern.compile("\"[^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*+\"|`[^`]*+`|[=!]=|[\\w.-]++|\\S");
    private static final Pattern VALUE = Pattern.compile("(?s)[\"`](.*)[\"`]|([\\w.-]+)");

    private final List<String> tokens;
    private final Pattern selectors;
    private final ConsulFilterContext context;
    private final ConsulFilterRegexes regexes;
    private int next;

    /** The names of the enclosing {@code any} or {@code all}, with the selector for which each stands. It is empty for a key or an index. */
    private Map<String, String> names = Map.of();

    private ConsulFilterParser(String text, String selectors, ConsulFilterContext context) {
        this.context = context;
        this.regexes = new ConsulFilterRegexes("filter", context);
        this.tokens = TOKEN.matcher(text)
                .results()
                .limit(MAX_TOKENS + 1)
                .map(MatchResult::group)
                .toList();
        this.selectors = Pattern.compile(selectors);
    }

    /** Returns the conjunction of the filters. {@code memory} reserves its estimated size in bytes, which a blocking query retains while it waits. */
    public static Predicate<JsonNode> parse(
            List<String> filters, String selectors, ConsulFilterContext context, LongConsumer memory) {
        String text = filters.size() < 2 ? String.join("", filters) : '(' + String.join(") and (", filters) + ')';
        if (text.isBlank()) {
            return row -> true;
        }
        ConsulFilterParser parser = new ConsulFilterParser(text, selectors, context);
        parser.require(parser.tokens.size() <= MAX_TOKENS, "at most " + MAX_TOKENS + " tokens");
        Predicate<JsonNode> filter = parser.parseOr();
        parser.require(parser.next == parser.tokens.size(), "and, or, or the end");
        memory.accept(text.length() + parser.regexes.estimatedBytes());
        return row -> {
            context.addRow();
            return filter.test(row);
        };
    }

    private Predicate<JsonNode> parseOr() {
        Predicate<JsonNode> first = parseAnd();
        return accept("or") ? first.or(parseOr()) : first;
    }

    private Predicate<JsonNode> parseAnd() {
        Predicate<JsonNode> first = parseTerm();
        return accept("and") ? first.and(parseAnd()) : first;
    }

    private Predicate<JsonNode> parseTerm() {
        if (accept("not")) {
            return parseTerm().negate();
        }
        if (accept("(")) {
            Predicate<JsonNode> inner = parseOr();
            require(accept(")"), ")");
            return inner;
        }
        boolean valueFirst = peek(peek(1).equals("not") ? 2 : 1).equals("in");
        if (!valueFirst && (peek(0).equals("any") || peek(0).equals("all")) && !names.containsKey(peek(0))) {
            return parseQuantifier();
        }
        Predicate<JsonNode> test = valueFirst ? parseIn() : null;
        List<String> path = selector();
        Predicate<JsonNode> ofField = test == null ? comparison() : test;
        JsonNode absent = zeroValue(path);
        return row -> select(row, path).anyMatch(field -> {
            context.spend(FIELD_STEPS);
            return ofField.test(field.isMissingNode() ? absent : field);
        });
    }

    /** Parses {@code any SELECTOR as NAME { CONDITION }}. One name is an element of a list or a key of a map; two are key and value. */
    private Predicate<JsonNode> parseQuantifier() {
        boolean any = value().equals("any");
        List<String> path = selector();
        String collection = expand(String.join(".", path));
        boolean map = MAP_SELECTOR.matcher(collection).matches();
        require((map || LIST_SELECTOR.matcher(collection).matches()) && accept("as"), "a list or map, and as");
        String first = value();
        String second = accept(",") ? value() : null;
        String keyName = map || second != null ? first : "_";
        String valueName = second != null ? second : map ? "_" : first;
        require(!keyName.equals(valueName) && accept("{"), "different names, and {");
        Map<String, String> outer = names;
        names = Map.of(keyName, "", valueName, map ? collection + ".key" : collection);
        Predicate<JsonNode> condition = parseOr();
        names = outer;
        require(accept("}"), "}");
        return row -> {
            Stream<JsonNode> scopes = select(row, path)
                    .flatMap(ConsulFilterParser::entries)
                    .map(entry ->
                            JSON.createObjectNode().put(keyName, entry.getKey()).set(valueName, entry.getValue()));
            return any ? scopes.anyMatch(condition) : scopes.allMatch(condition);
        };
    }

    private Predicate<JsonNode> parseIn() {
        String value = value();
        boolean wanted = !accept("not");
        next++;
        return field -> contains(field, value) == wanted;
    }

    private Predicate<JsonNode> comparison() {
        boolean equal = accept("==");
        if (equal || accept("!=")) {
            String value = value();
            return field -> field.asText().equals(value) == equal;
        }
        boolean is = accept("is");
        boolean wanted = !accept("not");
        if (!is && accept("matches")) {
            String pattern = value();
            Predicate<String> regex = regexes.compile(pattern);
            return field -> {
                if (field.isContainerNode()) {
                    throw context.invalid("filter", pattern, "a string to match, and not a list or map");
                }
                return regex.test(field.asText()) == wanted;
            };
        }
        require(accept(is ? "empty" : "contains"), "==, !=, in, contains, matches or is empty");
        if (is) {
            return field -> (field.isEmpty() && field.asText().isEmpty()) == wanted;
        }
        String value = value();
        return field -> contains(field, value) == wanted;
    }

    private List<String> selector() {
        require(
                isSelector(peek(0)),
                names.isEmpty()
                        ? "a selector that this endpoint supports"
                        : "a name that follows as, or a field of it");
        List<String> path = new ArrayList<>(List.of(value().split("\\.", -1)));
        if (accept("[")) {
            path.add(value());
            require(accept("]") && isSelector(String.join(".", path)), "the key of a map, and ]");
        }
        return path;
    }

    private boolean isSelector(String text) {
        return names.containsKey(text) || selectors.matcher(expand(text)).matches();
    }

    /** Replaces the name at the start of a selector with what it stands for. The result is no selector if the name is not declared. */
    private String expand(String selector) {
        if (names.isEmpty()) {
            return selector;
        }
        String name = selector.split("\\.", 2)[0];
        return names.getOrDefault(name, "") + selector.substring(name.length());
    }

    private String value() {
        Matcher value = VALUE.matcher(peek(0));
        require(value.matches(), "a word or a quoted string");
        String text = value.group(value.group(1) == null ? 2 : 1);
        if (peek(0).startsWith("\"") && text.contains("\\")) {
            try {
                text = JSON.readTree(peek(0)).asText();
            } catch (JsonProcessingException e) {
                require(false, "only the escape sequences of JSON, or a string in backticks");
            }
        }
        next++;
        return text;
    }

    /** Returns the value of a field that a response omits. Services never have Connect fields, which therefore have Go's zero values. */
    private static JsonNode zeroValue(List<String> path) {
        String selector = String.join(".", path);
        if (selector.matches("(Service\\.?)?Connect\\.Native")) {
            return BooleanNode.FALSE;
        }
        return selector.matches("(Service\\.?)?Proxy\\.LocalServicePort")
                ? IntNode.valueOf(0)
                : MissingNode.getInstance();
    }

    private static Stream<JsonNode> select(JsonNode json, List<String> path) {
        if (path.isEmpty() || json.isMissingNode()) {
            return Stream.of(json);
        }
        return json.isArray()
                ? elements(json).flatMap(each -> select(each, path))
                : select(json.path(path.get(0)), path.subList(1, path.size()));
    }

    private boolean contains(JsonNode field, String value) {
        // A search compares up to the whole value at each position, but many characters in one step.
        context.spend(field.size() + (long) field.asText().length() * value.length() / 32);
        if (field.isArray()) {
            return elements(field).anyMatch(each -> each.asText().equals(value));
        }
        return field.isObject() ? field.has(value) : field.asText().contains(value);
    }

    private static Stream<Map.Entry<String, JsonNode>> entries(JsonNode collection) {
        return collection.isArray()
                ? IntStream.range(0, collection.size()).mapToObj(i -> Map.entry(Integer.toString(i), collection.get(i)))
                : collection.properties().stream();
    }

    private static Stream<JsonNode> elements(JsonNode array) {
        return IntStream.range(0, array.size()).mapToObj(array::get);
    }

    private String peek(int ahead) {
        return next + ahead < tokens.size() ? tokens.get(next + ahead) : "";
    }

    private boolean accept(String token) {
        boolean found = peek(0).equals(token);
        next += found ? 1 : 0;
        return found;
    }

    private void require(boolean condition, String expected) {
        if (!condition) {
            throw context.invalid("filter", peek(0), expected);
        }
    }
}
