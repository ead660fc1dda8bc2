/**
 * The adapter to Apache Ratis: proposes and applies log entries, exposes the Raft state, configures Ratis, and takes snapshots. Only this
 * package and its subpackages depend on Ratis. They contain no logic about leases or instances.
 *
 * <h2>Defects of Ratis 3.3.0 and their workarounds</h2>
 *
 * <p>Most workarounds are in {@code workaround} and {@code workaround.election}. Those for files are in {@code storage}, and those for the
 * port and for addresses in {@code transport}. {@link PatchedRatisRpcType} installs the ones that wrap Ratis' transport.
 *
 * <p>Review each row when upgrading Ratis. Its tests fail without the workaround, so they show whether it is still needed. A dash in the
 * last column means that no upstream report was found.
 *
 * <table>
 * <caption>Defects and limitations</caption>
 * <tr><th>Ratis behaviour</th><th>Workaround</th><th>Tests</th><th>Upstream</th></tr>
 * <tr><td>A vote or a candidacy can occur between an entry's term check and its append, which loses acknowledged writes</td>
 * <td>{@link AppendVoteOrderGuard}, with {@link TermAndVoteFile} and {@link CandidacyPeriod}</td> <td>{@code AppendWhileVotingClusterTest},
 * {@code CandidateClusterTest}, {@code AppendVoteOrderSoakClusterTest}</td><td>-</td></tr>
 * <tr><td>After installing a snapshot, a follower can be elected by former members, because its configuration is updated later and without
 * the lock</td> <td>{@link AppendVoteOrderGuard}, with {@link TermAndVoteFile} and {@link CandidacyPeriod}</td>
 * <td>{@code ElectionAfterSnapshotClusterTest}</td><td>-</td></tr>
 * <tr><td>Entries that are retransmitted, or that replace others, are acknowledged before their fsync</td> <td>{@link UnsyncedAckGuard}</td>
 * <td>{@code UnsyncedAckClusterTest}</td><td>-</td></tr>
 * <tr><td>An entry whose acknowledgement was lost is committed only with a later entry</td> <td>{@code replication.write.Proposer}</td>
 * <td>{@code LostAcknowledgementsClusterTest}</td><td>-</td></tr>
 * <tr><td>A retransmitted append reverts a later membership change</td> <td>{@link DuplicateAppendGuard}</td>
 * <td>{@code DuplicateAppendClusterTest}</td><td>-</td></tr>
 * <tr><td>A request without a previous entry commits an entry that it has not matched, such as entry 0 of a former leader</td>
 * <td>{@link CommitIndexGuard}</td> <td>{@code CommitIndexClusterTest}</td><td>-</td></tr>
 * <tr><td>The first append after a snapshot restores the membership from before the snapshot</td>
 * <td>{@link SnapshotConfigurationGuard}</td> <td>{@code MembersAfterSnapshotClusterTest}</td><td>-</td></tr>
 * <tr><td>Two threads write {@code raft-meta.conf} without a lock, and after a snapshot it is written too late</td>
 * <td>{@link RaftConfigurationFile}</td> <td>{@code RaftConfigurationFileTest}, {@code MembersAfterSnapshotClusterTest}</td><td>-</td></tr>
 * <tr><td>A delayed snapshot chunk restores a former membership</td> <td>{@link StaleSnapshotChunkGuard}</td>
 * <td>{@code StaleSnapshotChunkClusterTest}</td><td>-</td></tr>
 * <tr><td>A follower that has received a snapshot chunk out of order never starts an election again</td> <td>{@link SnapshotChunkOrderGuard}</td>
 * <td>{@code ElectionAfterSnapshotClusterTest}</td><td>since RATIS-2148 and RATIS-2183</td></tr>
 * <tr><td>A snapshot transfer times out on a slow link, and restarts from the first chunk after every failure</td>
 * <td>{@link SnapshotTransfer}, {@code SnapshotSender}</td> <td>{@code SlowLinkClusterTest},
 * {@code SnapshotTransferTest}</td><td>-</td></tr>
 * <tr><td>Entries on a slow link delay heartbeats, and are retransmitted while still in flight</td> <td>{@code CatchUpAppender},
 * {@code AppendStreamTracker}</td> <td>{@code SlowLinkClusterTest}</td><td>-</td></tr>
 * <tr><td>After an appender fails, a voter counts as a joining node, and a joining node becomes a voter without an appender</td>
 * <td>{@code AppenderRestartFix}</td> <td>{@code FailedReplicationClusterTest}</td><td>-</td></tr>
 * <tr><td>On a busy leader, the join of a dead node never times out</td> <td>{@code MemberJoinTimeout}</td>
 * <td>{@code FailedReplicationClusterTest}</td><td>-</td></tr>
 * <tr><td>In a forced election, the candidate requests votes repeatedly without a pre-vote</td> <td>{@link PreVoteEnforcer}</td>
 * <td>{@code CandidateClusterTest}</td><td>-</td></tr>
 * <tr><td>A thread that is delayed after counting votes makes the node the leader of a later term</td> <td>{@link RatisStateMachine} stops
 * the node</td> <td>{@code CandidateClusterTest}</td><td>-</td></tr>
 * <tr><td>Detecting a dead leader takes up to two election timeouts</td> <td>{@link FastElectionTrigger}, {@code ElectionTimer}</td>
 * <td>{@code PromptElectionClusterTest}, {@code ElectionTimerTest}</td><td>-</td></tr>
 * <tr><td>An election round and its requests have fixed timeouts, although they include fsyncs</td> <td>{@code ElectionBackoff},
 * {@link MemberIdTransport#requestVote}</td> <td>{@code DiskFaultClusterTest}, {@code ElectionBackoffTest}</td><td>-</td></tr>
 * <tr><td>A leader that keeps appending entries never notices that it has lost its majority</td> <td>{@code LeaderQuorumCheck}</td>
 * <td>{@code PartialFailureClusterTest}</td><td>-</td></tr>
 * <tr><td>Elections cannot be paused while the member starts</td> <td>{@link ElectionEligibility}</td> <td>{@code ElectionEligibilityTest}</td><td>-</td></tr>
 * <tr><td>Messages addressed to another member are accepted</td> <td>{@link RaftRecipientGuard}</td>
 * <td>{@code MovedMembersClusterTest}</td><td>-</td></tr>
 * <tr><td>The Raft port accepts writes and admin requests from any client</td> <td>{@link RaftPortGuard}</td>
 * <td>{@code RaftPortGuardClusterTest}</td><td>by design</td></tr>
 * <tr><td>Term and vote may not survive a power loss, and a failure to write them is ignored</td> <td>{@link TermAndVoteFile}</td>
 * <td>{@code TermAndVoteFileTest}, {@code DiskFaultClusterTest}</td><td>-</td></tr>
 * <tr><td>All data that is readable at startup is assumed to be durable</td> <td>{@link RaftFileSync}</td>
 * <td>{@code RaftFileSyncTest}</td><td>-</td></tr>
 * <tr><td>A log that is truncated or has a gap is either accepted, or rejected without a reason</td> <td>{@link StorageRecovery},
 * {@link DurableLogIndexFile}, {@link AcknowledgedIndexFile}, {@link VoteBlockAfterLogLoss}</td> <td>{@code StorageRecoveryTest},
 * {@code DurableLogIndexFileTest}</td><td>-</td></tr>
 * <tr><td>A missing or damaged MD5 file hides a snapshot</td> <td>{@link SnapshotDirectory}</td>
 * <td>{@code SnapshotDirectoryTest}</td><td>-</td></tr>
 * <tr><td>An interrupted installation leaves no snapshot, and a damaged snapshot replaces an intact one</td>
 * <td>{@link SnapshotInstaller}</td> <td>{@code SnapshotInstallerTest}, {@code SnapshotFaultsClusterTest}</td><td>-</td></tr>
 * <tr><td>Snapshots are written on the apply thread</td> <td>{@link BackgroundSnapshots}</td>
 * <td>{@code BackgroundSnapshotsTest}</td><td>by design</td></tr>
 * <tr><td>Closing the log can deadlock with the cache eviction thread</td> <td>{@link CacheEvictionStopper}</td>
 * <td>{@code CacheEvictionStopperTest}</td><td>RATIS-2719</td></tr>
 * <tr><td>Followers learn of a commit only with the next heartbeat</td> <td>{@code EagerCommitAppender}</td>
 * <td>{@code PromptCommitClusterTest}</td><td>-</td></tr>
 * <tr><td>"Async" requests block on the member's lock, which is never released if the disk is stuck</td> <td>{@link RatisAdminRequests}</td>
 * <td>{@code RatisAdminRequestsClusterTest}</td><td>-</td></tr>
 * <tr><td>An unresponsive connection is used for as long as the kernel keeps it open</td> <td>{@code UnresponsiveMemberMonitor}</td>
 * <td>{@code UnresponsiveMemberMonitorTest}, {@code UnresponsiveConnectionClusterTest}</td><td>-</td></tr>
 * <tr><td>A connection to the wrong member stays open, and the host name is never resolved again</td> <td>{@code UnresponsiveMemberMonitor}</td>
 * <td>{@code UnresponsiveMemberMonitorTest}, {@code MovedMembersClusterTest}</td><td>-</td></tr>
 * <tr><td>A member's first address is used forever</td> <td>{@link MemberIdTransport}, {@link MemberResolverProvider}, {@code MemberNameResolver}</td>
 * <td>{@code MovedMembersClusterTest}</td><td>-</td></tr>
 * <tr><td>After a leadership transfer to a member that has just died, the leader stays the leader but rejects every write</td>
 * <td>{@link MemberIdTransport#startLeaderElection}</td> <td>{@code TransferToDeadMemberClusterTest}</td><td>-</td></tr>
 * <tr><td>The process keeps running if the member has closed itself, or is a leader that never becomes ready</td> <td>{@link RaftWatchdog}</td>
 * <td>{@code RaftWatchdogTest}, {@code FailStopClusterTest}</td><td>-</td></tr>
 * <tr><td>Several defaults lose writes or serve stale reads</td> <td>{@link RatisProperties}, {@link RatisSafetyCheck}</td>
 * <td>{@code RatisSafetyCheckTest}</td><td>by design</td></tr>
 * </table>
 *
 * <h2>In-process calls into Ratis</h2>
 *
 * <p>These calls bypass the interceptors of the Raft port. Add every new one here, with the reason why it is safe.
 *
 * <table>
 * <caption>Calls that bypass the interceptors</caption>
 * <tr><th>Call</th><th>Caller</th><th>Why it is safe</th></tr>
 * <tr><td>{@code startLeaderElection}</td><td>{@link FastElectionTrigger}</td> <td>It makes the node a candidate, so it is called inside
 * {@link AppendVoteOrderGuard#runExclusively}.</td></tr>
 * <tr><td>{@code submitClientRequestAsync}</td><td>{@link RatisReplicator}</td> <td>Only a leader appends. The role check and the in-memory
 * append are atomic under the division lock, which votes also require.</td></tr>
 * <tr><td>{@code setConfigurationAsync}</td><td>{@link RatisAdminRequests#changeVoters}</td> <td>As for the previous row. The change is a
 * compare-and-set on the membership that the caller read, and Ratis allows one change at a time.</td></tr>
 * <tr><td>{@code transferLeadershipAsync}</td><td>{@link RatisAdminRequests#transferLeadership}</td> <td>It only gives up a role; the successor
 * is notified through its Raft port. A leader that steps down has no append of another leader in progress.</td></tr>
 * <tr><td>{@code leaderElectionManagementAsync}</td><td>{@link RatisAdminRequests#pauseElections}</td> <td>It only sets a flag that stops a
 * candidate from requesting votes.</td></tr>
 * <tr><td>{@code snapshotManagementAsync}</td><td>{@link RatisAdminRequests#purge}, after a local snapshot</td> <td>Ratis purges only applied
 * entries that a durable snapshot covers. The last entries are retained ({@link RatisSafetyCheck}), so an append in progress still finds its
 * previous entry.</td></tr>
 * <tr><td>{@code getServerRpc().requestVote}</td><td>{@link FastElectionTrigger}</td> <td>It sends a pre-vote, which is not binding and changes
 * no local state.</td></tr>
 * <tr><td>{@code handleException} of the transport</td><td>{@code UnresponsiveMemberMonitor}</td> <td>It drops messages, which Raft
 * tolerates.</td></tr>
 * <tr><td>{@code FollowerInfo.setSnapshotIndex}</td><td>{@code SnapshotSender}</td> <td>As in Ratis' own transfer: the follower has
 * installed the snapshot, or has committed its last entry.</td></tr>
 * <tr><td>{@code FollowerInfoImpl.catchUp}, {@code onFollowerSuccessAppendEntries}</td> <td>{@code AppenderRestartFix},
 * {@code MemberJoinTimeout}</td> <td>Neither changes a match index, so neither commits an entry.</td></tr>
 * <tr><td>{@code RaftLog.updateCommitIndex}</td><td>{@link StartupLogReader}, at startup</td> <td>It restores a commit index that this node had
 * before, and only if the log still reaches it.</td></tr>
 * <tr><td>{@code getInfo}, {@code getRaftConf}, {@code getRaftLog}, {@code getRaftStorage}</td><td>many</td> <td>They are
 * read-only.</td></tr>
 * </table>
 */
