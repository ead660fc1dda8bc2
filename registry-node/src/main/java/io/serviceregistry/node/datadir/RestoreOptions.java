package io.serviceregistry.node.datadir;

import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.state.StateImage;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The operator's choices for a restore or a recovery.
 *
 * @param besideOld whether to proceed although the cluster of the backup may be running
 * @param lockWait how long the new cluster waits for earlier lock holders, or null to derive the time from the backup
 */
public record RestoreOptions(boolean besideOld, @Nullable Duration lockWait) {
    public static final RestoreOptions DEFAULT = new RestoreOptions(false, null);

    StateImage initialState(StateImage backup) {
        return lockWait == null ? BackupRestorer.of(backup) : BackupRestorer.of(backup, lockWait.toMillis());
    }
}
