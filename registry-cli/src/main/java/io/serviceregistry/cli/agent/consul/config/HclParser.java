package io.serviceregistry.cli.agent.consul.config;

import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.definition.YamlOrJsonParser;
import io.serviceregistry.cli.definition.YamlValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Parses HCL 1, the syntax of Consul's configuration files. A block becomes a mapping, and each label of a block one more level of
 * nesting. As in Consul, nothing is evaluated: {@code ${...}} in a string is plain text.
 *
 * <p>The Java libraries for HCL do not fit. hcl4j evaluates Terraform's expressions, and depends on Apache HttpClient, Commons BeanUtils
 * and Commons Net. rewrite-hcl is a part of the OpenRewrite refactoring framework.
 */
final class HclParser {
    private static final int MAX_DEPTH = 16; // Consul's settings need about six levels
    private static final Pattern IDENTIFIER = Pattern.compile("[\\p{L}_][\\p{L}\\p{Nd}_.-]*+");
    private static final Pattern NUMBER =
            Pattern.compile("-?(?:0[xX]\\p{XDigit}++|(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?)(?![\\w.])");
    private static final Pattern HEREDOC = Pattern.compile("<<(-?)([\\p{L}\\p{Nd}_]++)[ \t]*+\n");
    private static final Pattern ESCAPE = Pattern.compile(
            "\\\\(?:([abfnrtv\\\\\"])|([0-3][0-7]{2})|(x\\p{XDigit}{2}|u\\p{XDigit}{4}|U000\\p{XDigit}{5}))");
    private static final char END = 0; // a text file has no NUL character

    private final Path file;
    private final String text;
    private int position;
    private int line = 1;

    private HclParser(Path file, String text) {
        this.file = file;
        this.text = text.replace("\r\n", "\n").replace('\r', '\n');
    }

    /** Returns the top-level items as a mapping, or throws a {@link DefinitionException} that names the line and quotes no value. */
    static YamlValue parse(Path file, String text) {
        return YamlValue.ofMapping(file + ":1", "document", new HclParser(file, text).items(END, 0));
    }

    private List<YamlValue> items(char closing, int depth) {
        List<YamlValue> items = new ArrayList<>();
        int opened = line;
        while (!accept(closing)) {
            if (position == text.length()) {
                throw error("the { of line " + opened + " is not closed");
            }
            items.add(item(depth, false));
            accept(',');
        }
        return items;
    }

    private YamlValue item(int depth, boolean label) {
        requireDepth(depth);
        String location = location();
        String key = peek() == '"'
                ? string()
                : match(IDENTIFIER).orElseThrow(() -> error("expected a key")).group();
        char next = peek();
        if (next == '{' || (!label && accept('='))) {
            return value(location, key, depth);
        }
        if (next != '"' && !Character.isLetter(next)) {
            throw new DefinitionException(
                    location, "expected = or { after a key" + YamlOrJsonParser.invisibleCharacter(text));
        }
        return YamlValue.ofMapping(location, key, List.of(item(depth + 1, true)));
    }

    private YamlValue value(String location, String key, int depth) {
        requireDepth(depth);
        if (accept('{')) {
            return YamlValue.ofMapping(location, key, items('}', depth + 1));
        }
        if (!accept('[')) {
            return YamlValue.of(location, key, scalar());
        }
        List<YamlValue> items = new ArrayList<>();
        while (!accept(']')) {
            items.add(value(location(), key, depth + 1));
            if (!accept(',') && peek() != ']') {
                throw error("expected , or ] in a list");
            }
        }
        return YamlValue.ofList(location, key, items);
    }

    private String scalar() {
        if (peek() == '"') {
            return string();
        }
        return match(HEREDOC)
                .map(start -> heredoc(start.group(2), !start.group(1).isEmpty()))
                .or(() -> match(NUMBER).map(number -> decimal(number.group())))
                .or(() -> match(IDENTIFIER).map(MatchResult::group).filter(word -> word.matches("true|false")))
                .orElseThrow(() -> error("expected a value; text needs straight double quotes"));
    }

