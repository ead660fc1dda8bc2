package io.serviceregistry.client.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.Probe;
import io.serviceregistry.client.StatusOverride;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.ParserFuzzer.NeverThrown;
import io.serviceregistry.proto.v1.DiscoverResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A fuzzed view cache file is either loaded or ignored, even if its checksum matches the corrupt content. */
class ViewCacheFileFuzzTest {
    private static final int CHECKED_FROM = Long.BYTES + Integer.BYTES;
    private static final Instance INSTANCE = new Instance(
            InstanceSpec.of("default/payments", "i-1", "http://10.0.0.7:8080")
                    .withMetadata("version", "2")
                    .withWeight(7)
                    .withChecks(List.of(Check.probed("web", Probe.http("/health"))))
                    .withLease(LeasePolicy.ofTtl(Duration.ofMillis(1))),
            12,
            EffectiveStatus.DRAINING,
            false,
            false,
            new StatusOverride(OverrideScope.zone("default", "a"), EffectiveStatus.DRAINING, "why", "who", 9, ""),
            3,
            4,
            5,
            6,
            ChangeReason.OVERRIDDEN,
            7,
            0,
            null,
            0,
            null);

    private final Logger logger = (Logger) LoggerFactory.getLogger(ViewCacheFile.class);

    @TempDir
    private Path directory;

    private ViewCacheFile views;
    private Path file;
    private byte[] good;

    @BeforeEach
    void save() throws IOException {
        logger.setLevel(Level.OFF); // each input would log a stack trace
        views = new ViewCacheFile(
                directory, ViewQuery.of("default/payments"), ClusterChoice.DEFAULT, List.of("a:7400"));
        views.save(new CachedServiceViewFile(
                new ClusterIdentity("cluster", 7), "west", 42, List.of(INSTANCE), Instant.EPOCH));
        try (Stream<Path> files = Files.list(directory)) {
            file = files.findFirst().orElseThrow();
        }
        good = Files.readAllBytes(file);
    }

    @AfterEach
    void logAgain() {
        logger.setLevel(null);
    }

    @Test
    void views() {
        byte[] checked = Arrays.copyOfRange(good, CHECKED_FROM, good.length);

        assertThat(load(checked)).isPresent();
        ParserFuzzer.bytes(getClass(), checked, NeverThrown.class, this::load);
    }

    @Test
    void ignoresAFileWithAnInvalidValue() {
        DiscoverResponse.Builder response = DiscoverResponse.newBuilder();
        response.addInstancesBuilder().getSpecBuilder().getLeaseBuilder().setTtlMillis(0);
        byte[] bytes = response.build().toByteArray();

        assertThat(load(ByteBuffer.allocate(Long.BYTES + bytes.length)
                        .putLong(0)
                        .put(bytes)
                        .array()))
                .isEmpty();
    }

    private Optional<CachedServiceViewFile> load(byte[] checked) {
        CRC32C crc = new CRC32C();
        crc.update(checked);
        ByteBuffer sealed = ByteBuffer.allocate(CHECKED_FROM + checked.length)
                .put(good, 0, Long.BYTES)
                .putInt((int) crc.getValue())
                .put(checked);
        try {
            Files.write(file, sealed.array());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return views.load();
    }
}
