package io.serviceregistry.node.auth;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.internal.file.FileMode;
import io.serviceregistry.node.config.section.AuditConfig;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one JSON line for each change requested from this node. Any thread may add lines, and one thread writes them. A full or stalled
 * disk never delays a request; the lines are dropped and counted instead.
 */
public final class AuditLog {
    /** Maximum number of queued audit lines: a few seconds' worth at the highest request rates. */
    static final int MAX_QUEUED = 100_000;

    /** Maximum total length of the queued descriptions. That of one key-value transaction may have 64 KiB. */
    static final int MAX_QUEUED_CHARACTERS = 16 << 20;

    /** Maximum number of denied requests logged per flush. The rest are only counted, so they cannot rotate changes out of the file. */
    static final int MAX_DENIALS = 20;

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    /** Lazily creates the JSON writer. It escapes non-ASCII characters, so that user input cannot break a line or reverse its direction. */
    private static final class Json {
        static final ObjectWriter WRITER = new ObjectMapper().writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);
    }

    /** The caller of a request, with the claim {@code sub} of its JWT, or an empty string. */
    public record Caller(CallerIdentity identity, String subject) {}

    private record Line(long wallMillis, Caller caller, String description, String outcome, OptionalLong revision) {}

    private final AuditConfig config;
    private final Clock clock;
    private final BlockingQueue<Line> queue = new LinkedBlockingQueue<>(MAX_QUEUED);
    private final Semaphore freeCharacters = new Semaphore(MAX_QUEUED_CHARACTERS);
    private final AtomicLong denials = new AtomicLong();
    private final LongAdder lost = new LongAdder();
    private boolean failing;

    AuditLog(AuditConfig config, Clock clock) throws StartException {
        this.config = config;
        this.clock = clock;
        try {
            if (config.always()) {
                write(List.of());
            }
        } catch (IOException e) {
            throw new StartException(ExitCode.CONFIG, errorMessage(e));
        }
    }

    /** Returns true if changes are audited even while access control is not enforced. */
    public boolean isAlwaysOn() {
        return config.always();
    }

    /** Queues an audit line with the outcome of a request. */
    public void add(Caller caller, String description, String outcome, OptionalLong revision) {
        if (!freeCharacters.tryAcquire(description.length())) {
            lost.increment();
        } else if (!queue.offer(new Line(clock.wallMillis(), caller, description, outcome, revision))) {
            freeCharacters.release(description.length());
            lost.increment();
        }
    }

    /** Queues an audit line for a request that was denied or could not be authorized. */
    public void addDenial(Caller caller, String description, String outcome) {
        if (denials.incrementAndGet() <= MAX_DENIALS) {
            add(caller, description, outcome, OptionalLong.empty());
        }
    }

    /** Returns the number of audit lines that could not be written. */
    public long lost() {
        return lost.sum();
    }

    /** Writes the queued lines to the file. Blocks on disk I/O. */
    public synchronized void flush() {
        long more = denials.getAndSet(0) - MAX_DENIALS;
        if (more > 0) {
            add(
                    new Caller(CallerIdentity.anonymous(""), ""),
                    more + " more calls of any caller",
                    "REFUSED",
                    OptionalLong.empty());
        }
        List<Line> lines = new ArrayList<>();
        if (queue.drainTo(lines) == 0) {
            return;
        }
        freeCharacters.release(
                lines.stream().mapToInt(line -> line.description().length()).sum());
        try {
            write(lines);
            failing = false;
        } catch (IOException e) {
            lost.add(lines.size());
            if (!failing) {
                LOG.warn("{}; audit lines are dropped until the file is writable", errorMessage(e));
            }
            failing = true;
        }
    }

    private void write(List<Line> lines) throws IOException {
        try (Writer out = open(config.file())) {
            if (endsWithinLine(config.file())) {
                out.append('\n');
                // A failed write has already counted its lines. Otherwise the node stopped in the middle of one.
                lost.add(failing ? 0 : 1);
            }
            for (Line line : lines) {
                out.append(json(line)).append('\n');
            }
        }
    }

    /** Returns true if a full disk or a crash has cut off the last line, which would swallow the next one. */
    private static boolean endsWithinLine(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer last = ByteBuffer.allocate(1);
            return channel.read(last, Math.max(0, channel.size() - 1)) == 1 && last.get(0) != '\n';
        }
    }

    /** Opens the audit file, rotating it if it is full. It is reopened for every flush, so that logrotate can move it. */
    private Writer open(Path file) throws IOException {
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && Files.size(file) >= config.maxBytes()) {
            Files.move(file, file.resolveSibling(file.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
        }
        FileAttribute<?>[] ownerOnly = FileMode.OWNER_ONLY.attributesFor(file);
        return Channels.newWriter(
                Files.newByteChannel(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND), ownerOnly),
                StandardCharsets.UTF_8);
    }

    private static String json(Line line) throws IOException {
        CallerIdentity caller = line.caller().identity();
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("time", Instant.ofEpochMilli(line.wallMillis()).toString())
                .put("who", caller.toString());
        if (!caller.user().isEmpty()) {
            json.put("user", caller.user());
        }
        if (!line.caller().subject().isEmpty()) {
            json.put("subject", line.caller().subject());
        }
        json.put("from", caller.address()).put("what", line.description()).put("outcome", line.outcome());
        line.revision().ifPresent(revision -> json.put("revision", revision));
        return Json.WRITER.writeValueAsString(json);
    }

    private String errorMessage(IOException e) {
        return AuditConfig.FILE + ": " + config.file() + " cannot be written (" + e + ')';
    }
}
