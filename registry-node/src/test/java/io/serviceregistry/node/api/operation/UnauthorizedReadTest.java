package io.serviceregistry.node.api.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.node.testkit.NodeConfigs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a caller without permissions neither occupies resources nor learns about the state through a read. */
class UnauthorizedReadTest {
    private static final ApiCaller CALLER = AuthFixtures.anonymous(Duration.ofMinutes(1));

    private final RecordingWrites log = new RecordingWrites();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private CompletableFuture<CatalogView> barrier = new CompletableFuture<>();
    private final ConsistentViewProvider views =
            new ConsistentViewProvider(timeout -> barrier, log.views(), OptionalLong::empty, timer);
    private AuthServices auth;
    private BackupOperations backups;

    @TempDir
    private Path directory;

    @BeforeEach
    void enforceAccessControl() throws IOException, StartException {
        Path operators = Files.createFile(directory.resolve("operators"));
        auth = AuthServices.of(
                NodeConfigs.with("auth: {mode: closed, operators: '" + operators + "'}")
                        .auth(),
                AuthFixtures.NO_RATE_LIMITS,
                NodeConfigs.with("audit: {file: '" + directory.resolve("audit.log") + "'}")
                        .audit(),
                new ManualClock());
        AdmissionControl admission = new AdmissionControl(
                new ManualReadiness(), auth, log.views(), timeout -> barrier, (caller, action) -> {});
        backups = new BackupOperations("1", views, admission, new ManualClock());
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @ParameterizedTest
    @CsvSource({"AT_LEAST, 1000, 0", "LINEARIZABLE, 0, 0", "LOCAL, 0, 1"})
    void isDeniedWithoutWaitingForItsView(Level level, long minRevision, long maxAgeMillis) {
        CompletableFuture<AuthorizedReadView> read =
                backups.state(CALLER, new ReadConsistencyParameters(level, minRevision, maxAgeMillis));
        assertThat(views.waiting()).isZero();

        barrier.complete(log.views().current());

        assertThat(read).isDone();
        assertThatThrownBy(read::join).hasCauseInstanceOf(AuthorizationException.class);
    }

    @Test
    void failuresBeforeAuthorizationCountTowardsTheCapOnAuditedDenials() throws IOException {
        barrier = CompletableFuture.failedFuture(AdmissionControl.stopping());
        for (int i = 0; i < 100; i++) {
            assertThat(backups.state(CALLER, ReadConsistencyParameters.LINEARIZABLE))
                    .isCompletedExceptionally();
            assertThat(backups.state(CALLER, new ReadConsistencyParameters(Level.LOCAL, 0, 1)))
                    .isCompletedExceptionally();
        }
        auth.audit().flush();

        assertThat(Files.readAllLines(directory.resolve("audit.log")))
                .hasSize(21)
                .last()
                .asString()
                .contains("180 more calls");
    }
}
