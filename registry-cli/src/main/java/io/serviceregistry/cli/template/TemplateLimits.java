package io.serviceregistry.cli.template;

import com.samskivert.mustache.BasicCollector;
import java.io.StringWriter;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Limits the depth, the work and the output of one template, which JMustache does not. It recurses for each section, and nested sections
 * multiply their iterations. As the template's collector, this class reads only maps and lists; the default calls methods by reflection.
 * Not thread-safe.
 */
final class TemplateLimits extends BasicCollector {
    /** Maximum depth of sections. Real templates have fewer than ten levels. */
    static final int MAX_DEPTH = 64;

    /** Maximum number of sections that one rendering enters: a hundred for each instance of the largest service. */
    static final int MAX_ITERATIONS = 10_000_000;

    /** Maximum number of characters in a rendered file. */
    static final int MAX_OUTPUT = 64 << 20;

    private final Function<String, RuntimeException> error;
    private int iterations;

    /** {@code error} returns the exception for the description of an exceeded limit. */
    TemplateLimits(Function<String, RuntimeException> error) {
        this.error = error;
    }

    /** Throws if the sections of a template are nested too deeply. */
    void checkDepth(String text) {
        String open = "{{";
        String close = "}}";
        int depth = 0;
        int start = text.indexOf(open);
        while (start >= 0) {
            int end = text.indexOf(close, start + open.length());
            if (end < 0) {
                return;
            }
            String tag = text.substring(start + open.length(), end).strip();
            int next = end + close.length();
            String[] delimiters =
                    tag.startsWith("=") ? tag.replace('=', ' ').strip().split("\\s+", 3) : new String[0];
            if (delimiters.length == 2) {
                open = delimiters[0];
                close = delimiters[1];
            } else if (tag.startsWith("/")) {
                depth--;
            } else if (!tag.isEmpty() && "#^<$".indexOf(tag.charAt(0)) >= 0 && ++depth > MAX_DEPTH) {
                throw error.apply("sections are nested too deeply (expected: at most " + MAX_DEPTH + " levels)");
            }
            start = text.indexOf(open, next);
        }
    }

    /** Starts a rendering, and returns the writer for its output. */
    StringWriter start() {
        iterations = 0;
        return new StringWriter() {
            @Override
            public void write(String text) {
                if (getBuffer().length() + text.length() > MAX_OUTPUT) {
                    throw error.apply("the output is too large (expected: at most " + (MAX_OUTPUT >> 20) + " MiB)");
                }
                super.write(text);
            }
        };
    }

    @Override
    public @Nullable Iterator<?> toIterator(Object value) {
        Iterator<?> elements = super.toIterator(value);
        return elements == null
                ? null
                : new Iterator<Object>() {
                    @Override
                    public boolean hasNext() {
                        return elements.hasNext();
                    }

                    @Override
                    public Object next() {
                        if (++iterations > MAX_ITERATIONS) {
                            throw error.apply("its sections repeat too often (expected: at most " + MAX_ITERATIONS
                                    + " times in all; nest fewer lists)");
                        }
                        return elements.next();
                    }
                };
    }

    @Override
    public <K, V> Map<K, V> createFetcherCache() {
        return new ConcurrentHashMap<>();
    }
}
