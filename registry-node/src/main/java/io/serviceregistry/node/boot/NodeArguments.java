package io.serviceregistry.node.boot;

import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The parsed command line of {@code registry-node}.
 *
 * @param config the configuration file; empty for {@code --version} and {@code --help}
 * @param file the file that the mode reads or writes; empty if the mode has none
 * @param besideOld whether to skip the check that the cluster from which the backup was taken is stopped
 * @param start whether to run the node after a recovery
 */
record NodeArguments(Mode mode, String config, String file, boolean besideOld, boolean start) {
    static final String USAGE = "usage: registry-node --config FILE [--salvage BACKUP | --recover BACKUP [--beside-old]"
            + " [--start] | --restore BACKUP [--beside-old] | --export-log FILE]";

    private static final String CONFIG = "--config";
    private static final String BESIDE_OLD = "--beside-old";
    private static final String START = "--start";

    /** The command that the process runs. */
    enum Mode {
        RUN(""),
        VERSION("--version"),
        HELP("--help"),
        SALVAGE("--salvage"),
        RECOVER("--recover"),
        RESTORE("--restore"),
        EXPORT_LOG("--export-log");

        private final String option;

        Mode(String option) {
            this.option = option;
        }
    }

    /** Parses options in any order, each as {@code --name VALUE} or {@code --name=VALUE}. */
    static NodeArguments parse(String... args) throws StartException {
        Map<String, String> options = options(List.of(args).iterator());
        List<Mode> modes = Stream.of(Mode.values())
                .filter(mode -> options.containsKey(mode.option))
                .toList();
        require(modes.size() <= 1, "only one command may be given");
        Mode mode = modes.isEmpty() ? Mode.RUN : modes.get(0);
        boolean besideOld = options.containsKey(BESIDE_OLD);
        boolean start = options.containsKey(START);
        require(mode == Mode.VERSION || mode == Mode.HELP || options.containsKey(CONFIG), CONFIG + " is required");
        require(
                !besideOld || mode == Mode.RECOVER || mode == Mode.RESTORE,
                BESIDE_OLD + " needs --recover or --restore");
        require(!start || mode == Mode.RECOVER, START + " needs --recover");
        return new NodeArguments(
                mode, options.getOrDefault(CONFIG, ""), options.getOrDefault(mode.option, ""), besideOld, start);
    }

    private static Map<String, String> options(Iterator<String> args) throws StartException {
        Map<String, String> options = new HashMap<>();
        while (args.hasNext()) {
            String[] option = args.next().split("=", 2);
            String name = option[0];
            String value = "";
            switch (name) {
                case "--version", "--help", BESIDE_OLD, START -> require(option.length == 1, name + " takes no value");
                case CONFIG, "--salvage", "--recover", "--restore", "--export-log" -> {
                    if (option.length == 2) {
                        value = option[1];
                    } else if (args.hasNext()) {
                        value = args.next();
                    }
                    require(!value.isEmpty() && !value.startsWith("--"), name + " needs a file");
                }
                default -> throw usageError("unknown argument " + MessageEscaper.quote(name));
            }
            require(options.put(name, value) == null, name + " is given twice");
        }
        return options;
    }

    private static void require(boolean condition, String problem) throws StartException {
        if (!condition) {
            throw usageError(problem);
        }
    }

    private static StartException usageError(String problem) {
        return new StartException(ExitCode.USAGE, problem + "; " + USAGE);
    }
}
