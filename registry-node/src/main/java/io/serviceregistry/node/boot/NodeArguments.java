package io.serviceregistry.node.boot;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.DurationFormat;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.datadir.RestoreOptions;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import java.time.Duration;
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
 * @param restore the options of a restore or a recovery
 * @param start whether to run the node after a recovery
 */
record NodeArguments(Mode mode, String config, String file, RestoreOptions restore, boolean start) {
    static final String USAGE = "usage: registry-node --config FILE [--salvage BACKUP | --recover BACKUP [--beside-old]"
            + " [--lock-wait DURATION] [--start] | --restore BACKUP [--beside-old] [--lock-wait DURATION]"
            + " | --export-log FILE | --check]";

    private static final String CONFIG = "--config";
    private static final String BESIDE_OLD = "--beside-old";
    private static final String START = "--start";
    private static final String LOCK_WAIT = "--lock-wait";

    /** Longer than any session can last without a renewal. */
    private static final Duration MAX_LOCK_WAIT = Duration.ofHours(72);

    /** The command that the process runs. */
    enum Mode {
        RUN(""),
        VERSION("--version"),
        HELP("--help"),
        CHECK("--check"),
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
        String lockWait = options.get(LOCK_WAIT);
        require(
                lockWait == null || mode == Mode.RECOVER || mode == Mode.RESTORE,
                LOCK_WAIT + " needs --recover or --restore");
        require(!start || mode == Mode.RECOVER, START + " needs --recover");
        return new NodeArguments(
                mode,
                options.getOrDefault(CONFIG, ""),
                options.getOrDefault(mode.option, ""),
                new RestoreOptions(besideOld, lockWait == null ? null : lockWait(lockWait)),
                start);
    }

    private static Duration lockWait(String text) throws StartException {
        try {
            Duration wait = text.equals("0") ? Duration.ZERO : DurationFormat.parse(LOCK_WAIT, text);
            require(
                    wait.compareTo(MAX_LOCK_WAIT) <= 0,
                    LOCK_WAIT + " must be at most " + MAX_LOCK_WAIT.toHours() + "h");
            return wait;
        } catch (ConfigException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    private static Map<String, String> options(Iterator<String> args) throws StartException {
        Map<String, String> options = new HashMap<>();
        while (args.hasNext()) {
            String[] option = args.next().split("=", 2);
            String name = option[0];
            String value = "";
            switch (name) {
                case "--version", "--help", "--check", BESIDE_OLD, START ->
                    require(option.length == 1, name + " takes no value");
                case CONFIG, LOCK_WAIT, "--salvage", "--recover", "--restore", "--export-log" -> {
                    if (option.length == 2) {
                        value = option[1];
                    } else if (args.hasNext()) {
                        value = args.next();
                    }
                    require(
                            !value.isEmpty() && !value.startsWith("--"),
                            name + (name.equals(LOCK_WAIT) ? " needs a duration" : " needs a file"));
                    require(
                            !value.equals("-")
                                    || !List.of(CONFIG, "--export-log").contains(name),
                            name + " cannot use standard input or output");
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
