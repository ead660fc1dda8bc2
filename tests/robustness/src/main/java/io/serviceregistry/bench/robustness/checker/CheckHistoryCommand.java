package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.robustness.history.ExportedLog;
import io.serviceregistry.bench.robustness.history.OperationHistory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code registry-bench check} command, which runs all checkers on a recorded history. */
@Command(
        name = "check",
        mixinStandardHelpOptions = true,
        description = {
            "Checks a recorded client history against the exported Raft logs, and prints a verdict.",
            "DIR holds one *.history and the nodes' *.entries. FILE is a history alone, which allows fewer checks."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:clean",
            "1:a guarantee was violated, or a check was inconclusive",
            "2:usage error, or unreadable input"
        })
public final class CheckHistoryCommand implements Callable<Integer> {
    public static final String HISTORY_SUFFIX = ".history";

    public static final String LOG_SUFFIX = ".entries";

    /** The name of the optional file that archives the log entries committed during a run. */
    public static final String ARCHIVE_FILE = "committed.archive";

    @Parameters(paramLabel = "FILE|DIR", description = "A history file, or a directory with a history and the logs.")
    private Path path = Path.of("");

    @Override
    public Integer call() {

        try {
            RobustnessReport result = check(path);
            System.out.print(result.text());
            return result.isClean() ? 0 : 1;
        } catch (IOException | IllegalArgumentException e) {
            System.err.println("registry-bench check: " + e.getMessage());
            return 2;
        }
    }

    /** Checks a history file alone, or a directory that holds one history and the exported Raft logs of the nodes. */
    public static RobustnessReport check(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return HistoryChecker.of(OperationHistory.read(path), List.of());
        }
        List<Path> histories = files(path, HISTORY_SUFFIX);
        if (histories.size() != 1) {
            throw new IOException(
                    path + " holds " + histories.size() + " files *" + HISTORY_SUFFIX + " (expected: one)");
        }
        List<ExportedLog> logs = new ArrayList<>();
        for (Path file : files(path, LOG_SUFFIX)) {
            logs.add(ExportedLog.read(file));
        }
        Path archive = path.resolve(ARCHIVE_FILE);
        return HistoryChecker.of(
                OperationHistory.read(histories.get(0)),
                logs,
                Files.exists(archive) ? ExportedLog.read(archive).entries() : List.of());
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }
}
