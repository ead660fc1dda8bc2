package io.serviceregistry.node.datadir;

import io.serviceregistry.node.config.cluster.UpgradeConfig;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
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

    StateImage initialState(StateImage backup, UpgradeConfig upgrade) throws StartException {
        if (!upgrade.autoFinalize() && backup.featureLevel() < FeatureLevel.REPEATABLE_RECOVERY) {
            if (!Duration.ZERO.equals(lockWait)) {
                throw new StartException(
                        ExitCode.BACKUP_REFUSED,
                        UpgradeConfig.AUTO_FINALIZE + ": false holds the backup's feature level "
                                + backup.featureLevel()
                                + ", which cannot wait for earlier lock holders (stop all lock holders and add --lock-wait 0s,"
                                + " or remove the hold, which rules out a rollback)");
            }
            return BackupRestorer.atLevelOf(backup);
        }
        return lockWait == null ? BackupRestorer.of(backup) : BackupRestorer.of(backup, lockWait.toMillis());
    }
}
