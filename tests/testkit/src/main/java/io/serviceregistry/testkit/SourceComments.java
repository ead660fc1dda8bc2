package io.serviceregistry.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads Javadoc comments from the main sources of the module under test, for the generated references. */
public final class SourceComments {
    private SourceComments() {}

    /**
     * Returns the comment of an enum constant or a record as one line, or an empty string if it has none.
     *
     * @param type any class in the source file that declares {@code name}
     */
    public static String of(Class<?> type, String name) throws IOException {
        String file = "src/main/java/" + type.getNestHost().getName().replace('.', '/') + ".java";
        String source = Files.readString(Path.of(file));
        Matcher end =
                Pattern.compile("\\*/\\s*(@.*\\s*)*(record )?" + name + "\\(").matcher(source);
        String comment = end.find() ? source.substring(source.lastIndexOf("/**", end.start()) + 3, end.start()) : "";
        return comment.replaceAll("\\n *\\* *", " ").strip();
    }
}
