/**
 * How much the ports of a node take before anybody knows who calls. Each connection has a seat in a room, and the clients' room
 * leaves the files and the heap that Raft needs. No transport is known here, as Ratis brings a Netty of its own.
 */
@NullMarked
package io.serviceregistry.node.connection;

import org.jspecify.annotations.NullMarked;
