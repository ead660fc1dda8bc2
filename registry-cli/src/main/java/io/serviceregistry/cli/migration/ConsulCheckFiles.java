package io.serviceregistry.cli.migration;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.text.ConsulJson;
import io.serviceregistry.internal.file.InvalidTextException;
import io.serviceregistry.internal.file.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The definitions of the checks that were registered through the API of Consul agents. An agent saves each one as a file in the folder
 * {@code checks} of its data directory, and its API does not return them.
 */
public final class ConsulCheckFiles {
    private record CheckKey(String node, String id) {}

    private final Map<CheckKey, ObjectNode> definitions = new HashMap<>();

    private ConsulCheckFiles() {}

    public static ConsulCheckFiles read(List<Path> dataDirectories) {
        ConsulCheckFiles files = new ConsulCheckFiles();
        for (Path directory : dataDirectories) {
            Path folder = directory.resolve("checks");
            try (Stream<Path> listed = Files.list(folder)) {
                // Other names are those of the folder "state" and of unfinished writes.
                for (Path file : listed.filter(
                                each -> String.valueOf(each.getFileName()).matches("\\p{XDigit}+"))
                        .toList()) {
                    files.add(file);
                }
            } catch (IOException e) {
                throw new CliException(
                        CliExitCode.USAGE,
                        "NO_FOLDER",
                        "cannot read " + folder + ": " + e.getClass().getSimpleName()
                                + " (expected: the data_dir of a Consul agent through whose API a check was registered)");
            }
        }
        return files;
    }

    /** Returns the definition of a check, with the fields of {@code agent/check/register}. */
    Optional<ObjectNode> find(String node, String checkId) {
        return Optional.ofNullable(definitions.get(new CheckKey(node, checkId)));
    }

    private void add(Path file) throws IOException {
        try {
            JsonNode saved = ConsulJson.READER.readTree(TextFileReader.read(file));
            if (saved.path("ChkType") instanceof ObjectNode definition) {
                definitions.put(
                        new CheckKey(
                                saved.at("/Check/Node").asText(),
                                saved.at("/Check/CheckID").asText()),
                        definition);
            }
        } catch (InvalidTextException e) {
            throw new CliException(CliExitCode.USAGE, "INVALID_FILE", file + ": " + e.getMessage());
        } catch (JsonProcessingException e) { // its message could quote the token in the file
            throw new CliException(CliExitCode.USAGE, "INVALID_FILE", file + " " + ConsulJson.describe(e));
        }
    }
}
