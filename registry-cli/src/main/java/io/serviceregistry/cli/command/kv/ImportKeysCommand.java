package io.serviceregistry.cli.command.kv;

import io.serviceregistry.cli.apply.BulkWrites;
import io.serviceregistry.cli.command.common.InputFile;
import io.serviceregistry.cli.output.ProgressLine;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.kv.KeyValueTransaction;
import io.serviceregistry.client.kv.StoredKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kv import} command. */
@Command(
        name = "import",
        description = {
            "Import keys from the output of 'consul kv export' or 'kv export'.",
            "Validates the whole file first, and then writes as fast as the rate limit allows. Overwrites existing keys, and deletes none. It is safe to repeat."
        })
public final class ImportKeysCommand extends KeyValueCliCommand.Subcommand {

    @Parameters(index = "0", paramLabel = "FILE", description = "File to import, or - for standard input.")
    private String file = "";

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Text to prepend to every key, such as team-a/.")
    private @Nullable String prefix;

    @Override
    protected void execute() {
        if (prefix != null && prefix.isBlank()) { // most likely an unset shell variable
            throw new IllegalArgumentException("--prefix: empty (expected: a text such as team-a/, or no such option)");
        }
        // 'consul kv import' names its file as @FILE.
        String name = file.startsWith("@") && !Files.exists(Path.of(file)) ? file.substring(1) : file;
        List<StoredKey> entries =
                new ArrayList<>(InputFile.read(name, in -> ConsulExportFile.read(in, prefix == null ? "" : prefix)));
        // Only the registry knows its kv.max-value-size. The largest value goes first, so that it is rejected before
        // anything is written.
        entries.stream()
                .max(Comparator.comparingInt(entry -> entry.value().length))
                .ifPresent(largest -> Collections.swap(entries, 0, entries.indexOf(largest)));
        long totalBytes = size(entries);
        long bytes = 0;
        int imported = 0;
        try (ProgressLine progress = session.progress()) {
            while (imported < entries.size()) {
                int count = writeBatch(entries.subList(imported, entries.size()));
                bytes += size(entries.subList(imported, imported + count));
                imported += count;
                progress.bytes("Importing", bytes, totalBytes);
            }
        } catch (RegistryException e) {
            throw new RegistryException(
                    "stopped at key " + entries.get(imported).key() + ", after " + imported + " of " + entries.size()
                            + " keys: " + e.getMessage(),
                    e.details(),
                    e);
        }
        session.print(result().put("imported", imported), "Imported " + imported + (imported == 1 ? " key" : " keys"));
    }

    private static long size(List<StoredKey> entries) {
        return entries.stream()
                .mapToLong(entry -> entry.key().length() + entry.value().length)
                .sum();
    }

    /** Writes the first entries in one transaction, and returns their number. */
    private int writeBatch(List<StoredKey> entries) {
        KeyValueTransaction batch = store().transaction();
        int count = 0;
        int bytes = 0;
        for (StoredKey entry : entries) {
            byte[] value = entry.value();
            bytes += value.length;
            if (count == BulkWrites.MAX_BATCH_OPERATIONS || (count > 0 && bytes > BulkWrites.MAX_BATCH_BYTES)) {
                break;
            }
            batch.put(entry.key(), value, entry.flags());
            count++;
        }
        BulkWrites.throttled(session.clock(), batch::commit);
        return count;
    }
}
