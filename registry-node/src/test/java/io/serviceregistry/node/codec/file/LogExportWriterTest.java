package io.serviceregistry.node.codec.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.auth.TokenFormat;
import io.serviceregistry.node.codec.LogEntryCodec;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.RemoteSamples;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LogExportWriterTest {
    @Test
    void replacesTheTokensOfRemotesWithTheirHashes() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        LogExportWriter writer = new LogExportWriter(out);
        writer.writeHeader("east", "n1", Optional.of(StateImage.empty().withFederation(RemoteSamples.image())));
        LogEntry entry = new LogEntry(
                1,
                0,
                RemoteSamples.COMMANDS.stream().map(LoggedCommand::internal).toList());
        writer.entry(1, 1, ByteBuffer.wrap(LogEntryCodec.encode(entry)));
        writer.finish();

        String export = out.toString(ISO_8859_1);
        assertThat(export).doesNotContain(RemoteSamples.WEST.token());
        assertThat(export.split("sha256:" + TokenFormat.hash(RemoteSamples.WEST.token()), -1))
                .as("the parts around the hashes in the state and in the entry")
                .hasSize(3);
    }
}
