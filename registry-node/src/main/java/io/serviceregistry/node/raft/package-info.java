/**
 * The adapter to Apache Ratis, and the only place that knows it: entries in and out of its log, its view of the cluster,
 * its settings, and snapshots kept durable beside it. Translates; decides nothing about leases or instances.
 *
 * <h2>What Ratis 3.3.0 does, and what stands against it</h2>
 *
 * Each line is to be looked at again with a new version of Ratis: its test fails without the class, so a version that needs it no more
 * is known by that. The last column has what is known upstream; a dash says that nothing was found.
 *
 * <table>
 *   <caption>Defects and limits</caption>
 *   <tr><th>Ratis</th><th>against it</th><th>shown by</th><th>upstream</th></tr>
 *   <tr><td>A vote, or a candidacy, comes between the check of an entry's term and its place in the log: acknowledged writes are lost</td>
 *       <td>{@link TermOrderGuard}, with {@link VoteFile} and {@link Campaign}</td>
 *       <td>AppendWhileVotingClusterTest, CandidateClusterTest, TermOrderGuardSoakClusterTest</td><td>-</td></tr>
 *   <tr><td>After a snapshot a follower can be elected by members that it has replaced: its configuration follows later, without the
 *       lock</td><td>the same</td><td>ElectionAfterSnapshotClusterTest</td><td>-</td></tr>
 *   <tr><td>Entries that come a second time, or replace others, are acknowledged before they are on the disk</td><td>{@link UnforcedEntries}</td>
 *       <td>UnforcedEntriesClusterTest</td><td>-</td></tr>
 *   <tr><td>An entry whose acknowledgement was lost is committed only with a later entry</td><td>{@code replication.Proposer}</td>
 *       <td>LostAnswersClusterTest</td><td>-</td></tr>
 *   <tr><td>A retransmitted append reverts a later membership change</td><td>{@link DuplicateAppendGuard}</td>
 *       <td>DuplicateAppendClusterTest</td><td>-</td></tr>
 *   <tr><td>A request without a previous entry commits an entry that it has not matched, such as entry 0 of a former leader</td>
 *       <td>{@link CommitIndexGuard}</td><td>CommitIndexClusterTest</td><td>-</td></tr>
 *   <tr><td>The first append after a snapshot restores the members from before the snapshot</td>
 *       <td>{@link SnapshotConfigurationGuard}</td><td>MembersAfterSnapshotClusterTest</td><td>-</td></tr>
 *   <tr><td>Two threads write {@code raft-meta.conf} without a lock, and after a snapshot it is written too late</td>
 *       <td>{@link ConfigurationFile}</td><td>ConfigurationFileTest, MembersAfterSnapshotClusterTest</td><td>-</td></tr>
 *   <tr><td>A late chunk of a snapshot brings former members back</td><td>{@link LateChunks}</td>
 *       <td>LateChunksClusterTest</td><td>-</td></tr>
 *   <tr><td>A follower that got a chunk of a snapshot out of its place never stands again</td><td>{@link ChunkOrder}</td>
 *       <td>ElectionAfterSnapshotClusterTest</td><td>since RATIS-2148 and RATIS-2183</td></tr>
 *   <tr><td>A snapshot times out on a slow link, and starts from the beginning after every failure</td>
 *       <td>{@link SnapshotTransfer}, {@link SnapshotSender}</td><td>SlowLinkClusterTest, SnapshotTransferTest</td><td>-</td></tr>
 *   <tr><td>Entries on a slow link hold up heartbeats, and are sent again while they are in flight</td>
 *       <td>{@link CatchUpAppender}, {@link AppendStream}</td><td>SlowLinkClusterTest</td><td>-</td></tr>
 *   <tr><td>After an appender fails, a voter counts as a joining node, and a joining node becomes a voter without an appender</td>
 *       <td>{@link AppenderRestart}</td><td>FailedReplicationClusterTest</td><td>-</td></tr>
 *   <tr><td>On a busy leader, the join of a node that has died never times out</td>
 *       <td>{@link JoinTimeout}</td><td>FailedReplicationClusterTest</td><td>-</td></tr>
 *   <tr><td>A candidate that was ordered to stand asks for votes again and again without a pre-vote</td><td>{@link ElectionRounds}</td>
 *       <td>CandidateClusterTest</td><td>-</td></tr>
 *   <tr><td>A thread that was held up after it had counted votes makes the node the leader of a later term</td>
 *       <td>{@link RatisStateMachine}: the node ends</td><td>CandidateClusterTest</td><td>-</td></tr>
 *   <tr><td>A dead leader is noticed after up to two election timeouts</td><td>{@link PromptElection}, {@link LeaderSilence}</td>
 *       <td>PromptElectionClusterTest, LeaderSilenceTest</td><td>-</td></tr>
 *   <tr><td>Elections cannot be paused while the member starts</td><td>{@link Candidacy}</td><td>CandidacyTest</td><td>-</td></tr>
 *   <tr><td>A message for another member is taken</td><td>{@link RecipientGuard}</td><td>MovedMembersClusterTest</td><td>-</td></tr>
 *   <tr><td>The port for nodes takes writes and orders from everybody</td><td>{@link NodePortGuard}</td>
 *       <td>NodePortGuardClusterTest</td><td>by design</td></tr>
 *   <tr><td>Term and vote may not survive a loss of power, and a failure to write them is passed over</td><td>{@link VoteFile}</td>
 *       <td>VoteFileTest, DiskFaultClusterTest</td><td>-</td></tr>
 *   <tr><td>What can be read at the start counts as being on the disk</td><td>{@link StoredFiles}</td><td>StoredFilesTest</td><td>-</td></tr>
 *   <tr><td>A log that was cut short or has a gap is taken, or refused, without a reason</td>
 *       <td>{@link StorageRecovery}, {@link LowWaterMark}, {@link AcknowledgedMark}, {@link VotingFence}</td><td>StorageRecoveryTest, LowWaterMarkTest</td>
 *       <td>-</td></tr>
 *   <tr><td>A file beside a snapshot decides whether there is one</td><td>{@link SnapshotDirectory}</td><td>SnapshotDirectoryTest</td>
 *       <td>-</td></tr>
 *   <tr><td>An install that is cut off leaves no snapshot, and a damaged one takes the place of a good one</td>
 *       <td>{@link SnapshotInstall}</td><td>SnapshotInstallTest, SnapshotsUnderFireClusterTest</td><td>-</td></tr>
 *   <tr><td>Snapshots are written by the thread of apply</td><td>{@link BackgroundSnapshots}</td><td>BackgroundSnapshotsTest</td>
 *       <td>by design</td></tr>
 *   <tr><td>A log that closes can wait for a thread that waits for it</td><td>{@link CacheEviction}</td><td>CacheEvictionTest</td>
 *       <td>RATIS-2719</td></tr>
 *   <tr><td>Followers hear with the next heartbeat that an entry is committed</td><td>{@link PromptCommitAppender}</td>
 *       <td>PromptCommitClusterTest</td><td>-</td></tr>
 *   <tr><td>Requests that are called asynchronous come back when the member's lock was free, which a stuck disk holds</td>
 *       <td>{@link RatisRequests}</td><td>RatisRequestsClusterTest</td><td>-</td></tr>
 *   <tr><td>A connection that has gone mute is kept for as long as the kernel keeps it</td><td>{@link SilentMembers}</td>
 *       <td>SilentMembersTest, MuteConnectionsClusterTest</td><td>-</td></tr>
 *   <tr><td>A connection that leads to another member is kept, and the name is never looked up again</td><td>{@link SilentMembers}</td>
 *       <td>SilentMembersTest, MovedMembersClusterTest</td><td>-</td></tr>
 *   <tr><td>A member is dialled for ever where it was first</td>
 *       <td>{@link NamedMembers}, {@link MemberNames}, {@link MemberResolver}</td><td>MovedMembersClusterTest</td><td>-</td></tr>
 *   <tr><td>A leader that was to hand over to a member that has just died leads on and refuses every write</td>
 *       <td>{@link NamedMembers#startLeaderElection}</td><td>HandOverToTheDeadClusterTest</td><td>-</td></tr>
 *   <tr><td>A member that has closed itself, or leads and never becomes ready, leaves the process running</td><td>{@link Watchdog}</td>
 *       <td>WatchdogTest, FailStopClusterTest</td><td>-</td></tr>
 *   <tr><td>Several defaults lose writes or serve stale reads</td><td>{@link RatisProperties}, {@link RatisSafety}</td>
 *       <td>RatisSafetyTest</td><td>by design</td></tr>
 * </table>
 *
 * {@link NodeRpc} is how the transport gets its parts.
 *
 * <h2>Calls into Ratis within the process</h2>
 *
 * They pass none of the guards that stand before the port. A new one belongs here, with its reason.
 *
 * <table>
 *   <caption>Calls past the guards</caption>
 *   <tr><th>call</th><th>made by</th><th>why it is safe</th></tr>
 *   <tr><td>{@code startLeaderElection}</td><td>{@link PromptElection}</td>
 *       <td>It makes a candidate, so it is made within {@link TermOrderGuard#inOrder}.</td></tr>
 *   <tr><td>{@code submitClientRequestAsync}</td><td>{@link RatisReplicator}</td>
 *       <td>Only a leader appends; its role is checked and its entry is in the log in memory under one hold of the division's lock, which
 *       votes need.</td></tr>
 *   <tr><td>{@code setConfigurationAsync}</td><td>{@link RatisRequests#changeVoters}</td>
 *       <td>The same. It compares with the members that the asker knew, and Ratis takes one change at a time.</td></tr>
 *   <tr><td>{@code transferLeadershipAsync}</td><td>{@link RatisRequests#transferLeadership}</td>
 *       <td>It ends a role and begins none: the successor is told through its port. Who steps down has no entries of others on their way
 *       into its log.</td></tr>
 *   <tr><td>{@code leaderElectionManagementAsync}</td><td>{@link RatisRequests#pauseElections}</td>
 *       <td>It sets a mark for which a candidate asks for no votes.</td></tr>
 *   <tr><td>{@code snapshotManagementAsync}</td><td>{@link RatisRequests#purge}, after a snapshot of ours</td>
 *       <td>Ratis is told of a snapshot that is durable, and purges what it covers, which is applied. The last entries stay ({@link
 *       RatisSafety}), so one that is on its way finds the one before it.</td></tr>
 *   <tr><td>{@code getServerRpc().requestVote}</td><td>{@link PromptElection}</td>
 *       <td>A pre-vote, sent to others: it promises nothing and changes nothing here.</td></tr>
 *   <tr><td>{@code handleException} of the transport</td><td>{@link SilentMembers}</td>
 *       <td>It loses messages, which Raft allows.</td></tr>
 *   <tr><td>{@code FollowerInfo.setSnapshotIndex}</td><td>{@link SnapshotSender}</td>
 *       <td>As in Ratis' own transfer: the follower has installed the snapshot, or has committed its last entry.</td></tr>
 *   <tr><td>{@code FollowerInfoImpl.catchUp}, {@code onFollowerSuccessAppendEntries}</td><td>{@link AppenderRestart}, {@link JoinTimeout}</td>
 *       <td>Neither changes a match index, so neither commits an entry.</td></tr>
 *   <tr><td>{@code RaftLog.updateCommitIndex}</td><td>{@link RetainedLog}, at the start</td>
 *       <td>It restores a commit index that this node had before, and only if the log still reaches it.</td></tr>
 *   <tr><td>{@code getInfo}, {@code getRaftConf}, {@code getRaftLog}, {@code getRaftStorage}</td><td>many</td><td>They read.</td></tr>
 * </table>
 */
@NullMarked
package io.serviceregistry.node.raft;

import org.jspecify.annotations.NullMarked;
