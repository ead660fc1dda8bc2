package io.serviceregistry.cli.compose;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Passes credentials to one command in a container for as long as it runs. They are sent in environment variables, because other users can
 * see command lines, and are written to files in {@code /dev/shm}, which is writable even in a read-only container.
 */
public final class ContainerCredentials {
    /** Maximum size of a file in bytes. Linux limits an environment variable to 128 KiB, and each byte is encoded as four. */
    public static final int MAX_BYTES = 32_000;

    private static final String UNPACK_SCRIPT = """
        lent=$(mktemp -d /dev/shm/registryctl.XXXXXX); trap 'rm -r "$lent"' EXIT
        for name in $LENT_FILES; do printf %b "${!name}" > "$lent/$name"; export "$name=$lent/$name"; done
        "$@"
        """;

    private final Map<String, String> environment = new TreeMap<>();

    public ContainerCredentials() {}

    /** Adds an environment variable that holds the path of a temporary file with the given content. */
    public void addFile(String variable, byte[] content) {
        addValue(variable, HexFormat.of().withPrefix("\\x").formatHex(content));
        environment.merge("LENT_FILES", variable, (former, more) -> former + ' ' + more);
    }

    public void addValue(String variable, String value) {
        environment.put(variable, value);
    }

    ExternalProgram.Result exec(ExternalProgram docker, String container, String... command) {
        List<String> arguments = new ArrayList<>(List.of("exec"));
        environment.keySet().forEach(variable -> arguments.addAll(List.of("--env", variable)));
        arguments.add(container);
        if (!environment.isEmpty()) {
            arguments.addAll(List.of("bash", "-ec", UNPACK_SCRIPT, "bash"));
        }
        arguments.addAll(List.of(command));
        return docker.runWith(environment, arguments.toArray(String[]::new));
    }
}