@NullMarked
package io.serviceregistry.node.raft;

import io.serviceregistry.node.raft.storage.AcknowledgedIndexFile;
import io.serviceregistry.node.raft.storage.DurableLogIndexFile;
import io.serviceregistry.node.raft.storage.RaftConfigurationFile;
import io.serviceregistry.node.raft.storage.RaftFileSync;
import io.serviceregistry.node.raft.storage.SnapshotDirectory;
import io.serviceregistry.node.raft.storage.SnapshotInstaller;
import io.serviceregistry.node.raft.storage.StartupLogReader;
import io.serviceregistry.node.raft.storage.StorageRecovery;
import io.serviceregistry.node.raft.storage.TermAndVoteFile;
import io.serviceregistry.node.raft.storage.VoteBlockAfterLogLoss;
import io.serviceregistry.node.raft.transport.MemberResolverProvider;
import io.serviceregistry.node.raft.transport.RaftPortGuard;
import io.serviceregistry.node.raft.transport.RaftRecipientGuard;
import io.serviceregistry.node.raft.workaround.CacheEvictionStopper;
import io.serviceregistry.node.raft.workaround.CommitIndexGuard;
import io.serviceregistry.node.raft.workaround.DuplicateAppendGuard;
import io.serviceregistry.node.raft.workaround.MemberIdTransport;
import io.serviceregistry.node.raft.workaround.PatchedRatisRpcType;
import io.serviceregistry.node.raft.workaround.SnapshotChunkOrderGuard;
import io.serviceregistry.node.raft.workaround.SnapshotConfigurationGuard;
import io.serviceregistry.node.raft.workaround.SnapshotTransfer;
import io.serviceregistry.node.raft.workaround.StaleSnapshotChunkGuard;
import io.serviceregistry.node.raft.workaround.UnsyncedAckGuard;
import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import io.serviceregistry.node.raft.workaround.election.CandidacyPeriod;
import io.serviceregistry.node.raft.workaround.election.ElectionEligibility;
import io.serviceregistry.node.raft.workaround.election.FastElectionTrigger;
import io.serviceregistry.node.raft.workaround.election.PreVoteEnforcer;
import org.jspecify.annotations.NullMarked;
