package io.serviceregistry.cli.compose;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a command in a container gets for as long as it runs. Contents travel in the environment, since other users see command lines,
 * and become files in {@code /dev/shm}, which even a read-only container may write.
 */
public final class LentCredentials {
    /** Of a file: Linux takes 128 KiB in a variable, and a byte takes four there. */
    public static final int MAX_BYTES = 32_000;

    private static final String UNPACK = """
        lent=$(mktemp -d /dev/shm/registryctl.XXXXXX); trap 'rm -r "$lent"' EXIT
        for name in $LENT_FILES; do printf %b "${!name}" > "$lent/$name"; export "$name=$lent/$name"; done
        "$@"
        """;

    private final Map<String, String> environment = new TreeMap<>();

    /** Nothing yet. */
    public LentCredentials() {}

    /** The variable will name a file with this content. */
    public void addFile(String variable, byte[] content) {
        addValue(variable, HexFormat.of().withPrefix("\\x").formatHex(content));
        environment.merge("LENT_FILES", variable, (former, more) -> former + ' ' + more);
    }

    /** The variable will have this value. */
    public void addValue(String variable, String value) {
        environment.put(variable, value);
    }

    Program.Ended exec(Program docker, String container, String... command) {
        List<String> arguments = new ArrayList<>(List.of("exec"));
        environment.keySet().forEach(variable -> arguments.addAll(List.of("--env", variable)));
        arguments.add(container);
        if (!environment.isEmpty()) {
            arguments.addAll(List.of("bash", "-ec", UNPACK, "bash"));
        }
        arguments.addAll(List.of(command));
        return docker.runWith(environment, arguments.toArray(String[]::new));
    }
}
