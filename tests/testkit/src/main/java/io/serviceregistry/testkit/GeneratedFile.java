package io.serviceregistry.testkit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Keeps generated files of the repository up to date. A check throws an {@link AssertionError} if the file differs, or rewrites the file if
 * the system property {@code generate} is set. {@code .ci/generate} sets it, and runs the tests named {@code Generated*Test}.
 */
public final class GeneratedFile {
    private static final String END = "<!-- end generated -->";

    private GeneratedFile() {}

    /** Checks the content of a whole file. */
    public static synchronized void check(String pathFromRoot, String content) {
        int line = Arrays.mismatch(read(pathFromRoot).split("\n", -1), content.split("\n", -1));
        if (line < 0) {
            return;
        }
        if (System.getProperty("generate") == null) {
            throw new AssertionError(pathFromRoot + ":" + (line + 1)
                    + " differs from the code that it is generated from: edit only the code, and run .ci/generate");
        }
        Unchecked.run(() -> Files.writeString(resolve(pathFromRoot), content));
    }

    /** Checks the text between {@code <!-- generated: NAME -->} and the next end marker. Blank lines separate it from both. */
    public static synchronized void checkSection(String pathFromRoot, String name, String content) {
        String text = read(pathFromRoot);
        String marker = "<!-- generated: " + name + " -->";
        int start = text.indexOf(marker);
        int end = text.indexOf(END, start);
        if (start < 0 || end < 0 || text.lastIndexOf("<!-- generated: ", end) != start) {
            throw new AssertionError(pathFromRoot + " needs the line " + marker + ", followed by " + END);
        }
        String section = marker + "\n\n" + content.strip() + "\n\n";
        check(pathFromRoot, text.substring(0, start) + section + text.substring(end));
    }

    private static String read(String pathFromRoot) {
        Path file = resolve(pathFromRoot);
        return Files.exists(file) ? Unchecked.get(() -> Files.readString(file)).replace("\r\n", "\n") : "";
    }

    private static Path resolve(String pathFromRoot) {
        return NodeJvmCommand.enclosingCheckout().resolve(pathFromRoot);
    }
}