    /** Converts a hexadecimal or octal integer to decimal, and returns any other number as it is written. */
    private static String decimal(String number) {
        return number.matches("-?0([xX]\\p{XDigit}{1,15}|[0-7]{1,20})")
                ? Long.decode(number).toString()
                : number;
    }

    private String string() {
        StringBuilder value = new StringBuilder();
        int braces = 0; // within ${...}, quotes do not end the string and escapes are kept
        position++;
        while (position < text.length() && (braces > 0 || text.charAt(position) != '\n')) {
            char next = text.charAt(position);
            if (braces == 0 && next == '\\') {
                value.appendCodePoint(escape());
                continue;
            }
            if (next == '}' && braces > 0) {
                braces--;
            } else if (next == '{' && (braces > 0 || text.charAt(position - 1) == '$')) {
                braces++;
            }
            advanceTo(position + 1);
            if (next == '"' && braces == 0) {
                return value.toString();
            }
            value.append(next);
        }
        throw error("a string is not closed");
    }

    private int escape() {
        MatchResult escape =
                match(ESCAPE).orElseThrow(() -> error("an invalid escape in a string; write a backslash as \\\\"));
        if (escape.group(1) != null) {
            return "\u0007\b\f\n\r\t\u000B\\\"".charAt("abfnrtv\\\"".indexOf(escape.group(1)));
        }
        return escape.group(2) != null
                ? Integer.parseInt(escape.group(2), 8)
                : Integer.parseInt(escape.group(3).substring(1), 16);
    }

    /** Reads the lines up to the marker. The indented form removes the marker's indentation if all lines have it. */
    private String heredoc(String marker, boolean indented) {
        int opened = line - 1;
        List<String> lines = new ArrayList<>();
        while (position < text.length()) {
            String next = text.substring(position, endOfLine());
            advanceTo(Math.min(text.length(), endOfLine() + 1));
            if (next.strip().equals(marker)) {
                String indent = next.substring(0, next.indexOf(marker));
                int removed =
                        indented && lines.stream().allMatch(each -> each.startsWith(indent)) ? indent.length() : 0;
                return lines.stream()
                        .map(each -> each.substring(removed) + '\n')
                        .collect(Collectors.joining());
            }
            lines.add(next);
        }
        throw error("the heredoc of line " + opened + " is not closed");
    }

    /** Skips whitespace and comments, and returns the next character without consuming it. */
    private char peek() {
        while (position < text.length()) {
            char next = text.charAt(position);
            if (next == '#' || text.startsWith("//", position)) {
                advanceTo(endOfLine());
            } else if (text.startsWith("/*", position)) {
                int end = text.indexOf("*/", position + 2);
                if (end < 0) {
                    throw error("a comment is not closed");
                }
                advanceTo(end + 2);
            } else if (" \t\r\n".indexOf(next) >= 0) {
                advanceTo(position + 1);
            } else {
                return next;
            }
        }
        return END;
    }

    private boolean accept(char expected) {
        boolean found = peek() == expected;
        if (found && position < text.length()) {
            position++;
        }
        return found;
    }

    private Optional<MatchResult> match(Pattern token) {
        Matcher matcher = token.matcher(text).region(position, text.length());
        if (!matcher.lookingAt()) {
            return Optional.empty();
        }
        advanceTo(matcher.end());
        return Optional.of(matcher);
    }

    private int endOfLine() {
        int end = text.indexOf('\n', position);
        return end < 0 ? text.length() : end;
    }

    private void advanceTo(int end) {
        for (; position < end; position++) {
            line += text.charAt(position) == '\n' ? 1 : 0;
        }
    }

    private void requireDepth(int depth) {
        if (depth > MAX_DEPTH) {
            throw error("nested too deeply (expected: at most " + MAX_DEPTH + " levels)");
        }
    }

    private String location() {
        return file + ":" + line;
    }

    private DefinitionException error(String message) {
        return new DefinitionException(location(), message + YamlOrJsonParser.invisibleCharacter(text));
    }
}
