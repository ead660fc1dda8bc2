package io.serviceregistry.node.api.operation;

import org.junit.jupiter.api.io.TempDir;
import io.serviceregistry.node.fault.StartException;
import java.util.concurrent.ScheduledExecutorService;
import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.view.ReadView;
import io.serviceregistry.node.api.request.ReadParameters;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import java.util.OptionalLong;
import java.util.Optional;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.node.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.Executors;
import java.time.Duration;
import org.junit.jupiter.params.provider.CsvSource;
import java.util.concurrent.CompletableFuture;
import io.serviceregistry.node.core.view.CatalogView;
import org.junit.jupiter.api.BeforeEach;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.config.section.AuthConfig;
import io.serviceregistry.node.config.section.AuditConfig;
import io.serviceregistry.node.api.request.ApiCaller;
import org.junit.jupiter.api.AfterEach;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import io.serviceregistry.node.api.request.ReadParameters.Level;

/** Tests that a caller without permissions neither occupies resources nor learns about the state through a read. */
class UnauthorizedReadTest {
    private static final ApiCaller CALLER = AuthFixtures.anonymous(Duration.ofMinutes(1));

    private final RecordingWrites log = new RecordingWrites();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private CompletableFuture<CatalogView> barrier = new CompletableFuture<>();
    private final ConsistentViewProvider views = new ConsistentViewProvider(timeout -> barrier, log.views(), OptionalLong::empty, timer);
    private AuthServices auth;
    private BackupOperations backups;

    @TempDir
    private Path directory;

    @BeforeEach
    void enforceAccessControl() throws IOException, StartException {
        auth = AuthServices.of(
                new AuthConfig(true, Optional.of(Files.createFile(directory.resolve("operators"))), Optional.empty()),
                AuthFixtures.NO_RATE_LIMITS,
                new AuditConfig(directory.resolve("audit.log"), true, 1 << 20),
                new ManualClock());
        AdmissionControl admission = new AdmissionControl(new ManualReadiness(), auth, log.views(), timeout -> barrier, (caller, action) -> {});
        backups = new BackupOperations("1", views, admission, new ManualClock());
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @ParameterizedTest
    @CsvSource({"AT_LEAST, 1000, 0", "LINEARIZABLE, 0, 0", "LOCAL, 0, 1"})
    void isDeniedWithoutWaitingForItsView(Level level, long minRevision, long maxAgeMillis) {
        CompletableFuture<ReadView> read = backups.state(CALLER, new ReadParameters(level, minRevision, maxAgeMillis));
        assertThat(views.waiting()).isZero();

        barrier.complete(log.views().current());

        assertThat(read).isDone();
        assertThatThrownBy(read::join).hasCauseInstanceOf(AuthorizationException.class);
    }
}
