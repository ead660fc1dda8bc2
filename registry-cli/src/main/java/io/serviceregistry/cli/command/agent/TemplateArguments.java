package io.serviceregistry.cli.command.agent;

import io.serviceregistry.cli.command.common.FileArgument;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.template.FileTemplate;
import io.serviceregistry.internal.file.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Parses and validates the {@code TEMPLATE:FILE} arguments of the {@code template} command. */
final class TemplateArguments {
    private TemplateArguments() {}

    /** Reads the templates and returns them keyed by output file. */
    static Map<Path, FileTemplate> read(List<String> pairs, String namespace) {
        Map<Path, FileTemplate> templates = new LinkedHashMap<>();
        Set<Path> sources = new HashSet<>();
        for (String pair : pairs) {
            String[] names = pair.split(":", -1);
            if (names.length != 2 || names[0].isEmpty() || names[1].isEmpty()) {
                throw usageError(pair, "TEMPLATE:FILE, such as payments.mustache:payments.conf");
            }
            try {
                Path source = FileArgument.path(names[0]);
                FileTemplate template = new FileTemplate(names[0], TextFileReader.read(source), namespace);
                sources.add(source.toRealPath());
                if (templates.put(target(names[1]), template) != null
                        || !Collections.disjoint(sources, templates.keySet())) {
                    throw usageError(pair, "a FILE that is used only once and is not a template");
                }
            } catch (IOException e) {
                throw new CliException(
                        CliExitCode.USAGE,
                        "BAD_TEMPLATE",
                        "cannot read " + names[0] + ": "
                                + (e instanceof NoSuchFileException ? "no such file" : e.getMessage()));
            }
        }
        return templates;
    }

    /** Resolves the path of an output file. Rejects a device such as /dev/stdout, which would be replaced by a regular file. */
    private static Path target(String name) throws IOException {
        Path file = FileArgument.path(name).toAbsolutePath();
        if (Files.isRegularFile(file)) {
            return file.toRealPath();
        }
        Path folder = file.getParent();
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS) || folder == null || !Files.isDirectory(folder)) {
            throw usageError(name, "a plain file, in a directory that exists");
        }
        return folder.toRealPath().resolve(file.getFileName());
    }

    private static CliException usageError(String given, String expected) {
        return new CliException(CliExitCode.USAGE, "USAGE", "'" + given + "' (expected: " + expected + ')');
    }
}
