package io.serviceregistry.cli.chaos.report;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.cli.chaos.application.FaultEvidence;
import io.serviceregistry.cli.io.StagedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The files that a chaos run rewrites after every fault, each only if the user has named it. Not thread-safe. */
public final class ChaosReportFiles {
    private final @Nullable Path html;
    private final @Nullable Path junit;
    private final @Nullable Path recording;
    private final List<FaultEvidence> recorded = new ArrayList<>();

    public ChaosReportFiles(@Nullable Path html, @Nullable Path junit, @Nullable Path recording) {
        this.html = html;
        this.junit = junit;
        this.recording = recording;
    }

    public List<Path> reports() {
        return Stream.of(html, junit).filter(Objects::nonNull).toList();
    }

    /** Empties the reports of an earlier run, so that none is taken for the result of a run that could not start. */
    public void clear() throws IOException {
        for (Path file : reports()) {
            if (Files.isRegularFile(file)) {
                replace(file, "", false);
            }
        }
    }

    /** Keeps the evidence of a fault for the next {@link #write}. */
    public void record(FaultEvidence evidence) {
        if (recording != null) {
            recorded.add(evidence);
        }
    }

    public void write(ChaosResult result) throws IOException {
        if (html != null) {
            replace(html, ChaosResultHtml.render(result), result.isComplete());
        }
        if (junit != null) {
            replace(junit, ChaosResultJunit.render(result), result.isComplete());
        }
        if (recording != null) {
            replace(recording, new ObjectMapper().writeValueAsString(recorded), result.isComplete());
        }
    }

    /** Replaces a file atomically if that is possible, so that a killed run leaves a whole report. A pipe gets only the last one. */
    private static void replace(Path file, String text, boolean last) throws IOException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            try (StagedFiles staged = new StagedFiles()) {
                staged.addPublic(file, content);
                staged.commit();
            } catch (IOException e) {
                Files.write(file, content); // the directory may be read-only, or the file a mount point
            }
        } else if (last || Files.isRegularFile(file) || !Files.exists(file)) {
            Files.write(file, content);
        }
    }
}
