package io.serviceregistry.node.api.search;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A text search for instances, such as {@code payments tag:canary host:"10.0.0.7"}. Immutable.
 *
 * <p>An instance must match every term, ignoring case. A term matches a substring, or the whole value if it has double quotes. A prefix
 * such as {@code tag:} restricts a term to one field.
 */
public final class SearchQuery {
    static final int MAX_BYTES = 512;
    static final int MAX_TERMS = 8;

    /** A run of characters without white space, except inside double quotes. The closing quote is optional. */
    private static final Pattern TERM = Pattern.compile("(?:[^\\s\"]++|\"[^\"]*+\"?)++");

    private enum Field {
        ANY,
        NAMESPACE,
        SERVICE,
        ID,
        ZONE,
        STATUS,
        TAG,
        HOST,
        ADDRESS,
        META;

        String prefix() {
            return lower(name()) + ':';
        }
    }

    private final List<Term> terms;

    private SearchQuery(List<Term> terms) {
        this.terms = terms;
    }

    /**
     * Parses a query. An empty query matches every instance.
     *
     * @param parameter the name of the request parameter, for error messages
     * @throws FieldValidationException if the query is too long or has too many terms
     */
    public static SearchQuery parse(String parameter, String text) {
        FieldValidator.text(parameter, text, MAX_BYTES);
        List<Term> terms = TERM.matcher(lower(text).replace("status:out of service", "status:out_of_service"))
                .results()
                .map(MatchResult::group)
                .map(Term::parse)
                .toList();
        if (terms.size() > MAX_TERMS) {
            throw FieldValidationException.describing(
                    parameter, terms.size() + " terms", "at most " + MAX_TERMS + " terms");
        }
        return new SearchQuery(terms);
    }

    /** Uses the status that the UI shows, which distinguishes the expired instances that self-preservation retains from the others. */
    boolean matches(InstanceView instance) {
        InstanceSpec spec = instance.instance().spec();
        return instance.status() == EffectiveStatus.LAPSED
                ? matches(spec, instance.preserved() ? "held" : "lapsed", "expired")
                : matches(spec, instance.status().name());
    }

    /** Matches the fields that the history keeps of a removed instance. Its status is "removed", and after a crash also "crashed". */
    boolean matches(ChangeHistoryRecord removal) {
        String endpoint = removal.trace().endpoint();
        return matches(
                InstanceSpec.builder(removal.key())
                        .zone(removal.trace().zone())
                        .endpoints(endpoint.isEmpty() ? List.of() : List.of(new Endpoint("", endpoint)))
                        .build(),
                removal.trace().crashed() ? new String[] {"removed", "crashed"} : new String[] {"removed"});
    }

    private boolean matches(InstanceSpec spec, String... statuses) {
        for (Term term : terms) {
            if (!term.matches(spec, statuses)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the tags, metadata entries and secondary addresses of an instance that match a term, to explain why it was found. */
    Stream<String> matchedValues(InstanceSpec spec) {
        return terms.stream()
                .flatMap(term -> Stream.of(
                                spec.tags().stream().filter(term::matchesTag),
                                spec.metadata().entrySet().stream()
                                        .filter(term::matchesMetadata)
                                        .map(entry -> entry.getKey() + '=' + entry.getValue()),
                                spec.endpoints().stream()
                                        .skip(1)
                                        .filter(term::matchesEndpoint)
                                        .map(Endpoint::uri))
                        .flatMap(values -> values))
                .distinct();
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    /** One term of a query. {@code text} is in lower case, without the field prefix and quotes. */
    private record Term(Field field, String text, boolean exact) {
        static Term parse(String token) {
            Field field = Stream.of(Field.values())
                    .filter(each -> each != Field.ANY && token.startsWith(each.prefix()))
                    .findFirst()
                    .orElse(Field.ANY);
            String value =
                    field == Field.ANY ? token : token.substring(field.prefix().length());
            String text = value.replace("\"", "");
            return new Term(field, field == Field.STATUS ? text.replaceAll("[ -]", "_") : text, value.contains("\""));
        }

        boolean matches(InstanceSpec spec, String[] statuses) {
            return switch (field) {
                case NAMESPACE -> accepts(spec.key().service().namespace());
                case STATUS -> any(Arrays.asList(statuses), this::accepts) || any(spec.checks(), this::matchesCheck);
                default ->
                    (covers(Field.SERVICE) && accepts(spec.key().service().service()))
                            || (covers(Field.ID) && accepts(spec.key().instanceId()))
                            || (covers(Field.ZONE) && accepts(spec.zone()))
                            || any(spec.tags(), this::matchesTag)
                            || any(spec.endpoints(), this::matchesEndpoint)
                            || any(spec.metadata().entrySet(), this::matchesMetadata);
            };
        }

        /** A stream for each field of each instance would take longer than the comparisons. */
        private static <T> boolean any(Iterable<T> values, Predicate<T> matches) {
            for (T value : values) {
                if (matches.test(value)) {
                    return true;
                }
            }
            return false;
        }

        /** Requires the whole status, so that "warn" finds no instance that is down and has a check in WARNING. */
        private boolean matchesCheck(HealthCheck check) {
            return check.status().name().equalsIgnoreCase(text);
        }

        boolean matchesTag(String tag) {
            return covers(Field.TAG) && accepts(tag);
        }

        boolean matchesEndpoint(Endpoint endpoint) {
            String uri = endpoint.uri();
            // Parsing is expensive, so the host is extracted only from addresses that contain the text.
            return (covers(Field.ADDRESS) && accepts(uri))
                    || (covers(Field.HOST)
                            && lower(uri).contains(text)
                            && accepts(ParsedEndpoint.of(uri).host()));
        }

        /** Matches the key, the value, or both if the text has the form {@code key=value}. In that form, the key must be complete. */
        boolean matchesMetadata(Map.Entry<String, String> entry) {
            if (!covers(Field.META)) {
                return false;
            }
            String key = entry.getKey();
            boolean namesKey = text.startsWith("=", key.length()) && text.regionMatches(true, 0, key, 0, key.length());
            return (namesKey && accepts(entry.getValue(), text.substring(key.length() + 1)))
                    || accepts(key)
                    || accepts(entry.getValue());
        }

        private boolean covers(Field candidate) {
            return field == Field.ANY || field == candidate;
        }

        private boolean accepts(String value) {
            return accepts(value, text);
        }

        private boolean accepts(String value, String wanted) {
            return exact ? lower(value).equals(wanted) : lower(value).contains(wanted);
        }
    }
}
