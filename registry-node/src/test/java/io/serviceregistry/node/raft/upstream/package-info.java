/**
 * Reproduces defects on unmodified Apache Ratis. The comment of each test class is a bug report. A test passes while its defect exists;
 * those named {@code control...} show the correct outcome, and also pass after a fix.
 *
 * <p>This package must use no other class of the project, so that it can be attached to a report. On its own, it needs Java 25,
 * ratis-server, ratis-grpc, ratis-metrics-default, JUnit 5, AssertJ and Awaitility.
 */
package io.serviceregistry.node.raft.upstream;
