/** The write path: prioritized write queues, group commit on the leader, forwarding on followers, and the interface of leader tasks. */
@NullMarked
package io.serviceregistry.node.replication.write;

import org.jspecify.annotations.NullMarked;
