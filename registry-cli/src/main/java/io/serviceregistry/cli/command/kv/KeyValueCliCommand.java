package io.serviceregistry.cli.command.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.apply.KeyResource;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.DeletionPreview;
import io.serviceregistry.cli.command.common.InputFile;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.outcome.CliErrorReport;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.Terminal;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.client.kv.ConditionFailedException;
import io.serviceregistry.client.kv.KeyValueStore;
import io.serviceregistry.client.kv.KeyValueTransaction;
import io.serviceregistry.client.kv.KeyWatch;
import io.serviceregistry.client.kv.StoredKey;
import io.serviceregistry.proto.v1.Verb;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kv} commands, and the base class of its subcommands. */
@Command(name = "kv", description = "Read and write the key-value store.")
public final class KeyValueCliCommand extends CommandGroup {

    /** A command on the keys of one namespace. */
    abstract static class Subcommand extends CliCommand {
        @Mixin
        NamespaceOption namespace = new NamespaceOption();

        KeyValueStore store() {
            return session.client().kv(namespace.value());
        }

        ObjectNode result() {
            return WriteResultJson.empty().put("namespace", namespace.value());
        }
    }

    /** A write of one key, which may be conditional. */
    abstract static class ConditionalWrite extends Subcommand {
        @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
        String key = "";

        @Option(
                names = "--if-revision",
                paramLabel = "N",
                description =
                        "Compare-and-set: fail unless the key was last written at this revision. 0 means that it must not exist.")
        @Nullable
        Long revision;

        @Option(
                names = "--if-held",
                paramLabel = "LOCK=TOKEN",
                description = "Fail unless the lock is held with this fencing token.")
        private @Nullable String held;

        /** Commits a write together with the conditions, and prints the result. */
        void commit(String verb, ObjectNode json, Consumer<KeyValueTransaction> write) {
            KeyValueTransaction transaction = store().transaction();
            if (revision != null) {
                transaction.ifRevision(key, revision);
            }
            if (held != null) {
                if (!held.matches(".+=[0-9]{1,18}")) {
                    throw new IllegalArgumentException("--if-held: '" + held + "' (expected: LOCK=TOKEN)");
                }
                int split = held.lastIndexOf('=');
                transaction.ifHeld(held.substring(0, split), Long.parseLong(held.substring(split + 1)));
            }
            write.accept(transaction);
            long written;
            try {
                written = transaction.commit();
            } catch (ConditionFailedException e) {
                throw new ConditionFailedException(failedCondition(e) + "; nothing was changed", e.details(), e);
            }
            session.print(
                    json.put("key", key).put("revision", written),
                    verb + ' ' + TerminalEscaper.escape(key) + ": revision " + written);
        }

        /** Names the option whose condition failed. The registry reports only its position in the transaction. */
        private String failedCondition(ConditionFailedException failure) {
            if (revision == null || !"0".equals(failure.details().metadata().get("condition"))) {
                return "--if-held " + held + ": the lock is not held with this fencing token";
            }
            return "--if-revision " + revision + ": the key " + key
                    + (revision == 0 ? " already exists" : " has another revision, or does not exist");
        }
    }

    @Command(
            name = "get",
            description = {
                "Print the value of a key.",
                "A file or pipe receives exactly the stored bytes. Exits with 3 if the key does not exist."
            })
    public static final class Get extends Subcommand {
        @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
        private String key = "";

        @Override
        protected void execute() {
            StoredKey entry = store().get(key)
                    .orElseThrow(() -> new CliException(
                            CliExitCode.NOT_FOUND,
                            "KEY_NOT_FOUND",
                            "no key " + key + " in namespace " + namespace.value()));
            session.print(result().setAll(StoredKeyJson.of(entry)), () -> {
                if (Boolean.getBoolean("registryctl.tty")) {
                    session.terminal()
                            .print(entry.text()
                                    .lines()
                                    .map(TerminalEscaper::escape)
                                    .toList());
                } else {
                    session.terminal().write(entry.value());
                }
            });
        }
    }

    @Command(name = "put", description = "Write a key.")
    public static final class Put extends ConditionalWrite {
        private static final Pattern UNREACHABLE_BY_URL = Pattern.compile("(^|/)(/|\\.\\.?(/|$))");

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "VALUE",
                description = "The value, as text. If it starts with -, put -- before it.")
        private @Nullable String value;

        @Option(
                names = "--file",
                paramLabel = "FILE",
                description = "Read the value from this file, or from standard input if it is -.")
        private @Nullable String file;

        @Option(
                names = "--flags",
                paramLabel = "N",
                description = "Unsigned 64-bit number to store with the value. Default: 0.")
        private BigInteger flags = BigInteger.ZERO;

        @Override
        protected void execute() {
            if (!ConsulExportFile.isUnsignedLong(flags)) {
                throw new IllegalArgumentException("--flags: " + flags + " (expected: an unsigned 64-bit number)");
            }
            byte[] bytes = bytes();
            commit("Wrote", result(), transaction -> transaction.put(key, bytes, flags.longValue()));
            if (UNREACHABLE_BY_URL.matcher(key).find()) {
                session.terminal()
                        .notice(
                                "warning: Consul clients cannot read a key that starts with a slash, or has //, ./ or ../ in its path");
            }
        }

