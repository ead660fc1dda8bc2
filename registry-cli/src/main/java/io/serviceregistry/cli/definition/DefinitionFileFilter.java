package io.serviceregistry.cli.definition;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Decides by name which files of a folder are read as definitions, in which order, and which skipped files are reported. */
public final class DefinitionFileFilter {
    private static final Pattern DEFINITION = Pattern.compile("(?i)[^.].*\\.(ya?ml|json)");

    /** Files that are skipped without a warning: hidden files, backups, disabled files, notes, and scripts and keys of check commands. */
    private static final Pattern SILENTLY_IGNORED = Pattern.compile(
            "(?i)[.#].*|readme.*|.*~|.*\\.(bak|old|orig|sw.|tmp|dpkg-\\w+|rpm\\w+|disabled|off|example|sample|md|log|sh|py|pem|crt|key|jks)");

    private static final Pattern COPY =
            Pattern.compile("(?i)(?<![a-z])(copy|kopie|copie|copia|old|bak|backup|orig)(?![a-z])|\\(\\d+\\)");
    private static final int MAX_LISTED = 10;

    /** An original sorts before its copies: {@code web.yaml} before {@code web - Copy.yaml}, {@code web-2.yaml} and {@code old-web.yaml}. */
    static final Comparator<Path> ORIGINALS_FIRST = Comparator.<Path, Boolean>comparing(
                    file -> COPY.matcher(name(file)).find())
            .thenComparing(file -> name(file).replaceFirst("\\.[^.]*$", ""))
            .thenComparing(Comparator.naturalOrder());

    private DefinitionFileFilter() {}

    public static boolean isDefinition(Path file) {
        return DEFINITION.matcher(name(file)).matches();
    }

    /** Returns true if a file is not read as a definition although its author may expect it to be. */
    public static boolean isSkipped(Path file) {
        String name = name(file);
        if (isDefinition(file) || SILENTLY_IGNORED.matcher(name).matches()) {
            return false;
        }
        // Every file on a Windows mount is executable, so only an executable without an extension counts as a program.
        return Files.isRegularFile(file) && (name.contains(".") || !Files.isExecutable(file));
    }

    static String describeSkipped(Path folder, List<Path> files) {
        boolean hcl = files.stream().anyMatch(file -> name(file).matches("(?i).*\\.hcl"));
        return folder + ": skipped "
                + files.stream()
                        .limit(MAX_LISTED)
                        .map(DefinitionFileFilter::name)
                        .collect(Collectors.joining(", "))
                + (files.size() > MAX_LISTED ? " and " + (files.size() - MAX_LISTED) + " more" : "")
                + " (expected: *.yaml, *.yml or *.json" + (hcl ? " with " + DefinitionReader.FORMAT_HINT : "") + ')';
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
