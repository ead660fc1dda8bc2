package io.serviceregistry.cli.recording;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Replaces the values that differ between two runs with placeholders. Field names and the quotes around a value stay. So does a zero, unless
 * chance decides whether the value is zero, so that a recording shows if a field is no longer set.
 */
final class Normalizer {
    private static final String DURATION = "(?:\\d+(?:\\.\\d+)?(?:ms|s|m|h))+";
    private static final String JSON_STRING = "\"(?:[^\"\\\\]++|\\\\.)*+\"";

    /** Lease ids, fencing tokens and the revisions of keys count up from the founding id of their cluster. */
    private static final Pattern COUNTER = Pattern.compile("(?<!\\.)\\b\\d{16}\\b");

    private static final int MAX_COUNT = 1_000;
    private static final Pattern REPORTS =
            Pattern.compile("(?<=\"reports\":\\{)(?:,?" + JSON_STRING + ':' + JSON_STRING + ")*+");
    private static final Set<String> VARYING_COLUMNS =
            Set.of("LOG INDEX", "AGREED AT", "DIGEST", "UPTIME", "AGE", "ROUND TRIP");

    private static final List<Rule> RULES = List.of(
            field("\\w*(?:_at|_at_unix|_time|now_unix|since|wall)_millis", "[1-9]\\d*", "<time>"),
            field("(?:lease_remaining|remaining|uptime|recorded)_millis", "[1-9]\\d*", "<duration>"),
            field("age_millis|idle_millis|round_trip_millis|uptime_seconds|LastContact", "\\d+", "<duration>"),
            field("(?:log|commit|compared|agreed)_index", "[1-9]\\d*", "<index>"),
            // Which caller is the busiest depends on how often the scripts have polled.
            field("requests_per_second", "[\\d.]+", "<rate>"),
            new Rule("(\"callers\":\\[)\\{[^]]*\"max_uncounted_requests\"[^]]*", "$1<caller>"),
            new Rule("(?m)^CALLER +ADDRESS +PROTOCOL +OPERATION +REQ/S +REQUESTS +ERRORS\n.*", "<table of one caller>"),
            new Rule("[\\d.]+( requests per second)", "<rate>$1"),
            field("command_index", "\\d+", "<index>"),
            field("resume_tag|members_version|etag", "[1-9]\\d*", "<tag>"),
            field("(?:state_)?digest", "\\p{XDigit}{16}", "<digest>"),
            field("content", "[\\w+/=]+", "<backup>"),
            field("bytes", "\\d{4,}", "<size>"),
            new Rule("(x-registry-age-millis: |x-consul-lastcontact: |retry: )\\d+", "$1<duration>"),
            new Rule("(x-consul-index: )[1-9]\\d*", "$1<index>"),
            new Rule("(etag: (?:W/)?)\"[^\"]+\"", "$1<tag>"),
            // The timestamps of Eureka, and the indexes of Consul, which derive from the founding id.
            new Rule("(?<!\\.)\\b\\d{13,14}\\b", "<number>"),
            new Rule("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "<time>"),
            new Rule("\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}", "<uuid>"),
            new Rule("\\p{XDigit}{64}", "<sha256>"),
            new Rule(DURATION + "( ago| old)", "<duration>$1"),
            new Rule("((?:PASSING|WARNING|CRITICAL) for )" + DURATION, "$1<duration>"),
            // The scripts give everything a lifetime of one or two hours.
            new Rule("\\b(?:1h[45]\\dm|[45]\\dm(?:\\d+s)?)\\b", "<remaining>"),
            new Rule("(registry time )\\d+", "$1<time>"),
            new Rule("(log index +)\\d+", "$1<index>"),
            new Rule("(state digest +)\\p{XDigit}{16}", "$1<digest>"),
            new Rule("(?m)^(bytes +)\\d{4,}", "$1<size>"),
            new Rule("\\(\\d{4,} bytes\\)", "(<size> bytes)"),
            // A membership command prints this progress only if the call is still running when it first polls.
            new Rule("(?m)^! \\w+: log indexes: .*\n", ""));

    private record Rule(Pattern pattern, String replacement) {
        Rule(String pattern, String replacement) {
            this(Pattern.compile(pattern), replacement);
        }
    }

    private final List<Rule> rules = new ArrayList<>();
    private final Map<String, Long> foundingIds;

    /**
     * Creates the normalizer for one node.
     *
     * @param places the folders and addresses, by name
     * @param foundingIds the founding id of each cluster, by name
     * @param version the version of the build, without its commit
     */
    Normalizer(Map<String, String> places, Map<String, Long> foundingIds, String version) {
        this.foundingIds = foundingIds;
        places.forEach((name, place) -> {
            rules.add(new Rule(Pattern.quote(place), "\\$" + name));
            rules.add(field("Port", Pattern.quote(place.replace("127.0.0.1:", "")) + "\\b", "<port of " + name + '>'));
        });
        rules.add(new Rule(Pattern.quote(version) + "(?:\\+\\w+(?:[.-]\\w+)*)?", "<version>"));
        rules.addAll(RULES);
    }

    String normalize(String response) {
        String text = REPORTS.matcher(response)
                .replaceAll(reports ->
                        reports.group().replaceAll('(' + JSON_STRING + "):" + JSON_STRING, "$1:\"<report>\""));
        text = COUNTER.matcher(text).replaceAll(number -> relativeToItsCluster(Long.parseLong(number.group())));
        for (Rule rule : rules) {
            text = rule.pattern().matcher(text).replaceAll(rule.replacement());
        }
        // The width of a column follows its values, so only a table without placeholders keeps its alignment.
        return (text.equals(response) ? text : withoutVaryingColumns(text)).stripTrailing();
    }

    private String relativeToItsCluster(long number) {
        return foundingIds.entrySet().stream()
                .filter(id -> number >= id.getValue() && number < id.getValue() + MAX_COUNT)
                .map(id -> '<' + id.getKey() + '+' + (number - id.getValue()) + '>')
                .findFirst()
                .orElse(String.valueOf(number));
    }

    private static String withoutVaryingColumns(String text) {
        List<String[]> rows =
                text.lines().map(line -> line.split("(?<=\\S) {2,}", -1)).toList();
        String[] header = {};
        for (String[] cells : rows) {
            if (cells.length != header.length) {
                header = cells;
                continue;
            }
            for (int i = 0; i < cells.length; i++) {
                if (VARYING_COLUMNS.contains(header[i]) && !cells[i].equals("-")) {
                    cells[i] = "<varies>";
                }
            }
        }
        return rows.stream().map(cells -> String.join("  ", cells)).collect(joining("\n"));
    }

    private static Rule field(String name, String value, String placeholder) {
        return new Rule("(\"(?:" + name + ")\":\"?)" + value, "$1" + placeholder);
    }
}