        private byte[] bytes() {
            if (value != null && file == null) {
                // 'consul kv put' reads standard input or a file for these two forms.
                if (value.equals("-") || value.startsWith("@")) {
                    throw new IllegalArgumentException(
                            "VALUE is - or starts with @: use --file - for standard input, or --file FILE. To store such a text itself, pipe it to --file -");
                }
                return value.getBytes(UTF_8);
            }
            if (value != null || file == null) {
                throw new IllegalArgumentException("expected either VALUE or --file");
            }
            byte[] content = InputFile.read(file, in -> in.readNBytes(KeyResource.MAX_VALUE_BYTES + 1));
            if (content.length > KeyResource.MAX_VALUE_BYTES) {
                throw new IllegalArgumentException("--file: too large (expected: at most 512 KiB)");
            }
            return content;
        }
    }

    @Command(
            name = "delete",
            description =
                    "Delete a key, or all keys with a prefix. Idempotent: if there are none, it says so and succeeds.")
    public static final class Delete extends ConditionalWrite {
        @Option(names = "--prefix", description = "Delete all keys that start with KEY. An empty KEY also needs --all.")
        private boolean prefix;

        @Option(names = "--all", description = "Allow an empty prefix, which deletes every key of the namespace.")
        private boolean all;

        @Option(names = "--dry-run", description = "List the keys, and delete nothing. Conditions are not checked.")
        private boolean dryRun;

        @Override
        protected void execute() {
            if (prefix && revision != null) {
                throw new IllegalArgumentException("--prefix and --if-revision are mutually exclusive");
            }
            if (prefix && key.isEmpty() && !all) { // most likely an unset shell variable
                throw new IllegalArgumentException(
                        "an empty prefix deletes every key of the namespace: confirm with --all");
            }
            if (dryRun) {
                DeletionPreview keys = preview();
                DeletionPreview.printDryRun(session, result().put("key", key), "would delete " + keys, keys);
            } else {
                DeletionPreview keys = preview();
                commit(
                        verb(keys),
                        keys.addCount(result()),
                        prefix ? transaction -> transaction.deletePrefix(key) : transaction -> transaction.delete(key));
            }
        }

        private String verb(DeletionPreview keys) {
            List<String> names = keys.names();
            if (names != null && names.isEmpty()) {
                return "Nothing changed: namespace " + namespace.value() + " has no key"
                        + (prefix ? " with prefix" : "");
            }
            return prefix ? "Deleted " + keys + " with prefix" : names == null ? "Deleted, if it existed," : "Deleted";
        }

        private DeletionPreview preview() {
            return DeletionPreview.read(
                    session,
                    dryRun,
                    "key",
                    Rules.of(Set.of(Verb.VERB_KV_READ), namespace.value(), prefix ? key + '*' : key),
                    () -> (prefix ? store().list(key).stream() : store().get(key).stream()).map(StoredKey::key));
        }
    }

    @Command(name = "list", description = "List keys. The JSON output includes their values.")
    public static final class ListAll extends Subcommand {
        @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "List only keys that start with this text.")
        private String prefix = "";

        @Override
        protected void execute() {
            List<StoredKey> entries = store().list(prefix);
            ObjectNode json = result();
            ArrayNode keys = json.putArray("keys");
            TextTable table = new TextTable("KEY", "BYTES", "REVISION", "SESSION");
            for (StoredKey entry : entries) {
                keys.add(StoredKeyJson.of(entry));
                table.row(
                        entry.key(),
                        entry.value().length,
                        entry.modifiedRevision(),
                        entry.sessionId() == 0 ? "" : entry.sessionId());
            }
            session.print(json, () -> session.terminal().print(table));
        }
    }

    @Command(
            name = "watch",
            description = {
                "Watch keys for changes.",
                "Prints the current keys, then every change, until interrupted. If a node fails, the watch resumes on another node."
            })
    public static final class Watch extends Subcommand implements KeyWatch.Listener {
        @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Watch only keys that start with this text.")
        private String prefix = "";

        private final CompletableFuture<RegistryException> refused = new CompletableFuture<>();

        @Override
        protected void execute() throws IOException, InterruptedException {
            Terminal.Reader reader = session.terminal().reader();
            try (RegistryClient client = session.connectLongLived()) {
                client.kv(namespace.value()).watch(prefix, this); // closed with the client
                while (reader.isPresent()) {
                    if (refused.isDone()) {
                        throw refused.join();
                    }
                    session.clock().sleep(Terminal.Reader.CHECK_INTERVAL);
                }
            }
        }

        @Override
        public void changed(List<StoredKey> written, List<String> deleted) {
            ObjectNode json = result();
            List<String> lines = new ArrayList<>();
            ArrayNode writtenJson = json.putArray("written");
            ArrayNode deletedJson = json.putArray("deleted");
            for (String key : deleted) {
                deletedJson.add(key);
                lines.add(TerminalEscaper.escape("DELETE " + key));
            }
            for (StoredKey entry : written) {
                writtenJson.add(StoredKeyJson.of(entry));
                lines.add(TerminalEscaper.escape("PUT " + entry.key() + " = " + entry.text()));
            }
            session.print(json, () -> session.terminal().print(lines));
        }

        @Override
        public void failed(RegistryException error) {
            if (error instanceof AccessRefusedException) {
                refused.complete(error);
            } else {
                session.terminal().notice(CliErrorReport.of(error).line() + "; retrying");
            }
        }
    }

    @Command(name = "export", description = "Print keys in the JSON format of 'consul kv export'.")
    public static final class Export extends Subcommand {
        @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Export only keys that start with this text.")
        private String prefix = "";

        @Override
        protected void execute() {
            List<StoredKey> entries = store().list(prefix);
            session.terminal().write("[".getBytes(UTF_8));
            String separator = "\n  ";
            for (StoredKey entry : entries) {
                session.terminal()
                        .write((separator + TerminalEscaper.json(ConsulExportFile.toJson(entry))).getBytes(UTF_8));
                separator = ",\n  ";
            }
            session.terminal().write("\n]\n".getBytes(UTF_8));
        }
    }
}
